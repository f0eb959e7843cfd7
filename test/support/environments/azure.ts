// Azurite behind a faulty proxy.
import { BlobServiceClient, newPipeline, StorageSharedKeyCredential, type ContainerClient } from '@azure/storage-blob';
import type { Destination } from '../../../src/crd/schema/destination.ts';
import { fixedAPIVersion } from '../../../src/stores/azure.ts';
import type { FaultyTestEnv } from '../../contract/stores/outages.contract.ts';
import { azuriteProgram } from './azurite.ts';
import { FaultyProxy } from './faulty-proxy.ts';
import { bucket, startServer } from './store.ts';

/** An Azurite blob server behind a fault-injecting proxy, with a direct client for its container. */
export interface AzureTestEnv extends FaultyTestEnv {
  /** For what the agent never does. */
  readonly container: ContainerClient;
}

/** The name and key of the Azurite storage account. */
export const account = { accountName: 'account', accountKey: Buffer.from('the key of the account').toString('base64') };
/** The Azure SDK credential for the Azurite storage account. */
export const sharedKey = new StorageSharedKeyCredential(account.accountName, account.accountKey);

export async function startAzureTestEnv(): Promise<AzureTestEnv> {
  const server = await startServer((port, folder) => [
    'env',
    `AZURITE_ACCOUNTS=${account.accountName}:${account.accountKey}`,
    process.execPath,
    azuriteProgram,
    '--silent',
    '--disableTelemetry',
    '--blobHost=127.0.0.1',
    `--blobPort=${port}`,
    `--location=${folder}`,
  ]);
  const proxy = await FaultyProxy.start();
  proxy.target = server.port;
  const urlOf = ({ port }: { readonly port: number }): string => `http://127.0.0.1:${port}/${account.accountName}`;
  const pipeline = newPipeline(sharedKey);
  pipeline.factories.push(fixedAPIVersion);
  const { containerClient } = await new BlobServiceClient(urlOf(server), pipeline).createContainer(bucket);
  const at = (container: string): Destination => ({
    type: 'Azure',
    azure: { serviceURL: urlOf(proxy), container, credentialsSecret: 'credentials' },
  });
  return {
    destination: at(bucket),
    missing: at('missing'),
    credentials: account,
    wrong: { accountKey: Buffer.from('another key').toString('base64') },
    cleans: false,
    stop: server.stop,
    close: async () => {
      await Promise.all([proxy.close(), server.close()]);
    },
    proxy,
    container: containerClient,
    isPart: ({ url }) => /comp=block(&|$)/.test(url),
    isLast: ({ url }) => url.includes('comp=blocklist'),
    isDownload: ({ method, url }) => method === 'GET' && !url.includes('comp='),
  };
}
