// Signs a proxied request again, with Signature Version 4, after a test has removed headers from it.
import { createHmac, hash } from 'node:crypto';
import type { ProxiedRequest } from './faulty-proxy.ts';
import { s3Keys } from './s3.ts';

export function withoutSignedHeaders(seen: ProxiedRequest, removed: RegExp): ProxiedRequest {
  const headers = Object.fromEntries(Object.entries(seen.headers).filter(([name]) => !removed.test(name)));
  const [, scope = '', all = ''] =
    /Credential=[^/]+\/([^,]+), SignedHeaders=([^,]+)/.exec(seen.headers.authorization ?? '') ?? [];
  const names = all.split(';').filter((name) => name in headers);
  const [path = '', query = ''] = seen.url.split('?');
  const parameters = query.split('&').flatMap((each) => (each === '' ? [] : each.includes('=') ? each : `${each}=`));
  const canonical = [
    seen.method,
    path,
    parameters.toSorted().join('&'),
    ...names.map((name) => `${name}:${String(headers[name])}`),
    '',
    names.join(';'),
    headers['x-amz-content-sha256'],
  ];
  const text = ['AWS4-HMAC-SHA256', headers['x-amz-date'], scope, hash('sha256', canonical.join('\n'))].join('\n');
  const signature = [...scope.split('/'), text].reduce(
    (key, part) => createHmac('sha256', key).update(part).digest(),
    Buffer.from(`AWS4${s3Keys.secretAccessKey}`),
  );
  const authorization = `AWS4-HMAC-SHA256 Credential=${s3Keys.accessKeyID}/${scope}, SignedHeaders=${names.join(';')}, Signature=${signature.toString('hex')}`;
  return { ...seen, headers: { ...headers, authorization } };
}
