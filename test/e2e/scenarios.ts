// All scenarios, in the order in which a group takes them: the long ones first, so that those of a group end together.
import { robustnessScenario } from '../robustness/scenario.ts';
import { drawSchedule } from '../robustness/schedule.ts';
import type { Scenario } from '../support/e2e/scenario.ts';
import { admissionOfObjects, admissionOfPods } from './admission.ts';
import { applications } from './applications.ts';
import { argoCD } from './argo-cd.ts';
import { byHand } from './by-hand.ts';
import { changeOfFive, changeOfOne, changeOfThree, changeThatFails } from './change.ts';
import { claimDeleted } from './claim-deleted.ts';
import { coldStart } from './cold-start.ts';
import { namespaceRestore } from './namespace-restore.ts';
import { snapshotsComeBack } from './come-back.ts';
import { connect } from './connect.ts';
import { bootCheck } from './boot-check.ts';
import { corrupt } from './corrupt.ts';
import { correctedSpecs } from './corrected-specs.ts';
import { create } from './create.ts';
import { databaseFull, databaseTooSmall } from './database-full.ts';
import { migrationUnderDefaultDeny, storeInside, storeOutside } from './default-deny.ts';
import { degraded } from './degraded.ts';
import { deleted, namespaceDeleted } from './delete.ts';
import { diskOutages } from './disk-outages.ts';
import { drained, drainedAmidGrowth } from './drain.ts';
import { falseAlarms } from './false-alarms.ts';
import { helmUmbrella } from './helm-umbrella.ts';
import { helmUpgrades } from './helm-upgrade.ts';
import { hibernate, hibernateAndResize } from './hibernate.ts';
import { ipv6 } from './ipv6.ts';
import { manyUsers } from './many-users.ts';
import { medium } from './medium.ts';
import { memberStopped } from './member-stopped.ts';
import { monitoring } from './monitoring.ts';
import { troubledMoveIn } from './move-in-killed.ts';
import { moveInRollback } from './move-in-rollback.ts';
import { moveIn } from './move-in.ts';
import { networkPolicy } from './network-policy.ts';
import { newConnections } from './new-connections.ts';
import { nodeCut } from './node-cut.ts';
import { nodeDead } from './node-dead.ts';
import { nodeLost } from './node-lost.ts';
import { onlyMember } from './only-member.ts';
import { operatorFrozen } from './operator-frozen.ts';
import { operatorKilled, operatorKilledOften } from './operator-killed.ts';
import { operatorReplicas } from './operator-replicas.ts';
import { operatorSettings } from './operator-settings.ts';
import { operatorUpgrade } from './operator-upgrade.ts';
import {
  upgradeDuringRestore,
  upgradesFromOlderReleases,
  upgradeWithAgents,
  upgradeWithOldAgents,
} from './operator-upgrade-agents.ts';
import { orphaned } from './orphaned.ts';
import { passwordOnly, passwordOnlyChange } from './password-only.ts';
import { paused } from './paused.ts';
import { placementSpread } from './placement.ts';
import { placementRestore, placementStandby } from './placement-bootstrap.ts';
import { placementFive } from './placement-five.ts';
import { placementReplacements, placementRequired } from './placement-replacements.ts';
import { platform } from './platform.ts';
import { pluginOperations } from './plugin-operations.ts';
import { plugin, releasedPlugin } from './plugin.ts';
import { policies } from './policies.ts';
import { agentsUnderPolicies } from './policies-agents.ts';
import { powerCut } from './power-cut.ts';
import { operatorBehindProxy, proxy } from './proxy.ts';
import { quickstart, releaseFiles } from './quickstart.ts';
import { quorumLost, quorumLostAmidUpgrade, quorumLostWithUsers } from './quorum-lost.ts';
import { rebalanceAfterDrain, rebalanceAfterZoneOutage, zoneWarning } from './rebalance.ts';
import { rebalanceWithoutRoom } from './rebalance-no-room.ts';
import { repair } from './repair.ts';
import { outOfMemory } from './out-of-memory.ts';
import { resize } from './resize.ts';
import { restart, restartOfOne } from './restart.ts';
import { restore, restoreElsewhere, restoreInPlace, restoreOfEachMinor } from './restore.ts';
import { restoreWithUsers } from './restore-users.ts';
import { historyPasswords } from './history-passwords.ts';
import { historyPrefix } from './history-prefix.ts';
import { historyLost } from './history-lost.ts';
import { historyNodes } from './history-nodes.ts';
import { checkPerformance } from './check.ts';
import { usage } from './usage.ts';
import { disaster } from './disaster.ts';
import { dnsOutage, stalledDisks } from './hidden-outages.ts';
import { historyRestore } from './history-restore.ts';
import { historyTrial } from './history-trial.ts';
import { history, historyOnVolume } from './history.ts';
import { loadBalancer } from './load-balancer.ts';
import { lostCluster } from './lost-cluster.ts';
import { podAdditions } from './pod-additions.ts';
import { restricted } from './restricted.ts';
import { retention } from './retention.ts';
import { saved, schedule } from './saved.ts';
import { scale } from './scale.ts';
import { sideBySide } from './side-by-side.ts';
import { slowRollout, wrongSpecStops } from './slow-starts.ts';
import { snapshot, snapshotInS3 } from './snapshot.ts';
import { standby } from './standby.ts';
import { peerIssuer, peerSecret } from './peer-issuer.ts';
import { preparedRestores } from './restore-prepared.ts';
import { correction, failedChange } from './corrections.ts';
import { sidecars } from './sidecars.ts';
import { unreadySidecar } from './unready.ts';
import { tlsRenewed } from './tls-renewed.ts';
import { snapshotsAfterRotation } from './snapshot-rotation.ts';
import { storageGrows } from './storage-grows.ts';
import { walBudget } from './wal-budget.ts';
import { tlsFromSecret, tlsFromTheStart, tlsLater, tlsOff, tlsRotation, tlsShortRotation, tlsUpgrade } from './tls.ts';
import { twenty } from './twenty.ts';
import { tenants, tenantsWithPasswords } from './tenants.ts';
import { tenantsMistakes } from './tenants-mistakes.ts';
import { tenantsRestore } from './tenants-restore.ts';
import { restoreOnEarlyPatch, upgradeAndRestore } from './upgrade-and-restore.ts';
import { passwords, upgradeWithUsers, users, usersByHand } from './users.ts';
import { versions } from './versions.ts';
import { troubledVersions } from './versions-troubled.ts';
import { volumesGrow, volumesMove } from './volumes-grow.ts';
import { volumesLost } from './volumes-lost.ts';
import { volumesShrink } from './volumes-shrink.ts';
import { wipedDisk } from './wiped-disk.ts';
import { wrongData } from './wrong-data.ts';
import { zones } from './zones.ts';
import { wrongClock } from './wrong-clock.ts';

