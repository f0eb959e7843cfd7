// Address ranges as the strict validation of Kubernetes wants them.
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { canonicalCIDR } from '../../../src/values/cidr.ts';

test.each([
  ['10.0.0.5/8', '10.0.0.0/8'],
  ['192.0.2.255/25', '192.0.2.128/25'],
  ['FD00:0::1/64', 'fd00::/64'],
  ['fd00::/08', 'fd00::/8'],
  ['::ffff:10.0.0.5/104', '10.0.0.0/8'],
  ['::ffff:10.0.0.5/64', '::/64'],
])('%s becomes %s', (given, expected) => expect(canonicalCIDR(given)).toBe(expected));

test.each(['0.0.0.0/0', '192.0.2.1/32', '::/0', '::1/128', '1:2:3:4:5:6::/96', '1:::2/64', '192.0.2.1'])(
  '%s stays',
  (cidr) => expect(canonicalCIDR(cidr)).toBe(cidr),
);

const groupsOf = (bits: string, width: number) =>
  (bits.match(new RegExp(`.{${width}}`, 'g')) ?? []).map((group) => Number.parseInt(group, 2));
const asIPv4 = (bits: string) => groupsOf(bits, 8).join('.');
function asIPv6(bits: string): string {
  const groups = groupsOf(bits, 16).map((group) => group.toString(16));
  return new URL(`http://[${groups.join(':')}]`).hostname.slice(1, -1);
}

test.each([
  [32, asIPv4],
  [128, asIPv6],
])('an address of %d bits keeps exactly its prefix', async (size, format) => {
  // Many groups are zero, so that `::` appears at each position. None is ffff, the mark of a mapped address.
  const group = fc.oneof(fc.constant(0), fc.nat(0xfffe)).map((each) => each.toString(2).padStart(16, '0'));
  const address = fc.array(group, { minLength: size / 16, maxLength: size / 16 }).map((all) => all.join(''));
  const property = fc.property(address, fc.nat(size), (bits, length) => {
    const network = bits.slice(0, length).padEnd(size, '0');
    expect(canonicalCIDR(`${format(bits)}/${length}`)).toBe(`${format(network)}/${length}`);
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});
