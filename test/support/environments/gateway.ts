// Calls to a real etcd through its JSON gateway, as an application makes them.

export const base64 = (text: string): string => Buffer.from(text).toString('base64');

/** `path`: such as `kv/put`. Throws with the words of etcd. */
export async function gateway({ host }: { readonly host: string }, path: string, body: object = {}, token = '') {
  const headers = token === '' ? {} : { authorization: token };
  const answer = await fetch(`http://${host}:2379/v3/${path}`, { method: 'POST', body: JSON.stringify(body), headers });
  if (!answer.ok) throw new Error(await answer.text());
  return Object(await answer.json());
}

/** With their revisions, versions and leases. */
export const allKeys = async (at: { readonly host: string }, token = ''): Promise<readonly object[]> =>
  (await gateway(at, 'kv/range', { key: 'AA==', range_end: 'AA==' }, token)).kvs ?? [];
