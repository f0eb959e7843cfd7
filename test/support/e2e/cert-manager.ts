// A real cert-manager for the namespace of a scenario.
import { join } from 'node:path';
import { ensureBinaries } from '../../../tools/build/binaries.ts';
import { moduleFolder } from '../environments/go-module.ts';
import { assertInvariant } from './failures.ts';
import type { ScenarioRun } from './scenario.ts';

/** Starts cert-manager with the Issuer `company`: an RSA intermediate CA, CN=team, below an RSA root. */
export async function startCertManager(run: ScenarioRun): Promise<void> {
  const { local, namespace } = run;
  assertInvariant(local !== undefined, 'the cluster is not ours');
  const folder = await moduleFolder('cert-manager', 'github.com/cert-manager/cert-manager');
  const files = ['certificates', 'certificaterequests', 'issuers', 'clusterissuers'].map(
    (plural) => `--filename=${join(folder, 'deploy/crds', `cert-manager.io_${plural}.yaml`)}`,
  );
  await run.kubectl(['apply', '--server-side', ...files]);
  await run.kubectl(['wait', '--for=condition=Established', ...files]);
  const program = (await ensureBinaries(['cert-manager'], () => undefined))('cert-manager', 'cert-manager');
  const running = local.run([program, local.insideKubeconfig, namespace], { stdio: 'ignore' });
  run.atEnd(async () => {
    running.kill('SIGKILL');
    await running.exited;
  });
  const object = (kind: string, name: string, spec: object) => ({
    apiVersion: 'cert-manager.io/v1',
    kind,
    metadata: { name, namespace },
    spec,
  });
  const authority = (name: string, issuer: string) =>
    object('Certificate', name, {
      secretName: name,
      commonName: name,
      isCA: true,
      duration: '8760h',
      privateKey: { algorithm: 'RSA', size: 2048 },
      issuerRef: { name: issuer },
    });
  const items = [
    object('Issuer', 'itself', { selfSigned: {} }),
    authority('root', 'itself'),
    object('Issuer', 'root', { ca: { secretName: 'root' } }),
    authority('team', 'root'),
    object('Issuer', 'company', { ca: { secretName: 'team' } }),
  ];
  await local.kubectl(['create', '--filename=-'], { input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) });
}
