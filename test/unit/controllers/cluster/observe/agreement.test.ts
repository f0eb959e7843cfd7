// Which membership list the operator uses if voters have different lists, and how it reports the others.
import { describe, expect, test } from '@jest/globals';
import { majorityMembership, type VoterMemberList } from '../../../../../src/controllers/cluster/observe/etcd.ts';
import type { ListedMember } from '../../../../../src/controllers/cluster/observed/answer.ts';

const m = (short: string, changes: Partial<ListedMember> = {}): ListedMember => ({
  id: `${short}1`,
  name: `shop-${short.repeat(5)}`,
  peerURLs: [`http://${short}:2380`],
  isLearner: false,
  published: true,
  ...changes,
});

const list = (from: string, members: readonly ListedMember[], leads = false): VoterMemberList => ({
  from,
  leads,
  members,
});

const a = m('a');
const b = m('b');
const c = m('c');
const d = m('d');
const learner = m('d', { isLearner: true, name: '' });

describe('the list', () => {
  test('needs one answer at least', () => {
    expect(majorityMembership([list('a', [a, b])], 'no reason')).toEqual({ known: true, members: [a, b] });
    expect(majorityMembership([], 'no member runs')).toEqual({ known: false, why: 'no member runs' });
  });

  test.each<[string, readonly VoterMemberList[], readonly ListedMember[]]>([
    [
      'of most voters, even against the leader',
      [list('a', [a, b, c, d], true), list('b', [a, b, c]), list('c', [c, b, a])],
      [a, b, c],
    ],
    ['of the leader, if as many voters have another list', [list('a', [a, b, c]), list('b', [a, b], true)], [a, b]],
    ['of the first voter, if there is no leader', [list('a', [a, b, c]), list('b', [a, b])], [a, b, c]],
  ])('is the one %s', (_, lists, taken) => {
    expect(majorityMembership(lists, '')).toMatchObject({ known: true, members: taken });
  });
});

describe('a voter disagrees', () => {
  test.each<[string, readonly ListedMember[], readonly string[] | undefined]>([
    [
      'if its list has one member more',
      [a, b, c, d],
      ['b lists shop-aaaaa (a1), shop-bbbbb (b1), shop-ccccc (c1) and shop-ddddd (d1)'],
    ],
    ['if its list has one member less', [b, a], ['b lists shop-aaaaa (a1) and shop-bbbbb (b1)']],
    [
      'if one member is a learner in its list',
      [a, b, m('c', { isLearner: true })],
      ['b lists shop-aaaaa (a1), shop-bbbbb (b1) and shop-ccccc (c1, learner)'],
    ],
    [
      'if one member in its list has no name',
      [a, b, c, learner],
      ['b lists d1 (learner), shop-aaaaa (a1), shop-bbbbb (b1) and shop-ccccc (c1)'],
    ],
    ['if its list is empty', [], ['b lists no member']],
    ['not because of another order', [c, a, b], undefined],
    ['not because of a missing name', [a, b, m('c', { name: '' })], undefined],
    ['not because of missing client URLs', [a, b, m('c', { published: false })], undefined],
  ])('%s', (_, other, disagreeing) => {
    const agreed = majorityMembership([list('a', [a, b, c]), list('b', other), list('c', [a, b, c])], '');
    expect(agreed).toEqual({ known: true, members: [a, b, c], ...(disagreeing === undefined ? {} : { disagreeing }) });
  });

  test('and the operator reports each voter that does', () => {
    const lists = [list('c', [a]), list('a', [a, b, c], true), list('b', [b])];
    expect(majorityMembership(lists, '')).toMatchObject({
      disagreeing: ['b lists shop-bbbbb (b1)', 'c lists shop-aaaaa (a1)'],
    });
  });
});
