// The screen of `kubectl etcdc status`, for some situations of test/support/describe. `npm run check -- --write` writes
// test/fixtures/status, the example in docs/plugin.md and the picture docs/status.svg again: read the texts aloud.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { styleText } from 'node:util';
import { describe, expect, test } from '@jest/globals';
import { annotations } from '../../../src/crd/labels.ts';
import type { Paint } from '../../../src/plugin/paint.ts';
import { statusScreen } from '../../../src/plugin/status-screen.ts';
import { overviewScreen } from '../../../src/plugin/status/overview.ts';
import { rfc3339 } from '../../../src/values/time.ts';
import { renderSvg } from '../../../tools/site/terminal.ts';
import { workingOperator as working } from '../../support/builders/heartbeats.ts';
import { sceneOf } from '../../support/describe/play.ts';
import type { Scene } from '../../support/describe/scene.ts';
import { expectExample, withRecommendedPatch } from '../../support/documents/examples.ts';
import { expectGolden } from '../../support/golden-files.ts';

const folder = join(import.meta.dirname, '../../fixtures/status');

const titles = [
  'nothing happens',
  'three become five, a learner joins',
  'a changed spec has reached the first of three',
  'a changed spec waits for a maintenance window',
  'members do not start with a changed spec',
  'a cluster is hibernated',
  'paused, and a member is down',
  'a follower is killed for its memory limit',
  'two of three are down',
  'the node of a follower is down',
  'the operator cannot reach any member',
  'a new cluster finds no node',
  'volumes cannot grow',
  'NOSPACE',
];

const fileOf = (title: string): string => `${title.toLowerCase().replace(/[^a-z]+/g, '-')}.txt`;

const textOf = async ({ env }: Scene, paint?: Paint): Promise<string> =>
  statusScreen(await env.cluster(), { now: env.now, operator: working(env.now), ...(paint && { paint }) });

const colours: Paint = (colour, text) => styleText(colour, text, { validateStream: false });

