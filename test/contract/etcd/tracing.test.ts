/**
 * Real members send real spans, with the variables that the operator gives them.
 *
 * @level full
 * @builds etcd-*
 */
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createSecureServer, createServer, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterEach, describe, expect, test } from '@jest/globals';
import { collectorCAVariable, tracingVariables } from '../../../src/etcd/tracing.ts';
import { minorNames } from '../../../src/etcd/versions.ts';
import { subjectAltNames, type BuiltCertificate } from '../../support/builders/any-certificate.ts';
import { rootCA, serverCertificate } from '../../support/builders/company-pki.ts';
import { realEtcd, type MemberSite, type RealTestEnv } from '../../support/environments/etcd.ts';

let env: RealTestEnv;
afterEach(() => env.close());

/** Keeps the requests as text: protobuf has names and keys as they are. */
async function startCollector(certificate?: BuiltCertificate) {
  const listener = certificate ? createSecureServer({ cert: certificate.pem, key: certificate.key }) : createServer();
  const heard = { text: '' };
  listener.on('stream', (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => {
    const answer = async (): Promise<void> => {
      const body = (await buffer(stream)).toString('latin1');
      heard.text += `${headers[':path'] ?? ''} ${body}`;
      stream.respond({ 'content-type': 'application/grpc' }, { waitForTrailers: true });
      stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' })).end(Buffer.alloc(5));
    };
    answer().catch(() => undefined);
  });
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  const endpoint = `localhost:${String(Object(listener.address()).port)}`;
  return { endpoint, heard, [Symbol.dispose]: () => void listener.close() };
}

/** Resolves after its first write. */
async function tracing(endpoint: string, more: Readonly<Record<string, string>> = {}): Promise<MemberSite> {
  const place = env.place('a');
  const names = { service: 'the-cluster', instance: 'the-member' };
  const own = tracingVariables(env.version, { endpoint, samplingRatePerMillion: 1_000_000, ...names });
  env.start(place, { state: 'new', members: [place], token: 't', options: { ...own, ...more } });
  const writes = () =>
    env.write(place, 'the-key').then(
      () => true,
      () => false,
    );
  while (!(await writes())) {
    expect(env.exitMessage(place)).toBeUndefined();
    await env.tick();
  }
  return place;
}

describe.each(minorNames.filter((minor) => minor !== '3.4'))('etcd %s', (minor) => {
  test.each(['without', 'with'])('sends spans %s TLS, which name cluster and member, and no value', async (how) => {
    env = await realEtcd(minor);
    using collector = await startCollector(
      how === 'with' ? serverCertificate({ issuer: rootCA, extensions: [subjectAltNames('localhost')] }) : undefined,
    );
    const ca = join(env.folder, 'ca.crt');
    await writeFile(ca, rootCA.pem);
    const place = await tracing(collector.endpoint, how === 'with' ? { [collectorCAVariable]: ca } : {});
    const { heard } = collector;
    while (!heard.text.includes('etcdserverpb.KV/Put')) await env.tick();
    expect(heard.text).toContain('/opentelemetry.proto.collector.trace.v1.TraceService/Export');
    expect(heard.text).toMatch(/service\.name.{4}the-cluster/s);
    expect(heard.text).toMatch(/service\.instance\.id.{4}the-member/s);
    expect(heard.text.includes('the-key')).toBe(minor === '3.7');
    expect(heard.text).not.toContain('the value of');
    expect(env.logTail(place)).not.toMatch(/unrecognized environment variable/i);
  });
});

test.each(minorNames)('etcd %s serves without its collector and its CA', async (minor) => {
  env = await realEtcd(minor);
  const place = env.place('nobody');
  await expect(tracing(`${place.host}:4317`, { [collectorCAVariable]: '/missing/ca.crt' })).resolves.toBeDefined();
});
