// Gets the programs of the local cluster. It runs while the npm packages are installed, so it must import none.
import { orRefuse } from '../preflight/refusal.mjs';
import { ensureBinaries } from './binaries.ts';
import { clusterBuilds } from './catalog.mjs';

await orRefuse(() => ensureBinaries(clusterBuilds, (line) => console.error(line)));
