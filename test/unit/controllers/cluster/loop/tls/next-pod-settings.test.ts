// How the next Pod of a member uses TLS, where the whole loop does not lead by itself.
import { describe, expect, test } from '@jest/globals';
import { nextTLS } from '../../../../../../src/controllers/cluster/assess/tls/tls.ts';
import type { ObservedMember } from '../../../../../../src/controllers/cluster/observed/member.ts';
import { podsRule } from '../../../../../../src/controllers/cluster/rules/lifecycle/pods.rule.ts';
import { tlsSpec } from '../../../../../support/loop/certificates.ts';
import {
  latched,
  member,
  members,
  noPod,
  observed,
  pod,
  voter,
  withoutQuorum,
  withSpec,
  type MemberModifier,
  type Modifier,
} from '../../../../../support/builders/observed.ts';

const spec = withSpec({ tls: tlsSpec('Require', 'Require') });
const issued: Modifier = (o) => ({ ...o, certificates: { peer: 'a CA', client: 'a CA' } });

/** `listed`: the scheme of the URL in the membership list. */
const uses =
  (peer: 'Off' | 'Ready' | 'On', client: 'Off' | 'Allow' | 'Require', listed = 'http'): MemberModifier =>
  (m) => {
    const noted = latched({ version: '3.6.16', peerTLS: peer, clientTLS: client })(
      pod({ tls: { peer, client, trust: 'x' } })(m),
    );
    const urls = noted.listed?.peerURLs.map((url) => url.replace(/^https?/, listed)) ?? [];
    return noted.listed === undefined ? noted : { ...noted, listed: { ...noted.listed, peerURLs: urls } };
  };

const three = (...of: readonly [MemberModifier, MemberModifier, MemberModifier]) =>
  members(member('a', voter(), of[0]), member('b', voter(), of[1]), member('c', voter(), of[2]));

const nextOf = (short: string, ...is: readonly Modifier[]) => {
  const o = observed(...is);
  const found = o.members.find(({ name }) => name === `shop-${short.repeat(5)}`);
  return found && Object.values(nextTLS(o, found)).join(' ');
};

const ready = uses('Ready', 'Allow');

describe('the next step', () => {
  test('comes when all others have the last one', () => {
    expect(nextOf('a', spec, issued, three(ready, ready, ready))).toBe('On Require');
    expect(nextOf('a', spec, issued, three(ready, ready, uses('Off', 'Off')))).toBe('Ready Allow');
  });

  test('between http and https waits while etcd has an old URL of another member', () => {
    expect(nextOf('a', spec, issued, three(ready, uses('On', 'Require', 'http'), ready))).toBe('Ready Require');
    expect(nextOf('a', spec, issued, three(ready, uses('On', 'Require', 'https'), ready))).toBe('On Require');
  });

  test('waits while the next Pod of another member would listen elsewhere', () => {
    const noted: MemberModifier = (m) => ({ ...ready(m), latch: { ...ready(m).latch, peerTLS: 'On' } });
    expect(nextOf('a', spec, issued, three(ready, noted, ready))).toBe('Ready Require');
    expect(nextOf('b', spec, issued, three(ready, noted, ready))).toBe('On Require');
    expect(nextOf('b', spec, issued, three(uses('On', 'Require', 'http'), noted, ready))).toBe('Ready Require');
  });

  test('waits for the certificates', () => {
    expect(nextOf('a', spec, three(uses('Off', 'Off'), uses('Off', 'Off'), uses('Off', 'Off')))).toBe('Off Off');
  });

  test('never comes without a membership list', () => {
    expect(nextOf('a', spec, issued, three(ready, ready, ready), withoutQuorum)).toBe('Ready Allow');
  });
});

test('a lost Pod with TLS is created when its CAs are known', () => {
  const lost = (m: ObservedMember): ObservedMember => noPod()(ready(m));
  const created = (...is: readonly Modifier[]) =>
    podsRule.decide(observed(spec, three(ready, ready, lost), ...is))?.reason;
  expect(created()).toBeUndefined();
  expect(created(issued)).toBe('CreatingPods');
});
