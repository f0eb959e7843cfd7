// Files of the Go modules that tools/go pins, such as the CRDs of other projects.
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { checkout } from '../../../tools/build/catalog.mjs';

/**
 * Downloads a Go module in the version and with the checksum that this folder of tools/go pins, and returns its folder.
 */
export async function moduleFolder(pinnedIn: string, module: string): Promise<string> {
  const folder = join(checkout, 'tools/go', pinnedIn);
  const { stdout } = await promisify(execFile)('go', ['mod', 'download', '-json', module], { cwd: folder });
  const { Dir: found }: { Dir: string } = JSON.parse(stdout);
  return found;
}
