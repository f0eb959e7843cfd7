// Turns off what comes back with the data of a snapshot and would stop the new cluster: alarms, a downgrade, and authentication if the spec
// asks for that. This changes the file before any member runs on it. So no client sees an alarm, and members can join at once.
import { open, type FileHandle } from 'node:fs/promises';
import { empty, entriesOf, pageInside, readBucket } from '../formats/bbolt.ts';
import { listsOfBuckets, newestMeta, readPage, type Page } from '../formats/database-file.ts';

/** Clears alarms and a downgrade, and with `auth` turns authentication off, in the database at `path`, which no process must use. */
export const turnOff = (path: string, { auth }: { readonly auth: boolean }): Promise<void> =>
  editBuckets(path, auth ? { ...always, ...onDemand } : always);

export async function editBuckets(path: string, edits: Edits): Promise<void> {
  await using file = await open(path, 'r+');
  const meta = await newestMeta(file);
  for (const list of await listsOfBuckets(file, meta)) {
    for (const [name, value] of entriesOf(list.bytes)) {
      const edit = edits[name.toString()];
      if (edit === undefined) continue;
      const { root } = readBucket(value);
      const own = root === 0 ? undefined : await readPage(file, meta, root);
      edit(own?.bytes ?? pageInside(value));
      await write(file, own ?? list);
    }
  }
  await file.sync();
}

/** Edits by bucket name. Each changes the page of its bucket in place, and moves nothing. */
type Edits = Readonly<Partial<Record<string, (page: Buffer) => unknown>>>;

const always: Edits = {
  alarm: empty,
  // An empty JSON object. Spaces fill the rest.
  cluster: (page) => valueOf(page, 'downgrade')?.fill(' ').write('{}'),
};

const onDemand: Edits = { auth: (page) => valueOf(page, 'authEnabled')?.fill(0) };

export const valueOf = (page: Buffer, name: string): Buffer | undefined =>
  entriesOf(page).find(([key]) => key.toString() === name)?.[1];

const write = (file: FileHandle, { at, bytes }: Page): Promise<unknown> => file.write(bytes, 0, bytes.length, at);
