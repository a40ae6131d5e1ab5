import { shellLine } from '../../../base/shellLine.ts';
import type { ReplicationJob } from '../../../contract/model/storage/replicationJob.ts';
import type { ActionButton } from '../../../contract/pageElements.ts';
import { commandButtons, operationButton, presetButton } from '../../text/operationButtons.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { alarmMessages } from '../alarmMessages.ts';

/** The buttons of alarms about replication jobs. */

const maxCommands = 8;

/** The subcommands of `pvesr` that `root` can run instead of an operation. */
const subcommands = {
  sync_replication: 'schedule-now',
  enable_replication: 'enable',
  disable_replication: 'disable',
  schedule_replication: null,
  repair_replication: null,
} as const;

/** Returns the buttons that apply an operation to jobs with the same target: the operation, and the command for `root`. */
export function jobButtons(
  { source, entry }: AlarmContext,
  operation: keyof typeof subcommands,
  jobs: readonly ReplicationJob[],
): ActionButton[] {
  const [first] = jobs;
  if (first === undefined) return [];
  const idOf = ({ vmid }: ReplicationJob): string => source.guestId(entry.id, vmid);
  const node = source.guest(idOf(first))?.node ?? null;
  const subcommand = subcommands[operation];
  // A job is started on the node of its guest, and edited on any node.
  const reachable = jobs.filter(
    (job) => operation !== 'sync_replication' || source.guest(idOf(job))?.node === node,
  );
  const lines = reachable.map(({ jobId }) => subcommand && shellLine`pvesr ${subcommand} ${jobId}`);
  const command = lines.includes(null) || lines.length > maxCommands ? null : lines.join(' && ');
  return [
    presetButton(operation, jobs.slice(0, 100).map(idOf), { target: first.target }),
    ...(node === null
      ? []
      : commandButtons(source.nodeId(entry.id, node), command, alarmMessages.runAsRoot())),
  ];
}

/** Returns the button that shows the log of the first of these jobs. */
export function logButtons(
  { source, entry }: AlarmContext,
  [job]: readonly ReplicationJob[],
): ActionButton[] {
  if (job === undefined) return [];
  const action = {
    kind: 'replicationLog',
    id: source.guestId(entry.id, job.vmid),
    target: job.target,
  } as const;
  return [{ label: alarmMessages.showJobLog(), action }];
}

/** Returns the jobs whose next sync will overwrite the newer data that a failover has left on a node. */
export function jobsThatOverwrite({ entry }: AlarmContext, node: string): ReplicationJob[] {
  const { jobs = [], failovers = [] } = entry.record.replication ?? {};
  const vmids = new Set(
    failovers.flatMap(({ vmid, from, newerData, endedAtMs }) =>
      from === node && newerData === 'atRisk' && endedAtMs === null ? vmid : [],
    ),
  );
  return jobs.filter(({ vmid, target }) => target === node && vmids.has(vmid));
}

/** Returns the buttons that disable {@link jobsThatOverwrite}. */
export function keepNewerDataButtons(input: AlarmContext, node: string): ActionButton[] {
  return jobButtons(input, 'disable_replication', jobsThatOverwrite(input, node)).map((button) =>
    button.action.kind === 'operate' ? { ...button, label: alarmMessages.keepNewerData() } : button,
  );
}

/** Returns the button that wakes a node. While its return would destroy data, the buttons that prevent that replace it. */
export function wakeButtons(input: AlarmContext, node: string): ActionButton[] {
  const keep = keepNewerDataButtons(input, node);
  return keep.length > 0 ? keep : [operationButton('wake_node', [input.source.nodeId(input.entry.id, node)])];
}