export const scenarios: readonly Scenario[] = [
  tlsRotation,
  tlsShortRotation,
  pluginOperations,
  ...applications,
  twenty,
  storageGrows,
  walBudget,
  lostCluster,
  podAdditions,
  upgradeAndRestore,
  restoreOnEarlyPatch,
  tlsLater,
  tlsOff,
  tlsUpgrade,
  ...corrupt,
  ...bootCheck,
  ...falseAlarms,
  ...degraded,
  stalledDisks,
  quorumLostAmidUpgrade,
  quorumLostWithUsers,
  quorumLost,
  tlsFromSecret,
  tlsRenewed,
  peerIssuer,
  peerSecret,
  sidecars,
  failedChange,
  correction,
  unreadySidecar,
  proxy,
  users,
  usersByHand,
  checkPerformance,
  usage,
  tenants,
  tenantsRestore,
  tenantsMistakes,
  tenantsWithPasswords,
  manyUsers,
  passwordOnly,
  passwordOnlyChange,
  passwords,
  upgradeWithUsers,
  connect,
  retention,
  ...scale,
  changeOfThree,
  ...versions,
  resize,
  outOfMemory,
  changeOfFive,
  changeThatFails,
  wrongSpecStops,
  slowRollout,
  newConnections,
  ...troubledVersions,
  restore,
  ...moveIn,
  moveInRollback,
  networkPolicy,
  storeInside,
  storeOutside,
  migrationUnderDefaultDeny,
  ...troubledMoveIn,
  plugin,
  releasedPlugin,
  quickstart,
  ...correctedSpecs,
  ...policies,
  admissionOfPods,
  admissionOfObjects,
  ...preparedRestores,
  agentsUnderPolicies,
  platform,
  volumesGrow,
  volumesMove,
  volumesShrink,
  databaseTooSmall,
  databaseFull,
  zones,
  medium,
  deleted,
  namespaceDeleted,
  byHand,
  repair,
  hibernate,
  hibernateAndResize,
  argoCD,
  claimDeleted,
  volumesLost,
  coldStart,
  memberStopped,
  restart,
  saved,
  schedule,
  restoreElsewhere,
  restoreInPlace,
  restoreOfEachMinor,
  restoreWithUsers,
  historyRestore,
  historyPasswords,
  historyOnVolume,
  historyTrial,
  snapshot,
  snapshotInS3,
  snapshotsAfterRotation,
  snapshotsComeBack,
  namespaceRestore,
  changeOfOne,
  restartOfOne,
  sideBySide,
  standby,
  monitoring,
  paused,
  orphaned,
  onlyMember,
  ...create,
  tlsFromTheStart,
  restricted,
  operatorKilledOften,
  operatorKilled,
  history,
  historyPrefix,
  historyLost,
  operatorFrozen,
  operatorSettings,
  wrongClock,
  operatorBehindProxy,
  operatorUpgrade,
  upgradeWithAgents,
  ...upgradesFromOlderReleases,
  upgradeWithOldAgents,
  upgradeDuringRestore,
  ...helmUpgrades,
  helmUmbrella,
  releaseFiles,
  operatorReplicas,
  loadBalancer,
  placementSpread,
  placementReplacements,
  placementRequired,
  placementStandby,
  placementRestore,
  placementFive,
  rebalanceAfterDrain,
  rebalanceAfterZoneOutage,
  zoneWarning,
  rebalanceWithoutRoom,
  nodeDead,
  dnsOutage,
  nodeCut,
  drainedAmidGrowth,
  drained,
  nodeLost,
  historyNodes,
  powerCut,
  diskOutages,
  wipedDisk,
  wrongData,
  ipv6,
  disaster,
  robustnessScenario(drawSchedule(1, 3)),
];

/** What `npm test -- --profile cloud` runs, the long ones first. */
export const cloudScenarios: readonly Scenario[] = [
  tlsShortRotation,
  slowRollout,
  storeOutside,
  storeInside,
  migrationUnderDefaultDeny,
  ...scenarios.filter(({ level }) => level === 'core'),
  wrongSpecStops,
];
