// Decrypts a stream in the format of age. No error has the package's message: that about a bad identity contains the
// identity.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Decrypter } from 'age-encryption';
import { StoreError } from '../../errors.ts';
import { AgentError } from '../failure.ts';
import { listFolder } from './restored-volume.ts';

/** Decrypts a stream with the age identities in `folder`: the keys of a Secret as files, with one identity a line. */
export async function decrypt(source: AsyncIterable<Uint8Array>, folder: string): Promise<AsyncIterable<Uint8Array>> {
  const decrypter = new Decrypter();
  for (const identity of await readAgeIdentities(folder)) addAgeIdentity(decrypter, identity);
  try {
    return await decrypter.decrypt(ReadableStream.from(source));
  } catch (error) {
    if (error instanceof StoreError || error instanceof AgentError) throw error;
    throw new AgentError('DecryptionFailed', 'No identity in the Secret decrypts the snapshot.');
  }
}

/**
 * Reads the age private keys (identities) from the files of a mounted Secret. Throws DecryptionFailed if there are
 * none.
 */
async function readAgeIdentities(folder: string): Promise<readonly string[]> {
  const names = await listFolder(folder);
  // Kubernetes mounts a Secret with hidden entries beside its keys.
  const keys = names.filter((name) => !name.startsWith('.'));
  const texts = await Promise.all(keys.map((name) => readFile(join(folder, name), 'utf8')));
  const lines = texts.flatMap((text) => text.split('\n')).map((line) => line.trim());
  const identities = lines.filter((line) => line !== '' && !line.startsWith('#'));
  if (identities.length > 0) return identities;
  throw new AgentError(
    'DecryptionFailed',
    'The snapshot is encrypted, and the Secret with its key is not named, missing or empty. Set `decryptionSecret` to a Secret with the private key.',
  );
}

/**
 * Adds an age private key (identity) to a decrypter. Throws DecryptionFailed, without quoting the key, if it is
 * invalid.
 */
function addAgeIdentity(decrypter: Decrypter, identity: string): void {
  try {
    decrypter.addIdentity(identity);
  } catch {
    throw new AgentError('DecryptionFailed', 'The Secret has a line that is no identity of age.');
  }
}
