// The command `clients`: why an application cannot connect, and when it will lose its access.
import { readEvidence } from '../clients/read.ts';
import { clientsReportOf } from '../clients/report.ts';
import { clientsScreen } from '../clients/screen.ts';
import type { Command } from '../command.ts';
import { show } from '../output.ts';
import { readClusters } from '../read-clusters.ts';
import { paint } from '../terminal.ts';

const defaultSince = '1h';

export const clientsCommand: Command = {
  kind: 'reads',
  group: 'Access',
  usage: 'NAME',
  does: 'Shows which applications were refused and why, and which must restart',
  examples: [
    { does: 'Find out why an application cannot connect', line: 'clients shop' },
    { does: 'After a repair: see whether anybody is still refused', line: 'clients shop --since=2m' },
  ],
  argCount: [1, 1],
  options: { since: { type: 'string', does: `how far back to read the logs, such as 10m. Default: ${defaultSince}` } },
  async run(call) {
    for (const context of await readClusters(call)) {
      const evidence = await readEvidence(call.kubectl, context.cluster, String(call.options['since'] ?? defaultSince));
      const report = clientsReportOf(context, evidence);
      show(call, report, () => clientsScreen(report, { now: Date.now(), paint, width: process.stdout.columns }));
    }
  },
};
