// The guides of docs/integrations.md, each with what stands in for its software.
import { parse } from 'yaml';
import { startApisix } from './apisix.ts';
import { karmadaContainer, kcpContainer, plainContainer, vclusterContainer } from './containers.ts';
import { startControlPlane, type Container } from './control-plane.ts';
import { kamajiContainer } from './kamaji.ts';
import { applicationSampleOf } from './page.ts';
import { etcdctl, fileAt, type Application, type Site } from './site.ts';

/** A section of docs/integrations.md under test: its title, and how to start its software or a stand-in for it. */
export interface Guide {
  /** Its heading. */
  readonly title: string;
  /** What the guide says about a new certificate. A new CA always needs a restart. */
  readonly certificateNeedsRestart: boolean;
  start(site: Site): Promise<Application>;
}

/** Builds the test definition of a connection guide whose software is tested as a real kube-apiserver. */
const controlPlaneGuide = (title: string, container: (site: Site) => Container | Promise<Container>): Guide => ({
  title,
  certificateNeedsRestart: false,
  start: async (site) => startControlPlane(site, await container(site)),
});

/** The tested guides of docs/integrations.md, each with a way to start its software or a stand-in for it. */
export const guides: readonly Guide[] = [
  controlPlaneGuide('kube-apiserver', plainContainer),
  controlPlaneGuide('Kamaji', kamajiContainer),
  controlPlaneGuide('kcp', kcpContainer),
  controlPlaneGuide('Karmada', karmadaContainer),
  { title: 'APISIX', certificateNeedsRestart: true, start: (site) => startApisix(site) },
  controlPlaneGuide('vcluster', vclusterContainer),
  { title: 'Milvus', certificateNeedsRestart: true, start: startLikeMilvus },
];

/** The etcd settings in the Milvus configuration sample of the documentation. */
interface MilvusConfig {
  readonly etcd: Readonly<Record<'endpoints' | 'rootPath', string>> & {
    readonly ssl: Readonly<Record<'tlsCACert' | 'tlsCert' | 'tlsKey', string>>;
  };
}

/** Starts a stand-in for Milvus, which calls etcdctl with the TLS files as they were at its start. */
async function startLikeMilvus(site: Site): Promise<Application> {
  const { etcd }: MilvusConfig = parse(applicationSampleOf('Milvus'));
  const read = async () => {
    const files = await site.secret('milvus-login');
    const { tlsCACert, tlsCert, tlsKey } = etcd.ssl;
    return { 'ca.crt': fileAt(files, tlsCACert), 'tls.crt': fileAt(files, tlsCert), 'tls.key': fileAt(files, tlsKey) };
  };
  let files = await read();
  return {
    refreshMounts: () => Promise.resolve(),
    restart: async () => void (files = await read()),
    async use() {
      const address = await site.address(etcd.endpoints);
      await etcdctl(address, files, 'put', `${etcd.rootPath}/meta/key`, 'value');
      // Its health check.
      await etcdctl(address, files, 'member', 'list');
      await etcdctl(address, files, 'alarm', 'list');
    },
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
}