describe('the screen', () => {
  test.each(titles)('%s', async (title) => {
    const text = await textOf(await sceneOf(title));
    const path = join(folder, fileOf(title));
    expectGolden(path, text);
    const long = text.split('\n').filter((line) => line.length > 100 && !line.includes('`'));
    expect(long).toEqual([]);
  });

  test('old words are marked as old, and an edit that the operator has not seen as well', async () => {
    const { env } = await sceneOf('nothing happens');
    const cluster = await env.cluster();
    const { now } = env;
    const old = { now, operator: working(now - 600_000) };
    expect(statusScreen(cluster, old)).toContain('shop  UNKNOWN: no operator has worked here for 10m.\n');
    expect(statusScreen(cluster, old)).toContain('OLD   All that follows is from before.');
    expect(statusScreen(cluster, old)).not.toContain('Nothing to do.');
    expect(overviewScreen([{ cluster, ...old }])).toMatch(/shop +UNKNOWN .*\n +No operator has worked here for 10m\./);
    expect(statusScreen(cluster, { now, operator: working(now - 40_000) })).not.toContain('OLD');
    expect(statusScreen(cluster, { now })).not.toContain('OLD');
    const edited = { ...cluster, metadata: { ...cluster.metadata, generation: 9 } };
    expect(statusScreen(edited, { now })).toContain(
      'NEXT  The operator has not looked at the last change of the spec yet.',
    );
  });

  test.each([
    [{ nodeFailuresTolerated: 1, zoneFailuresTolerated: 1 }, 'member\n  tolerates 1 node failure, 1 zone failure\n'],
    [{ nodeFailuresTolerated: 2, zoneFailuresTolerated: 0 }, 'member\n  tolerates 2 node failures, 0 zone failures\n'],
    [{ nodeFailuresTolerated: 0 }, 'member, but not a node\n  tolerates 0 node failures, zones unknown\n'],
  ])('the first lines say what can fail: %j', async (tolerated, lines) => {
    const { env } = await sceneOf('nothing happens');
    const { status, ...cluster } = await env.cluster();
    const members = (status?.members ?? []).map((member) => ({ ...member, zone: 'eu-1a' }));
    const shown = { ...cluster, status: { observedGeneration: 1, ...status, ...tolerated, members } };
    const text = statusScreen(shown, { now: env.now });
    expect(text).toContain(lines);
    expect(text).toMatch(/node-1 +eu-1a/);
  });

  test.each([
    [1_200_000, 'NEXT  The operator tries to move a member in 20m.'],
    [-1_000, 'when the cluster is settled'],
  ])('a rebalancing attempt that is due in %i ms is next, with the last failure', async (ms, line) => {
    const { env } = await sceneOf('nothing happens');
    const { status, ...cluster } = await env.cluster();
    const also = [{ reason: 'QuorumDependsOnNode', message: '' }];
    const plan = { kind: 'Settled' as const, reason: 'Settled', message: '', sinceTime: rfc3339(env.now), also };
    const rebalance = { nextAttemptTime: rfc3339(env.now + ms), failedAttempts: 2, lastFailure: 'no node fits' };
    const shown = { ...cluster, status: { observedGeneration: 1, ...status, plan, rebalance } };
    const text = statusScreen(shown, { now: env.now });
    expect(text).toContain(line);
    expect(text).toContain('Attempt 2 has failed, because no node fits.');
  });

  test('backups that fail are something to do', async () => {
    const { env } = await sceneOf('nothing happens');
    const { status, ...cluster } = await env.cluster();
    const conditions = (status?.conditions ?? []).map((each) =>
      each.type === 'Ready' ? { ...each, type: 'BackedUp', status: 'False' as const, message: 'No PVC.' } : each,
    );
    expect(
      statusScreen(
        { ...cluster, status: { observedGeneration: 1, ...status, conditions } },
        { now: env.now + 600_000 },
      ),
    ).toContain('ALSO  No PVC.\nYOU   If the backups stay behind, fix what ALSO names.\n');
  });

  test('a pause by the plugin ends with the plugin', async () => {
    const { env } = await sceneOf('paused, and a member is down');
    const { metadata, ...cluster } = await env.cluster();
    const paused = { ...cluster, metadata: { ...metadata, annotations: { [annotations.paused]: 'true' } } };
    expect(statusScreen(paused, { now: 0 })).toMatch(/^YOU .*`kubectl etcdc resume shop -n prod`/m);
  });

  test('fits into a narrow terminal', async () => {
    const scene = await sceneOf('paused, and a member is down');
    const cluster = await scene.env.cluster();
    const { now } = scene.env;
    const text = statusScreen(cluster, { now, width: 70 });
    // Like a command, the line with the address and the Secret is never wrapped.
    expect(text.split('\n').filter((line) => line.length > 70 && !line.includes('`'))).toEqual([
      expect.stringMatching(/^ +clients: \S+, Secret \S+$/),
    ]);
    expect(statusScreen(cluster, { now, operator: working(now), width: 0 })).toBe(await textOf(scene));
  });

  test('several clusters have one line each, and each action after its problem', async () => {
    const clusters = await Promise.all(
      ['nothing happens', 'volumes cannot grow', 'two of three are down'].map(async (title) => {
        const { env } = await sceneOf(title);
        return { cluster: await env.cluster(), now: env.now, operator: working(env.now) };
      }),
    );
    expect(overviewScreen(clusters)).toMatchSnapshot();
  });

  test('docs/plugin.md has the overview', async () => {
    const clusters = await Promise.all(
      Object.entries({ blog: 'nothing happens', shop: 'volumes cannot grow' }).map(async ([name, title]) => {
        const { env } = await sceneOf(title);
        const cluster = JSON.parse(JSON.stringify(await env.cluster()).replaceAll(/\bshop\b/g, name));
        return { cluster, now: env.now, operator: working(env.now, name) };
      }),
    );
    expectExample('docs/plugin.md', 'kubectl etcdc status -A', overviewScreen(clusters));
  });

  test('is the one in docs/plugin.md, and in the picture', async () => {
    const command = '$ kubectl etcdc status shop\n';
    const scene = await sceneOf('the node of a follower is down');
    const shown = command + withRecommendedPatch(await textOf(scene));
    const [before, example] = readFileSync('docs/plugin.md', 'utf8').split(command);
    expectGolden('docs/plugin.md', `${before ?? ''}${example?.replace(/^[^]*?(?=^```)/m, () => shown) ?? shown}`);
    const drawn = renderSvg(command + withRecommendedPatch(await textOf(scene, colours)));
    expectGolden('docs/status.svg', drawn);
  });

  test('each file has its situation', () => {
    expect(readdirSync(folder).sort()).toEqual(titles.map(fileOf).sort());
  });
});
