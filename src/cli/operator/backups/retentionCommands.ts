import { formatUtc } from '../../../base/formatTime.ts';
import type { RetentionPreview } from '../../../contract/intent/jobChange.ts';
import { validateRetention } from '../../../contract/operate/retention.ts';
import { previewJobChange, retentionStep } from '../../../ui/operations/jobChanges.ts';
import { withAcceptRisk } from '../../acceptRisk.ts';
import { UsageError } from '../../commandLine.ts';
import { exitCodes } from '../../exitCodes.ts';
import { defineCommand, withRunOptions, withSelfApprove } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { printResult } from '../common/output.ts';
import { runSteps } from '../common/runSteps.ts';
import { tableLines } from '../common/table.ts';
import { clusterOfNodes } from '../common/targets.ts';
import { resolveGuests } from '../operations/guestCommands.ts';
import { confirmRetention, describePreview, requestJobChange } from '../operations/jobRequests.ts';

interface Options {
  readonly enable?: true;
  readonly add?: string[];
  readonly reason?: string;
}

/** The command that previews and changes the retention of a backup job. */
export const setRetentionCommand = defineCommand<Options>(
  (command) =>
    withSelfApprove(withRunOptions(withAcceptRisk(command)))
      .argument('<JOB>')
      .argument('[RETENTION]', messages.retentionArgument())
      .option('--enable', messages.enableJobOption())
      .option('--add <GUEST...>', messages.addGuestsOption())
      .option('--reason <TEXT>', messages.requestReasonOption())
      .option('--as-root', messages.asRootOption()),
  async (server, [job = '', retention], options) => {
    const problem = retention === undefined ? null : validateRetention(retention);
    if (problem !== null) throw new UsageError(problem);
    const added = options.add && (await resolveGuests(server, options.add, options.cluster));
    const cluster = added?.cluster ?? (await clusterOfNodes(server, [], options.cluster));
    const change = { job, retention, enable: options.enable, vmids: added?.guests.map(({ vmid }) => vmid) };
    const preview = await previewJobChange(server, cluster, change);
    if (options.dryRun) {
      printResult(options, preview, () => [...backupTable(preview), ...describePreview(preview)]);
      return preview.blocker === null ? exitCodes.ok : exitCodes.blocked;
    }
    if (preview.needs_approval || change.enable || change.vmids)
      return requestJobChange(server, cluster, change, preview, options);
    return runSteps(
      server,
      {
        cluster,
        steps: [retentionStep(preview)],
        notes: preview.notes,
        hasPreview: preview.ranked_findings !== undefined,
        async confirm() {
          await confirmRetention(messages.confirmRetention({ job }), preview, options);
          return null;
        },
      },
      options,
    );
  },
);

function backupTable({ guests }: RetentionPreview): string[] {
  const rows = guests.flatMap(({ backups }) =>
    backups.map(({ volume, removed_by_run: run, removed_at: at }) => [
      volume,
      run,
      at === null ? null : formatUtc(at * 1000),
    ]),
  );
  return rows.length === 0 ? [] : [...tableLines(messages.prunedBackupColumns(), rows, null), ''];
}
