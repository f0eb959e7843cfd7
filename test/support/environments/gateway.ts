// Calls to a real etcd through its JSON gateway, as an application makes them.

export const base64 = (text: string): string => Buffer.from(text).toString('base64');

/**
 * Posts a request to a path of etcd's JSON gateway, such as `kv/put`, and returns the parsed response. Throws with
 * etcd's error text.
 */
export async function gateway({ host }: { readonly host: string }, path: string, body: object = {}, token = '') {
  const headers = token === '' ? {} : { authorization: token };
  const answer = await fetch(`http://${host}:2379/v3/${path}`, { method: 'POST', body: JSON.stringify(body), headers });
  if (!answer.ok) throw new Error(await answer.text());
  return Object(await answer.json());
}

/** Reads all keys of an etcd member, with their values, revisions, versions and leases. */
export const allKeys = async (at: { readonly host: string }, token = ''): Promise<readonly object[]> =>
  (await gateway(at, 'kv/range', { key: 'AA==', range_end: 'AA==' }, token)).kvs ?? [];
