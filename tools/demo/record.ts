// The recording in the quickstart: `kubectl etcdc status`, while a client writes, a volume is lost, and the cluster
// grows.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { styleText } from 'node:util';
import type { EtcdCluster } from '../../src/crd/schema/etcdcluster.ts';
import type { Paint } from '../../src/plugin/paint.ts';
import { statusScreen as status } from '../../src/plugin/status-screen.ts';
import { applyCluster, getCluster } from '../../test/support/e2e/etcdcluster.ts';
import { memberPods } from '../../test/support/e2e/members.ts';
import type { ScenarioRun } from '../../test/support/e2e/scenario.ts';
import { createClusterWithWriter } from '../../test/support/e2e/under-writer.ts';
import { loseClaim } from '../../test/support/e2e/volumes.ts';
import type { Writer } from '../../test/support/e2e/writer.ts';
import { checkout } from '../build/catalog.mjs';
import { renderAnimatedSvg, type Frame } from '../site/terminal.ts';
import type { Screen } from './screen.ts';
import { formatWrites } from './writes.ts';

/** The name of the EtcdCluster in the quickstart's recording. */
const clusterName = 'shop';
/** The path of the quickstart's animated terminal recording. */
const recordingFile = 'docs/recording.svg';

/**
 * Records the quickstart's animated SVG: `kubectl etcdc status` while a client writes, a volume is lost, and the
 * cluster grows.
 */
export async function record(run: ScenarioRun, screen: Screen): Promise<void> {
  screen.chapter(`The recording for ${recordingFile}`);
  const { writer } = await createClusterWithWriter(run, clusterName, { size: 3 }, { rate: 200 });
  const texts: string[] = [];
  /** Looks each second, until the cluster is healthy as it should be. */
  const show = async (title: string, isDone: (status: EtcdCluster['status']) => boolean): Promise<void> => {
    let found: EtcdCluster;
    do {
      found = await getCluster(run, clusterName);
      texts.push(await frameText(title, found, writer));
      await sleep(1000);
    } while (found.status?.phase !== 'Healthy' || !isDone(found.status));
  };
  await show('Three members, and a client that writes', () => texts.length > 3);

  const { leader } = (await getCluster(run, clusterName)).status ?? {};
  const [follower] = (await memberPods(run, clusterName)).filter(({ metadata }) => metadata.name !== leader);
  if (follower === undefined) throw new Error('all members lead');
  const { name } = follower.metadata;
  await loseClaim(run, follower);
  await show(`The volume of ${name} is lost`, (now) => now?.members?.every((member) => member.name !== name) === true);

  await applyCluster(run, clusterName, { size: 5 });
  await show('From three members to five', (now) => now?.membersReady === '5/5');

  const { acknowledged } = await writer.verify(5);
  const verdict = `Each of ${acknowledged.toLocaleString('en')} acknowledged writes is on each member.`;
  texts.push(`${texts.at(-1) ?? ''}\n${paint('green', verdict)}`);
  await writeFile(join(checkout, recordingFile), renderAnimatedSvg(framesOf(texts)));
  screen.done(`${recordingFile} has ${String(texts.length)} pictures.`);
}

/** Colours a text with ANSI codes, also when the output is not a terminal. */
const paint: Paint = (colour, text) => styleText(colour, text, { validateStream: false });

/**
 * The text of one frame of the quickstart's recording: a title, the output of `kubectl etcdc status`, and the writer's
 * progress.
 */
async function frameText(title: string, found: EtcdCluster, writer: Writer): Promise<string> {
  const written = formatWrites(await writer.attempts());
  // The recording does not read the Lease, so it leaves out the line on the last observation.
  const screen = status(found, { now: Date.now(), paint }).replace(/^ +last observation unknown.*\n/m, '');
  return `${paint('bold', `# ${title}`)}
$ kubectl etcdc status ${clusterName}
${screen}
${paint('bold', 'CLIENT')}  ${written}`;
}

/**
 * Gives each frame of the recording its duration, 30 seconds in all. The last one stays longer, so that people can read
 * it.
 */
function framesOf(texts: readonly string[]): readonly Frame[] {
  const all = 30;
  const last = 5;
  const seconds = (all - last) / (texts.length - 1);
  return texts.map((text, index) => ({ text, seconds: index === texts.length - 1 ? last : seconds }));
}
