// The server with the API of Azure Blob Storage, as tools/azurite pins it.
import { join } from 'node:path';
import { pinnedPackages } from '../../../tools/build/pinned-packages.ts';

/**
 * The path of the script that runs the blob server of Azurite, the Azure Storage emulator. Installed on import, because
 * a hook has a timeout.
 */
export const azuriteProgram = join(await pinnedPackages('azurite'), 'azurite/dist/src/blob/main.js');
