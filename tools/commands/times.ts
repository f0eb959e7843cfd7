// The program behind `npm run times`.
import { scenarios } from '../../test/e2e/scenarios.ts';
import { contractTests } from '../testing/contract.ts';
import { testID } from '../testing/test-list.ts';
import { timeID, updateTable } from '../testing/times.ts';
import { unitTests } from '../testing/unit.ts';

const args = process.argv.slice(2);
if (args.length > 0) {
  console.error(`times takes no ${args.join(' ')}: see npm run times -- --help`);
  process.exit(2);
}

const ids = [
  ...unitTests.flatMap(({ file }) => [timeID(file, 'few'), timeID(file, 'many')]),
  ...(await contractTests()).map(({ file }) => timeID(file)),
  ...scenarios.map(({ name }) => testID('e2e', name)),
];
const missing = updateTable(ids);
console.log(`test/times.json has ${ids.length - missing.length} of ${ids.length} times`);
