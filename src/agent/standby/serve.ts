// The task Feed: the port of the feeder, and its log. Runs until the Pod must end.
import { once } from 'node:events';
import { createReadStream, readFileSync } from 'node:fs';
import { mkdir, readdir, rm, stat } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { wordsOf } from '../failure.ts';
import type { Answer } from '../protocol/task.ts';
import { Endpoints } from './endpoints.ts';
import { feederFolders, feederKeyFile, feederPort, type FeederState, type FeedTask } from '../protocol/feed-task.ts';
import { Feed } from './feed.ts';
import { baseHeader } from './fetch-base.ts';
import { securedServer } from '../protocol/secured.ts';
import { SourceUsers } from './source-users.ts';
import { usualLimits } from './spool.ts';
import { Bell } from './waiting.ts';

/** A line of the log, after each change that a person would look for. */
export interface FeederLine {
  readonly feeder: FeederState;
}

export interface Serving {
  /** Has the mounted folders. */
  readonly root: string;
  readonly say: (line: FeederLine) => unknown;
  readonly stopping: AbortSignal;
}

export async function serveCopy(task: FeedTask, { root, say, stopping }: Serving): Promise<Answer> {
  const folder = join(root, feederFolders.work);
  await mkdir(folder, { recursive: true });
  // What an earlier run has left.
  for (const name of await readdir(folder)) if (/^(?:snapshot|spool)-/.test(name)) await rm(join(folder, name));
  const [source, bell] = [new Endpoints(task.source, root), new Bell()];
  const users = new SourceUsers(source, folder);
  using feed = new Feed({ task, root, folder, source, users, bell, limits: usualLimits }, stopping);
  const server = securedServer(
    () => keyIn(root),
    (question, answer) => {
      answerTo(feed, question, answer).catch((error: unknown) =>
        answer.headersSent ? answer.destroy() : answer.writeHead(400).end(wordsOf(error)),
      );
    },
  );
  await once(server.listen(feederPort, task.host), 'listening');
  let said = '';
  const log = setInterval(() => {
    const { state } = feed;
    if (said !== gistOf(state)) say({ feeder: state });
    said = gistOf(state);
  }, 250);
  if (!stopping.aborted) await once(stopping, 'abort');
  clearInterval(log);
  server.close().closeAllConnections();
  return { ok: true };
}

/** Reads the key anew each time: the operator makes a deleted Secret again, with another key. */
function keyIn(root: string): string {
  try {
    return readFileSync(join(root, feederFolders.key, feederKeyFile), 'utf8');
  } catch {
    // An empty key admits nobody, and the operator reports a feeder that does not answer.
    return '';
  }
}

/** The fields of the state whose change causes a log line, as a string to compare. */
const gistOf = ({ base, copy, halt, trouble, switch: running }: FeederState): string =>
  JSON.stringify([base && 'id' in base, copy?.base, copy?.compared, copy?.hasUsers, halt, trouble, running]);

async function answerTo(feed: Feed, question: IncomingMessage, answer: ServerResponse): Promise<unknown> {
  const asked = `${question.method} ${question.url}`;
  if (asked === 'GET /state') return answer.end(JSON.stringify(feed.state));
  if (asked === 'POST /order') return answer.end(JSON.stringify(await feed.obey(JSON.parse(await text(question)))));
  const { taken } = feed;
  if (taken === undefined || asked !== `GET /base/${taken.base.id}`) return answer.writeHead(404).end('not found');
  const { path } = taken.file;
  answer.writeHead(200, { [baseHeader]: JSON.stringify(taken.header), 'content-length': (await stat(path)).size });
  return pipeline(createReadStream(path, { highWaterMark: 2 ** 18 }), answer);
}
