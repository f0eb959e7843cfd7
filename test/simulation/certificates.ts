// Simulates the certificate controller between two observations, and detects TLS states in which members could never
// reach each other.
import type { EtcdClusterSpec } from '../../src/crd/schema/etcdcluster.ts';
import { clientModes, peerModes, type MemberTLS } from '../../src/etcd/tls-arguments.ts';
import { nextCARotationStep, type CAState, type CARotationStep } from '../../src/pki/authority.ts';
import { tlsSpec } from '../support/loop/certificates.ts';
import { authorities, bundleOf, memberTLS, type ClusterTLS, type TLSModes } from './tls.ts';
import { isListed, type SimState, type SimMember } from './state.ts';

const authoritiesAfterStep: Readonly<Record<CARotationStep, ClusterTLS['authorities']>> = {
  Prepare: 'next',
  Switch: 'changed',
  Forget: 'second',
};

/** Advances one thing at a time: the kubelets write the new certificate, or the CA rotation takes a step. */
export function advanceCertificates(w: SimState): SimState {
  const { asks, authorities: which } = w.tls;
  if (which === 'none') return asks === 'Disabled' ? w : { ...w, tls: { asks, authorities: 'first' } };
  const members = w.members.map((m) =>
    needsNewCertificate(w, m) ? { ...m, tls: { ...m.tls, shows: issuerOf(w) } } : m,
  );
  if (members.some((m, index) => m !== w.members[index])) return { ...w, members };
  const all = w.members.filter((m) => usesTLS(m) && (m.pod !== 'none' || m.latch.removed === undefined));
  const step = nextCARotationStep(authorities[which], {
    now: 0,
    trusted: all.map((m) => (m.pod === 'none' ? [] : m.tls.trusts.split(' '))),
    isAsked: which === 'asked',
    isNextKnown: true,
    isFormerInUse: w.members.some((m) => m.pod !== 'none' && m.tls.shows === 'first'),
  });
  return step === undefined ? w : { ...w, tls: { asks, authorities: authoritiesAfterStep[step] } };
}

const issuerOf = ({ tls }: SimState): string => authorityOf(tls).issuer?.digest ?? '';
const authorityOf = ({ authorities: which }: ClusterTLS): CAState => authorities[which];

/**
 * Whether the kubelet is about to write a new certificate for the member. A kubelet that does not answer writes
 * nothing.
 */
const needsNewCertificate = (w: SimState, m: SimMember): boolean =>
  m.pod !== 'none' &&
  m.tls.used !== 'Off Off' &&
  m.tls.shows !== issuerOf(w) &&
  (m.tls.shows === '' || (m.fault !== 'unheard' && !['lost', 'gone'].includes(m.node)));

/** How the member uses TLS. Without a Pod: how its next Pod does. */
export function modesOf({ pod, claim, tls }: SimMember): TLSModes {
  if (pod !== 'none') return tls.used;
  return claim === 'none' ? 'Off Off' : tls.noted;
}

const usesTLS = (m: SimMember): boolean => modesOf(m) !== 'Off Off';

/** Whether the member listens with the scheme of its peer URL in the membership list. */
export const listensAtListedURL = (m: SimMember): boolean =>
  (memberTLS(modesOf(m)).peer === 'On') === m.tls.isListedSecure;

/** Describes each TLS mismatch that would partition members for ever. */
export function tlsPartitions(w: SimState): readonly string[] {
  if (w.tls.authorities === 'none') return [];
  const listed = w.members.filter((m) => isListed(m) && (m.claim !== 'none' || m.pod !== 'none'));
  const peers = listed.map((m) => memberTLS(modesOf(m)).peer);
  const secure = listed.filter((m) => m.pod !== 'none' && usesTLS(m));
  const shown = new Set([issuerOf(w), ...secure.map(({ tls }) => tls.shows).filter((each) => each !== '')]);
  const found: readonly (readonly [string, boolean])[] = [
    [
      'two members listen elsewhere than the others look for them',
      listed.filter((m) => !listensAtListedURL(m)).length > 1,
    ],
    ['a member without a certificate is beside one with https only', peers.includes('On') && peers.includes('Off')],
    [
      'a member does not trust a certificate that is in use',
      secure.some(({ tls }) => [...shown].some((each) => !tls.trusts.split(' ').includes(each))),
    ],
  ];
  return found.flatMap(([sentence, is]) => (is ? [sentence] : []));
}

export const tlsSpecOf = ({ asks }: ClusterTLS): Pick<EtcdClusterSpec, 'tls'> => ({
  tls: tlsSpec(asks, asks === 'Disabled' ? 'Disabled' : 'Require'),
});

/** How many restarts the member is away from what the spec asks for. */
export function restartsLeft({ tls }: SimState, m: SimMember): number {
  if (tls.authorities === 'none') return 0;
  const wanted = memberTLS(tls.asks === 'Disabled' ? 'Off Off' : `On ${tls.asks}`);
  const is = memberTLS(modesOf(m));
  const steps = Math.max(distance(peerModes, is.peer, wanted.peer), distance(clientModes, is.client, wanted.client));
  const isCurrent = m.pod === 'none' || m.tls.used === 'Off Off' || m.tls.trusts === bundleOf(tls);
  return steps > 0 || isCurrent ? steps : 1;
}

const distance = <M extends MemberTLS[keyof MemberTLS]>(modes: readonly M[], from: M, to: M): number =>
  Math.abs(modes.indexOf(from) - modes.indexOf(to));

export const tlsEndInvariants: Readonly<Record<string, (w: SimState) => boolean>> = {
  'settled with a member that uses TLS in another way than the spec': (w) =>
    w.members.some((m) => isListed(m) && restartsLeft(w, m) > 0),
  'settled with a member that the others look for elsewhere': (w) =>
    w.members.some((m) => isListed(m) && !listensAtListedURL(m)),
  'settled before the new CA is the only one': (w) => ['asked', 'next', 'changed'].includes(w.tls.authorities),
};
