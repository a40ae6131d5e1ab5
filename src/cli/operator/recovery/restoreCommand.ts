import type { OperationStep } from '../../../contract/operate/operationRoutes.ts';
import type { ListedBackup } from '../../../contract/operate/restore.ts';
import { ownerVmidOf, withFormerBackups } from '../../../contract/operate/restore.ts';
import { accepting } from '../../../contract/operate/risks.ts';
import { formatGuestLabel } from '../../../ui/changes/planText.ts';
import { addsToSummary } from '../../../ui/preview/toPreview.ts';
import { restoreViewMessages } from '../../../ui/restore/restoreViewMessages.ts';
import { withAcceptRisk } from '../../acceptRisk.ts';
import { CommandError, printNotes } from '../../commandLine.ts';
import { showsPreviews } from '../../confirm.ts';
import { exitCodes } from '../../exitCodes.ts';
import type { ServerConnection } from '../../serverConnection.ts';
import { confirmOnCluster } from '../common/confirmOnCluster.ts';
import { executeRun } from '../common/executeRun.ts';
import { defineCommand, parseId, withCluster, withYes } from '../common/operatorCommand.ts';
import { printResult } from '../common/output.ts';
import { resolveGuest } from '../common/targets.ts';
import { recoveryCliMessages as messages } from './recoveryCliMessages.ts';

interface Options {
  readonly backup?: string;
  readonly vmid?: number;
  readonly node?: string;
  readonly storage?: string;
  readonly disconnectNetwork?: true;
  readonly skipBindMounts?: true;
  readonly start?: true;
}

/** Restores a backup to a free VMID. It never overwrites a guest. */
export const restoreCommand = defineCommand<Options>(
  (command) =>
    withAcceptRisk(withYes(withCluster(command)))
      .argument('<GUEST>', messages.guestArgument())
      .option('--backup <VOLUME>', messages.backupOption())
      .option('--vmid <VMID>', messages.vmidOption(), parseId)
      .option('--node <NAME>', messages.newNodeOption())
      .option('--storage <NAME>', messages.storageOption())
      .option('--disconnect-network', messages.disconnectOption())
      .option('--skip-bind-mounts', messages.skipBindMountsOption())
      .option('--start', messages.startOption())
      .option('--dry-run', messages.dryRunOption()),
  async (server, [name = ''], options) => {
    const original =
      options.cluster !== undefined && /^\d+$/.test(name)
        ? { cluster: options.cluster, vmid: parseId(name) }
        : await resolveGuest(server, name, options.cluster);
    const { cluster } = original;
    const {
      volume: backup,
      kind,
      node: backupNode,
    } = await chooseBackup(server, original, options, /^\d+$/.test(name));
    const settings = {
      backup,
      disconnect_network: options.disconnectNetwork,
      skip_bind_mounts: options.skipBindMounts,
    };
    const preview = await server.restorePreview({
      ...settings,
      cluster,
      vmid: options.vmid,
      node: options.node ?? backupNode ?? undefined,
      storage: options.storage,
    });
    const { vmid, node, storage, findings } = preview;
    const guest = formatGuestLabel({ ...preview, kind });
    const lines = [
      messages.willRestore({ backup, guest, node }),
      ...(storage === null ? [] : [messages.onStorage({ storage })]),
      ...findings.map(({ message }) => message),
    ];
    const isBlocked = findings.some(({ verdict }) => verdict !== 'permitted' && verdict !== 'warning');
    if (isBlocked || options.dryRun === true) {
      printResult(options, { ...preview, backup }, () => lines);
      return isBlocked ? exitCodes.blocked : exitCodes.ok;
    }
    const ranked = showsPreviews() ? preview.ranked_findings : undefined;
    printNotes(...(ranked === undefined ? lines : lines.slice(0, lines.length - findings.length)));
    const effect = options.start ? restoreViewMessages.willStart() : restoreViewMessages.staysStopped();
    await confirmOnCluster(
      server,
      cluster,
      restoreViewMessages.restoreAs({ guest }),
      [effect],
      options,
      ranked?.filter(addsToSummary),
    );
    const steps: OperationStep[] = [
      { operation: 'restore', vmid, node, options: { ...settings, storage: storage ?? undefined } },
      ...(options.start ? [{ operation: 'start', guest_from: 0, name: preview.name } as const] : []),
    ];
    return executeRun(server, options, (runUuid) =>
      server.operate(cluster, { runUuid, steps: steps.map((step) => accepting(step, options.acceptRisk)) }),
    );
  },
);

/** Prefers the guest's own backups. A VMID, unlike a name, can also mean a guest that had it before. */
async function chooseBackup(
  server: ServerConnection,
  { cluster, vmid }: { readonly cluster: string; readonly vmid: number },
  { backup }: Options,
  isVmid: boolean,
): Promise<ListedBackup> {
  const list = await server.backups(cluster, { vmid });
  printNotes(...list.problems.map(({ message }) => message));
  const all = withFormerBackups(list);
  const own = all.filter((each) => ownerVmidOf(each) === vmid);
  const backups = backup !== undefined || (isVmid && own.length === 0) ? all : own;
  const [newest] = backups;
  const chosen = backups.find(({ volume, verdict = 'usable' }) =>
    backup === undefined ? verdict === 'usable' : volume === backup,
  );
  if (chosen === undefined)
    throw new CommandError(
      backup === undefined ? messages.noBackup({ vmid, cluster }) : messages.backupUnlisted({ backup, vmid }),
    );
  if (backup === undefined && newest !== undefined && newest !== chosen)
    printNotes(messages.newerSkipped({ backup: newest.volume }));
  return chosen;
}
