/**
 * The contract of Store, kept by the client of S3 against a real server.
 *
 * @level extended
 * @builds versitygw
 */
import { startS3TestEnv } from '../../support/environments/s3.ts';
import { outagesContract } from './outages.contract.ts';
import { storeContract } from './store.contract.ts';

storeContract('S3', () => startS3TestEnv({}, 'direct'));
storeContract('S3 with checksums', () => startS3TestEnv({ checksums: 'Always' }, 'direct'));
outagesContract('S3', () => startS3TestEnv());
