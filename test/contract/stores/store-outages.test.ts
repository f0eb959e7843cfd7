/**
 * The clients of Azure Blob Storage and Google Cloud Storage behind a faulty proxy. store-s3.test.ts has the same
 * faults, and runs more often.
 *
 * @level extended
 * @builds fake-gcs-server
 */
import { startAzureTestEnv } from '../../support/environments/azure.ts';
import { startGoogleTestEnv } from '../../support/environments/gcs.ts';
import { outagesContract } from './outages.contract.ts';

outagesContract('Azure Blob Storage', startAzureTestEnv);
outagesContract('Google Cloud Storage', startGoogleTestEnv);
