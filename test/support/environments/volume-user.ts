// A process that uses a volume as an agent does, possibly as another user. It prints the result of each step.
import { text } from 'node:stream/consumers';
import { openStore } from '../../../src/stores/open.ts';

/** One operation of a test script on a backup volume: write, interrupted write, read, list, delete or clean. */
export type VolumeStep =
  | readonly ['write', name: string, content: string]
  | readonly ['writeAndFail' | 'writeAndDie' | 'read' | 'list' | 'delete' | 'clean', name: string];

/** The Unix user and groups as which a test process accesses a backup volume. */
export interface UnixUser {
  readonly uid: number;
  readonly gid: number;
  readonly groups?: readonly number[];
}

/**
 * The input of the test process that accesses a backup volume: the volume's path, the Unix user, and the operations to
 * run.
 */
export interface VolumeScript {
  readonly volume: string;
  readonly user?: UnixUser;
  readonly steps: readonly VolumeStep[];
}

const { volume, user, steps }: VolumeScript = JSON.parse(process.argv[2] ?? '');
/** A backup destination on a PVC. */
const destination = { type: 'VolumeClaim', volumeClaim: { claimName: 'backups' } } as const;
/** The backup store on the volume that this process was given. */
const store = await openStore(destination, { credentials: '', ca: '', volume });
// Only now, because the user can't read the modules.
if (user !== undefined) {
  process.setgroups?.([...(user.groups ?? [])]);
  process.setgid?.(user.gid);
  process.setuid?.(user.uid);
}
process.umask(0o022);

/** Yields a text as the body of an object, and then calls `then`, which can interrupt the write. */
async function* bodyOf(content: string, then?: () => void): AsyncGenerator<Uint8Array> {
  yield Buffer.from(content);
  then?.();
}

/** Throws, to interrupt a write to the store on purpose. */
function fail(): never {
  throw new Error('made to fail');
}

/** Runs one scripted operation on the volume's backup store, and resolves to its result. */
function runStep([kind, name, content = '']: VolumeStep): Promise<unknown> {
  const ways = {
    write: () => store.write(name, bodyOf(content)),
    writeAndFail: () => store.write(name, bodyOf('half', fail)),
    writeAndDie: () =>
      store.write(
        name,
        bodyOf('half', () => process.exit()),
      ),
    read: () => text(store.read(name)),
    list: async () => (await store.list(name)).map(({ name }) => name),
    delete: () => store.delete(name),
    clean: () => store.clean(name),
  };
  return ways[kind]();
}

for (const step of steps) {
  const result = await runStep(step).catch(({ code, message }: { code?: string; message: string }) => ({
    code,
    message,
  }));
  console.log(JSON.stringify(result ?? 'done'));
}
