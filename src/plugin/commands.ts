// All commands, in the order of the help.
import type { Command } from './command.ts';
import { givesWork } from './gives-work.ts';
import { ctl } from './commands/ctl.ts';
import { explainCommand } from './commands/explain.ts';
import { hibernate, wake } from './commands/hibernate.ts';
import { logs } from './commands/logs.ts';
import { pause, resume } from './commands/pause.ts';
import { planCommand } from './commands/plan.ts';
import { reportCommand } from './commands/report.ts';
import { restore } from './commands/restore.ts';
import { status } from './commands/status.ts';
import { restart, snapshot } from './commands/tasks.ts';

export const commands: Readonly<Partial<Record<string, Command>>> = {
  status,
  ctl,
  logs,
  explain: explainCommand,
  plan: planCommand,
  restart: givesWork(restart),
  pause: givesWork(pause),
  resume: givesWork(resume),
  hibernate: givesWork(hibernate),
  wake: givesWork(wake),
  snapshot: givesWork(snapshot),
  restore: givesWork(restore),
  report: reportCommand,
};
