// The arguments of each minor, with every typed option and every renamed one, start a real etcd; so a wrong name can't
// go unseen.
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { probesFor, type EtcdOptions } from '../../../src/etcd/arguments.ts';
import { allowedHostFromArgs } from '../../../src/etcd/endpoint.ts';
import { argumentLifecycles, translateExtraArguments } from '../../../src/etcd/extra-arguments.ts';
import { isVersionAtLeast } from '../../../src/etcd/versions.ts';
import type { TestEnv, MemberSite } from '../../support/environments/etcd.ts';

const everything: EtcdOptions = {
  quotaBytes: 64 * 1024 * 1024,
  autoCompaction: { mode: 'Revision', revisions: 1000 },
  snapshotCount: 5000,
  heartbeatInterval: 120,
  electionTimeout: 1300,
  maxRequestSize: 2 * 1024 * 1024,
  metrics: 'Extensive',
  logLevel: 'debug',
  checkAtBoot: true,
  checkInterval: '1h',
  reclaimAtStart: 100 * 1024 * 1024,
};

/** A value that each of them takes. */
const values: Readonly<Record<string, string>> = {
  'backend-bbolt-freelist-type': 'array',
  'compaction-sleep-interval': '10ms',
  'distributed-tracing-address': 'localhost:4317',
  'distributed-tracing-instance-id': 'x',
  'distributed-tracing-service-name': 'etcd',
  'log-format': 'json',
  'log-output': 'default',
  'log-package-levels': 'etcdserver=INFO',
  'log-rotation-config-json': '{"maxsize":100}',
  'raft-read-timeout': '5s',
  'raft-write-timeout': '5s',
  'warning-apply-duration': '1s',
  'warning-unary-request-duration': '1s',
  'watch-progress-notify-interval': '10m',
};

const booleans = /^(debug|memory-mlock|enable-|socket-|stop-grpc|txn-mode)/;

export function argumentsContract(name: string, prepare: () => Promise<TestEnv>): void {
  describe(`the arguments, ${name}`, () => {
    let env: TestEnv;

    beforeEach(async () => {
      env = await prepare();
    });

    afterEach(() => env.close());

    test('start a member, with every option and whatever was renamed, and its process can be checked', async () => {
      const extraArgs = extraOf(env.version);
      expect(Object.keys(extraArgs).length).toBeGreaterThan(3);
      const place = await started(env, { ...everything, extraArgs });
      await expectAlive(env, place);
      // etcd starts with a variable that it does not know, and says so.
      expect(env.logTail(place)).not.toMatch(/unrecognized environment variable/i);
      expect(env.logTail(place)).toContain('"corrupt-check-time-interval":"1h0m0s"');
      expect(env.logTail(place).length).toBeGreaterThan(0);
    });

    test.each(['localhost', 'http://etcd,::1', 'etcd.example:2379', ''])(
      'with host-whitelist "%s" and other limits for clients, probes succeed and the cluster version is known',
      async (list) => {
        const limits = { cors: 'https://etcd.example:443', 'enable-grpc-gateway': 'false', 'max-txn-ops': '1' };
        const place = await started(env, { extraArgs: { ...limits, 'host-whitelist': list } });
        await expectAlive(env, place);
        const allowedHost = allowedHostFromArgs([`--host-whitelist=${list}`]) ?? 'none';
        const version = async () => (await env.etcd.metrics({ ...place, allowedHost })).clusterVersion;
        for (let tries = 0; tries < 100 && (await version()) === undefined; tries += 1) await env.tick();
        expect(await version()).toBe(env.version.slice(0, 3));
      },
    );

    test('leave the metrics that show a degraded member, which follow the raft log', async () => {
      const place = await started(env, {});
      const read = async () => (await env.etcd.metrics(place, 'withoutVersion')).raft;
      const before = await read();
      await env.etcd.writeEntries(place, 5);
      await env.tick();
      const after = await read();
      for (const counter of ['fsyncs', 'fsyncSeconds', 'committed', 'applied'] as const)
        expect(after?.[counter]).toBeGreaterThan(before?.[counter] ?? Infinity);
      expect([after?.hasLeader, after?.isBusy, after?.isSendingSnapshot]).toEqual([true, undefined, undefined]);
    });

    test('turn the same features on, whether the version has them as arguments or as gates', async () => {
      if (!isVersionAtLeast(env.version, '3.6.0')) return;
      const gated = Object.entries(argumentLifecycles).flatMap(([name, { gate }]) => (gate ? [{ name, gate }] : []));
      expect(gated).toHaveLength(4);
      // Each differs from its default.
      const isOn = (gate: string) => !gate.startsWith('Txn');
      const extraArgs = Object.fromEntries(gated.map(({ name, gate }) => [name, String(isOn(gate))]));
      const { host } = await started(env, { extraArgs });
      const page = await (await fetch(`http://${host}:2381/metrics`)).text();
      for (const gate of ['InitialCorruptCheck', ...gated.map((each) => each.gate)])
        expect(page).toMatch(new RegExp(`feature_enabled\\{name="${gate}".*\\} ${String(Number(isOn(gate)))}$`, 'm'));
    });

    test('are refused aloud when one is unknown, so a wrong name cannot go unseen', async () => {
      const place = env.place('a');
      const options = { extraArgs: { 'no-such-argument': 'x' } };
      env.start(place, { state: 'new', members: [place], token: 't' }, options);
      while (env.exitMessage(place) === undefined) await env.tick();
      expect(env.exitMessage(place)).toContain('no-such-argument');
    });
  });
}

/** A cluster of one member that answers. */
export async function started(
  env: TestEnv,
  options: Partial<EtcdOptions>,
  place = env.place('a'),
): Promise<MemberSite> {
  env.start(place, { state: 'new', members: [place], token: 't' }, options);
  for (;;) {
    const words = env.exitMessage(place);
    if (words !== undefined) throw new Error(words);
    const answers = await env.etcd.members(place).then(
      () => true,
      () => false,
    );
    if (answers) return place;
    await env.tick();
  }
}

/** Early patches of 3.4 have no /livez: their probes only connect to the port. */
async function expectAlive({ version }: TestEnv, { host }: MemberSite): Promise<void> {
  const { liveness } = probesFor(version);
  const answer = await fetch(`http://${host}:${liveness.port}${liveness.type === 'HTTP' ? liveness.path : '/metrics'}`);
  expect(answer.status).toBe(200);
}

/** All that the version has of the arguments that are not the same everywhere, under whichever name. */
function extraOf(version: string): Record<string, string> {
  const all = Object.keys(argumentLifecycles).map((name) => [
    name,
    values[name] ?? (booleans.test(name) ? 'false' : '1000'),
  ]);
  return Object.fromEntries(
    all.filter(
      ([name = '', value = '']) => translateExtraArguments(version, { [name]: value }).unsupported.length === 0,
    ),
  );
}
