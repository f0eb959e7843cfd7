// The credentials of a registry, as `docker login` stores them.
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { exec } from '../cluster/exec.ts';

/** The user name and password for a container registry. */
export interface Credentials {
  readonly username: string;
  readonly password: string;
}

/** The parts of Docker's config.json that we use. */
interface DockerConfig {
  readonly auths?: Readonly<Record<string, { readonly auth?: string }>>;
  readonly credHelpers?: Readonly<Record<string, string>>;
  readonly credsStore?: string;
}

/** The credentials that `docker login` has stored for a registry. Undefined if there are none. */
export async function credentialsFor(registry: string): Promise<Credentials | undefined> {
  const { auths = {}, credHelpers = {}, credsStore } = await readDockerConfig();
  // Docker Hub has kept the name of its first API.
  const key = registry === 'docker.io' ? 'https://index.docker.io/v1/' : registry;
  const { auth } = auths[key] ?? {};
  if (auth !== undefined && auth !== '') return parseUserAndPassword(Buffer.from(auth, 'base64').toString());
  const helper = credHelpers[key] ?? (key in auths ? credsStore : undefined);
  return helper === undefined ? undefined : runCredentialHelper(helper, key);
}

/** Reads Docker's config.json. Empty if the file is missing. */
async function readDockerConfig(): Promise<DockerConfig> {
  const file = join(process.env['DOCKER_CONFIG'] ?? join(homedir(), '.docker'), 'config.json');
  const config: DockerConfig = existsSync(file) ? JSON.parse(await readFile(file, 'utf8')) : {};
  return config;
}

/** Splits `user:password` at the first colon. */
function parseUserAndPassword(pair: string): Credentials {
  const colon = pair.indexOf(':');
  return { username: pair.slice(0, colon), password: pair.slice(colon + 1) };
}

/** Gets a registry's credentials from a `docker-credential-*` program. */
async function runCredentialHelper(helper: string, key: string): Promise<Credentials> {
  const answer = await exec(`docker-credential-${helper}`, ['get'], { input: key, env: process.env });
  const { Username: username, Secret: password }: Record<'Username' | 'Secret', string> = JSON.parse(answer);
  return { username, password };
}
