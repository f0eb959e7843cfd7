// Reads and writes images in a registry, by the distribution API of OCI.
import { contentOf, type Artifact, type Content, type Descriptor } from '../build/oci.ts';
import type { Credentials } from './credentials.ts';
import type { ImageReference } from './reference.ts';

/** The media type and digest that identify an OCI blob. */
type BlobRef = Pick<Descriptor, 'mediaType' | 'digest'>;

/** Where the parts of an image are read from. */
export interface ImageSource {
  /** By its tag or digest. */
  manifest(version: string): Promise<Content>;
  blob(named: BlobRef): Promise<Content>;
}

/** The options of a registry client: pull or push access, plain HTTP, and credentials. */
export interface RepositoryOptions {
  readonly access: 'pull' | 'pull,push';
  /** http instead of https. Always so on this machine. */
  readonly plainHttp?: boolean;
  readonly credentials?: Credentials | undefined;
}

/** The OCI and Docker media types of manifests and indexes that we accept from a registry. */
const manifestTypes = [
  'application/vnd.oci.image.index.v1+json',
  'application/vnd.oci.image.manifest.v1+json',
  'application/vnd.docker.distribution.manifest.list.v2+json',
  'application/vnd.docker.distribution.manifest.v2+json',
];

/** A client that pulls from and pushes to one repository of an OCI registry, for example team/etcd-operator. */
export class Repository implements ImageSource {
  readonly #base: URL;
  readonly #scope: string;
  readonly #credentials: Credentials | undefined;
  #authorization: string | undefined;

  constructor({ registry, repository }: Omit<ImageReference, 'version'>, options: RepositoryOptions) {
    const host = registry === 'docker.io' ? 'registry-1.docker.io' : registry;
    const isHere = /^(localhost|127\.0\.0\.1)(:|$)/.test(host);
    this.#base = new URL(`${options.plainHttp === true || isHere ? 'http' : 'https'}://${host}/v2/${repository}/`);
    this.#scope = `repository:${repository}:${options.access}`;
    this.#credentials = options.credentials;
  }

  async manifest(version: string): Promise<Content> {
    const answer = await this.#request(`manifests/${version}`, { headers: { accept: manifestTypes.join(', ') } });
    const content = contentOf(answer.headers.get('content-type') ?? '', [Buffer.from(await answer.arrayBuffer())]);
    return version.startsWith('sha256:') ? verifyDigest(content, version) : content;
  }

  async blob({ mediaType, digest }: BlobRef): Promise<Content> {
    const answer = await this.#request(`blobs/${digest}`);
    return verifyDigest(contentOf(mediaType, [Buffer.from(await answer.arrayBuffer())]), digest);
  }

  /** Under a tag, or under its digest alone. The manifest comes last: an image is there as a whole, or not at all. */
  async push({ manifest, config, layers }: Artifact, tag?: string): Promise<void> {
    for (const content of [config, ...layers]) await this.#pushBlob(content);
    await this.pushManifest(manifest, tag);
  }

  async pushManifest({ mediaType, digest, pieces }: Content, tag: string = digest): Promise<void> {
    const headers = { 'content-type': mediaType };
    await this.#request(`manifests/${tag}`, { method: 'PUT', headers, body: Buffer.concat(pieces) });
  }

  async #pushBlob({ digest, pieces }: Content): Promise<void> {
    if ((await this.#send(new URL(`blobs/${digest}`, this.#base), { method: 'HEAD' })).ok) return;
    const started = await this.#request('blobs/uploads/', { method: 'POST' });
    const place = new URL(started.headers.get('location') ?? '', started.url);
    place.searchParams.set('digest', digest);
    const headers = { 'content-type': 'application/octet-stream' };
    await this.#request(place, { method: 'PUT', headers, body: Buffer.concat(pieces) });
  }

  /** Sends a request, and throws unless it succeeds. */
  async #request(path: string | URL, request: RequestInit = {}): Promise<Response> {
    const url = new URL(path, this.#base);
    const answer = await this.#send(url, request);
    if (!answer.ok) throw new Error(`${formatRequest(url, request)}: ${await formatErrorResponse(answer)}`);
    return answer;
  }

  /** Sends a request. After a 401 it logs in and sends it again. */
  async #send(url: URL, request: RequestInit): Promise<Response> {
    const answer = await this.#sendOnce(url, request);
    if (answer.status !== 401) return answer;
    await answer.body?.cancel();
    this.#authorization = await this.#logIn(answer.headers.get('www-authenticate') ?? '');
    return this.#sendOnce(url, request);
  }

  async #sendOnce(url: URL, request: RequestInit): Promise<Response> {
    const headers = new Headers(request.headers);
    // An upload can lead to another server, which must not see the token.
    if (this.#authorization !== undefined && url.origin === this.#base.origin) {
      headers.set('authorization', this.#authorization);
    }
    return fetch(url, { ...request, headers }).catch((error: unknown) => {
      const cause = error instanceof Error && error.cause instanceof Error ? error.cause.message : String(error);
      throw new Error(`${formatRequest(url, request)}: ${cause}`, { cause: error });
    });
  }

  /** Answers an authentication challenge, and returns the value of the header Authorization. */
  async #logIn(challenge: string): Promise<string> {
    const basic = this.#credentials && basicAuthHeader(this.#credentials);
    if (!/^bearer /i.test(challenge)) {
      if (basic !== undefined) return basic;
      throw new Error(`${this.#base.host} wants a login: run \`docker login ${this.#base.host}\``);
    }
    const { realm = '', service = '' } = Object.fromEntries(
      [...challenge.matchAll(/(\w+)="([^"]*)"/g)].map(([, name, value]) => [name, value]),
    );
    const url = new URL(realm);
    url.search = new URLSearchParams({ service, scope: this.#scope }).toString();
    const answer = await fetch(url, { headers: basic === undefined ? {} : { authorization: basic } });
    if (!answer.ok) throw new Error(`the login to ${this.#base.host} failed: ${await formatErrorResponse(answer)}`);
    const { token, access_token: other }: { token?: string; access_token?: string } = JSON.parse(await answer.text());
    return `Bearer ${token ?? other ?? ''}`;
  }
}

/** Returns an OCI blob if it has the expected digest, and throws otherwise. */
export function verifyDigest(content: Content, digest: string): Content {
  if (content.digest === digest) return content;
  throw new Error(`the content of ${digest} has the digest ${content.digest}`);
}

function basicAuthHeader({ username, password }: Credentials): string {
  return `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`;
}

/** Method and URL for an error message. Without the query, which can have a secret. */
function formatRequest({ origin, pathname }: URL, { method = 'GET' }: RequestInit): string {
  return `${method} ${origin}${pathname}`;
}

/** The status and the start of the body of a failed HTTP response, for an error message. */
async function formatErrorResponse(answer: Response): Promise<string> {
  return `${answer.status} ${answer.statusText} ${(await answer.text()).trim().slice(0, 300)}`.trim();
}
