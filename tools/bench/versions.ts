// Members go from version to version while something writes.
import { versions } from '../build/catalog.mjs';
import { sum, type Measured, type Note } from './figures.ts';
import { probed } from './probing.ts';
import { measure } from './steps.ts';
import { atRest, written, type ComparedTrial } from './trial.ts';

const { '3.4': v34, '3.5': v35, '3.6': v36, '3.7': v37 } = versions.etcd;

export async function changeVersions(trial: ComparedTrial, note: Note): Promise<void> {
  const { local, namespace, by } = trial;
  // By hand a member writes a raft snapshot after 1,000 entries: etcd 3.7 cannot read an older log.
  const act = { kind: 'resize', size: 3, version: v34, args: ['--snapshot-count=1000'] } as const;
  await probed(local, { namespace, by, act });
  await atRest(trial);
  await (by === 'operator' ? byOperator : byHand)(await written(trial), note);
}

async function byOperator(trial: ComparedTrial, note: Note): Promise<void> {
  const to = (version: string) => ({ kind: 'version', version }) as const;
  note(await measure(trial, { title: '3.4 to 3.5', act: to(v35) }));
  note(await measure(trial, { title: '3.5 to 3.7, through 3.6', target: '25 s', act: to(v37) }));
  note(await measure(trial, { title: '3.7 to 3.6, a downgrade', act: to(v36) }));
  note(await measure(trial, { title: '3.6 to 3.7', target: '10 s', act: to(v37) }));
}

async function byHand(trial: ComparedTrial, note: Note): Promise<void> {
  const hop = async (title: string, version: string): Promise<Measured> => {
    // After these writes, every member has a raft snapshot from its own version.
    await trial.writer?.writes(3_000);
    return measure(trial, { title, act: { kind: 'version', version } });
  };
  note(await hop('3.4 to 3.5', v35));
  const [to36, to37] = [await hop('3.5 to 3.6', v36), await hop('3.6 to 3.7', v37)];
  note({ ...sum([to36, to37]), title: '3.5 to 3.7, through 3.6' });
  note(to37);
}
