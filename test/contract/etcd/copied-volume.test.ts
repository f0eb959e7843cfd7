/**
 * Which restored volumes the agent accepts as the source of a recovery, with the files of each real etcd.
 *
 * @level full
 * @builds etcd-3.4, etcd-3.5, etcd-3.6, etcd-3.7
 */
import { truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { readLastLogEntry } from '../../../src/agent/restore/clone-member.ts';
import { realEtcd, type RealTestEnv } from '../../support/environments/etcd.ts';

let env: RealTestEnv;
afterEach(() => env.close());

const read = (name: string) => readLastLogEntry({ kind: 'ReadLog', from: join(env.folder, name), isCopy: true });
const damaged = (cause: string) => ({ reason: 'DataDamaged', message: expect.stringContaining(cause) });

async function until(works: () => Promise<unknown>): Promise<void> {
  while (
    !(await works().then(
      () => true,
      () => false,
    ))
  )
    await env.tick();
}

test.each(['3.4', '3.5', '3.6', '3.7'] as const)('only the whole copy of a voter of etcd %s counts', async (minor) => {
  env = await realEtcd(minor);
  const [voter, learner] = [env.place('voter'), env.place('learner')];
  env.start(voter, { state: 'new', members: [voter], token: 't' });
  await until(() => env.write(voter, 'key'));
  await env.etcd.addLearner(voter, learner.peerURL);
  const ticket = { state: 'existing', members: [voter, learner], token: 't' } as const;
  env.start(learner, ticket);
  await until(() => env.etcd.status(learner));
  await env.quit(learner);
  await expect(read('learner')).rejects.toMatchObject(damaged('a learner'));
  await expect(read('empty')).rejects.toMatchObject(damaged('no such file'));

  env.start(learner, ticket);
  const id = (await env.etcd.members(voter)).find(({ isLearner }) => isLearner)?.id ?? 0n;
  await until(() => env.etcd.promote(voter, id));
  await until(() => env.write(learner, 'key'));
  await env.quit(learner);
  await env.stop(voter);
  for (const name of ['voter', 'learner'])
    expect(await read(name)).toMatchObject({ lastEntry: { index: expect.any(Number) } });
  await truncate(join(env.folder, 'voter/member/snap/db'), 3 * 4096);
  await expect(read('voter')).rejects.toMatchObject({ reason: 'DataDamaged' });
});
