/**
 * The contract of Store, kept by the client of S3 against a real server.
 *
 * @level core
 * @builds versitygw
 */
import { s3Ground } from '../../support/environments/s3.ts';
import { outagesContract } from './outages.contract.ts';
import { storeContract } from './store.contract.ts';

storeContract('S3', () => s3Ground({}, 'direct'));
storeContract('S3 with checksums', () => s3Ground({ checksums: 'Always' }, 'direct'));
outagesContract('S3', () => s3Ground());
