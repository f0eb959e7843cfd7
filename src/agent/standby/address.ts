// One address of the source, and why no etcd answers there.
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { isIP } from 'node:net';
import { connect } from 'node:tls';
import { clientPort } from '../../etcd/arguments.ts';
import type { Identity } from '../../etcd/credentials.ts';
import type { Endpoint } from '../../etcd/etcd.ts';
import { fetchAnswer } from '../../etcd/member-metrics.ts';
import { wordsOf } from '../failure.ts';
import { field, Trouble } from './trouble.ts';

export interface Address extends Endpoint {
  readonly url: string;
  /** An IP address. */
  readonly host: string;
  readonly port: number;
  readonly isSecure: boolean;
}

export const keyOf = ({ host, port, isSecure }: Address): string => `${host} ${port} ${isSecure}`;

export function addressOf(url: string): Address {
  const { protocol, hostname } = new URL(url);
  const host = hostname.replace(/^\[(.*)\]$/, '$1');
  // The class URL leaves out the ports 80 and 443.
  const port = Number(/:(\d+)\/?$/.exec(url)?.[1] ?? clientPort);
  return { url, host, serverName: host, port, isSecure: protocol === 'https:' };
}

/** Resolves a URL to all its IP addresses. A headless Service has one for each member. */
export async function addressesOf(url: string): Promise<readonly Address[]> {
  try {
    const named = addressOf(url);
    return (await lookup(named.host, { all: true })).map(({ address }) => ({ ...named, host: address }));
  } catch (error) {
    throw new Trouble(
      'NameUnknown',
      `DNS has no address for ${url} (${String(Object(error).code)}). Check ${field('urls')}.`,
    );
  }
}

const pageMs = 2_000;

export type Page = Awaited<ReturnType<typeof fetchAnswer>>;

export const pageAt = (at: Address, path: string, identity: Identity | undefined): Promise<Page> =>
  fetchAnswer({ at, port: at.port, path, identity }, pageMs);

/** Finds out with HTTP and TLS probes why no etcd answers at an address. The errors of gRPC do not tell the causes apart. */
export async function whyNoEtcd(at: Address, identity: Identity | undefined): Promise<Trouble> {
  const { url } = at;
  const silent = (error: unknown) =>
    new Trouble('SourceUnreachable', `No etcd answers at ${url}: ${wordsOf(error)}. Check ${field('urls')}.`);
  const other = new Trouble('NotEtcd', `${url} is not the client port of an etcd. Correct ${field('urls')}.`);
  try {
    const isEtcd = (await pageAt(at, '/version', identity)).text.includes('etcdserver');
    if (!isEtcd && identity === undefined && (await speaksTLS(at))) return needsHTTPS(at);
    return isEtcd && (await pageAt(at, '/members', identity)).status !== 200
      ? silent('it is too busy, or serves no gRPC')
      : other;
  } catch (error) {
    const code = String(Object(error).code);
    if (/^(?:ECONNREFUSED|ETIMEDOUT|E(?:HOST|NET)\w+|DeadlineExceeded)$/.test(code)) return silent(error);
    return (await ofTLS(at, code, wordsOf(error))) ?? (code.startsWith('HPE_') ? other : silent(error));
  }
}

const needsHTTPS = ({ url }: Address): Trouble =>
  new Trouble('NeedsHTTPS', `${url} speaks TLS. Write https in ${field('urls')}.`);

async function ofTLS(at: Address, code: string, words: string): Promise<Trouble | undefined> {
  const { url, isSecure } = at;
  const [urls, secret] = [field('urls'), field('tlsSecret')];
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return new Trouble(
      'NameNotInCertificate',
      `The certificate at ${url} lacks this name. Use one of its names in ${urls}.`,
    );
  if (/^(?:CERT_|UNABLE_TO_|DEPTH_ZERO_|SELF_SIGNED_|INVALID_)/.test(code))
    return new Trouble(
      'SourceNotTrusted',
      `The certificate at ${url} is not trusted: ${words.split(';')[0]}. Check ca.crt in ${secret}.`,
    );
  const hasTLS = await speaksTLS(at);
  if (!isSecure) return hasTLS ? needsHTTPS(at) : undefined;
  if (hasTLS)
    return new Trouble(
      'CertificateRefused',
      `${url} wants a client certificate of its CA. Put tls.crt and tls.key into ${secret}.`,
    );
  return !hasTLS && (await speaksHTTP(at))
    ? new Trouble('NeedsHTTP', `${url} has no TLS. Write http in ${urls}.`)
    : undefined;
}

/** Whether the port speaks TLS. Sends nothing but the handshake. */
async function speaksTLS({ host, port, serverName }: Address): Promise<boolean> {
  const socket = connect({
    host,
    port,
    rejectUnauthorized: false,
    servername: isIP(serverName) === 0 ? serverName : '',
  });
  try {
    await once(socket, 'secureConnect', { signal: AbortSignal.timeout(pageMs) });
    return true;
  } catch (error) {
    return /alert/i.test(wordsOf(error));
  } finally {
    // The result is known, and a later error would end the process.
    socket.on('error', () => undefined).destroy();
  }
}

/** Whether the port speaks plain HTTP. This only explains another error, so each failure means no. */
const speaksHTTP = (at: Address): Promise<boolean> =>
  pageAt(at, '/version', undefined).then(
    () => true,
    () => false,
  );
