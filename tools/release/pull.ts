// Reads images that are usually public, with the user's login if there is one.
import { errorMessage } from '../../src/errors.ts';
import type { Content } from '../build/oci.ts';
import { credentialsFor } from './credentials.ts';
import type { ImageReference } from './reference.ts';
import { Repository } from './registry.ts';

/**
 * Fetches an image's manifest, and returns it with the repository's client. A credential helper fails when nobody is
 * logged in, so the pull then continues without a login. The helper's error is reported only if the pull fails, too.
 */
export async function pullManifest(
  reference: ImageReference,
  plainHttp = false,
): Promise<{ readonly manifest: Content; readonly repository: Repository }> {
  const { credentials, note } = await credentialsFor(reference.registry).then(
    (found) => ({ credentials: found, note: '' }),
    (error: unknown) => ({ credentials: undefined, note: ` (tried without a login: ${messageOf(error)})` }),
  );
  const repository = new Repository(reference, { access: 'pull', plainHttp, credentials });
  try {
    return { manifest: await repository.manifest(reference.version), repository };
  } catch (error) {
    throw new Error(`${messageOf(error)}${note}`, { cause: error });
  }
}

/** The message of an error, trimmed. */
export const messageOf = (error: unknown): string => errorMessage(error).trim();
