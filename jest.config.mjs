// `npx jest FILE` works for each test, whichever Node starts it. Contract tests need the flag.
import { settings } from './test/support/jest-settings.mjs';
import { rerunWithNewNode } from './tools/preflight/node.mjs';

await rerunWithNewNode(['--experimental-vm-modules']);

export default settings;
