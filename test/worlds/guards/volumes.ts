// Guards of volumes that grow, and of members that get new volumes. No world has volumes with a size.
import { edit, tested, type Guard } from './guard.ts';

const rule = 'rules/change/storage.ts';
const ruleTest = 'test/unit/cluster/rules/storage.test.ts';
const filesTest = 'test/unit/cluster/rules/storage-file-systems.test.ts';
const volumesTest = 'test/unit/cluster/volumes.test.ts';
const onlyTest = 'test/unit/cluster/only-volume.test.ts';
const placementTest = 'test/unit/cluster/placement.test.ts';

export const volumes: readonly Guard[] = [
  tested(
    'the size in the spec is never lower than the volumes of the voters',
    'test/unit/cluster/report.test.ts',
    edit('report/status.ts', 'presumedVoters(o).flatMap(({ claim })', 'o.members.flatMap(({ claim })'),
  ),
  tested(
    'a Pod is created for the volume that its member has',
    volumesTest,
    edit('steps/member.ts', 'specForMember(withSpecOf(o, member), found)', 'o.cluster.invalidSpec'),
  ),
  tested(
    'no member restarts for a quota that its volume cannot hold',
    volumesTest,
    edit('assess/volumes.ts', 'size === undefined || size >= specBytes(spec) ? spec :', 'size !== 0 ? spec :'),
  ),
  tested(
    'a quota in the spec is never larger than the volume',
    volumesTest,
    edit('assess/volumes.ts', 'const quota = fits ?', 'const quota = fits || !fits ?'),
  ),
  tested(
    'the next volume waits until the last one has grown',
    ruleTest,
    edit(rule, 'return waitForGrowth(o, small) ?? grow', 'return grow'),
  ),
  tested(
    'no member restarts while a volume grows',
    volumesTest,
    edit(rule, "growsWithRestart(o, m)) ? [] : (['storage'] as const)", 'growsWithRestart(o, m)) ? [] : []'),
  ),
  tested(
    'while a member is down, no other volume grows',
    ruleTest,
    edit(rule, ' : toAsk.filter((m) => down.includes(m))', ' : toAsk'),
  ),
  tested(
    'if one volume cannot grow, no other volume grows',
    ruleTest,
    edit(rule, 'if (leaving.length + fixed.length > 0) return reportFixed(o, [...leaving, ...fixed]);', ''),
  ),
  tested(
    'the volume of a member that leaves does not grow',
    ruleTest,
    edit(rule, ' && (!leavingMembers(o).has(m) || whyMoved(o, m) !== undefined)', ''),
  ),
  tested(
    'a volume on which the member never ran does not grow',
    ruleTest,
    edit(rule, 'whyVolumeLost(m, claim) === undefined && ', ''),
  ),
  tested(
    'a file system gets one new Pod',
    volumesTest,
    edit('assess/volumes.ts', ' && (pod?.createdAt ?? 0) <= claim.growth.fileSystemSince', ''),
  ),
  tested(
    'the kubelet has time to grow a file system',
    filesTest,
    edit(rule, '!awaitsNewPod(m) || awaitsKubelet(o, m)', '!awaitsNewPod(m)'),
  ),
  tested(
    'the next volume waits until the last file system has grown',
    filesTest,
    edit(
      rule,
      'awaitsNewPod(m) || awaitsKubelet(o, m)',
      'awaitsNewPod(m) || (awaitsKubelet(o, m) && !growsWithRestart(o, m))',
    ),
  ),
  tested(
    'a Pod whose file system needs a new Pod is replaced first',
    filesTest,
    edit('rules/change/rollout.ts', '2 * Number(awaitsNewPod(each))', '0'),
  ),
  tested(
    'each StorageClass is judged by itself',
    filesTest,
    edit('assess/volumes.ts', 'isOfSameClass(each, m) && ', ''),
  ),
  tested(
    'members are replaced only with updatePolicy Replace',
    volumesTest,
    edit('assess/volumes.ts', 'isReplacing(o.cluster.spec) ? (why', 'isReplacing(o.cluster.spec) || true ? (why'),
  ),
  tested(
    'a member whose volume is on a wrong node is replaced',
    volumesTest,
    edit('assess/volumes.ts', ' ?? whyMisplaced(o, m))', ')'),
  ),
  tested(
    'an affinity that is met replaces no member',
    placementTest,
    edit('assess/placement.ts', 'terms.some((term)', 'terms.every((term)'),
  ),
  tested(
    'an unknown operator in an affinity replaces no member',
    placementTest,
    edit('assess/placement.ts', 'test === undefined || test(', 'test !== undefined && test('),
  ),
  tested(
    'no member is replaced for a volume that can grow',
    onlyTest,
    edit('assess/outdated.ts', 'canGrow(o, m) && podOf(specForMember(o, m)) !== podOf(spec)', 'canGrow(o, m)'),
  ),
  tested(
    'no member is replaced for a volume that cannot grow, with updatePolicy InPlace',
    onlyTest,
    edit('assess/volumes.ts', '?.expandable === true && whyCannotGrow(o, m) === undefined;', '?.expandable !== false;'),
  ),
  tested(
    'a pause of the rollout stops replacements',
    volumesTest,
    edit('gates/leaving.ts', 'o.cluster.spec.rollout.paused || ', ''),
  ),
];
