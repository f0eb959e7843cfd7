// Downloads the programs of the applications into the cache folder. Nothing is installed on the machine.
import { join } from 'node:path';
import { ensurePrograms, type Report } from '../../../../tools/build/binaries.ts';
import { debianTree } from '../../../../tools/build/debian.ts';
import { pinnedPackages } from '../../../../tools/build/pinned-packages.ts';
import { applicationRecipe } from '../../../../tools/build/recipe.mjs';

/** Downloads Vault, Traefik, Patroni and the etcd3 package into the test cache, and returns their paths. */
export async function installApplications(report: Report = () => undefined) {
  const recipes = [applicationRecipe('vault'), applicationRecipe('traefik')];
  const [vault = '', traefik = ''] = await ensurePrograms(recipes, report);
  return {
    vault: join(vault, 'vault'),
    traefik: join(traefik, 'traefik'),
    // On a machine with pyOpenSSL, python3-etcd needs idna without depending on it.
    patroniRoot: await debianTree(['patroni', 'python3-etcd', 'python3-idna', 'postgresql']),
    nodeModules: await pinnedPackages('etcd3'),
  };
}
