import type { ReplicationJob } from '../../../contract/model/storage/replicationJob.ts';
import type { GuestOperation } from '../../../contract/operate/guest/guestOperations.ts';
import type { ActionButton } from '../../../contract/pages/pageElements.ts';
import { operationButton, presetButton, rootButton } from '../../text/operationButtons.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { alarmMessages } from '../alarmMessages.ts';

/** The buttons of alarms about replication jobs. */

/** Returns the buttons that apply an operation to jobs with the same target: the operation, and the command for `root`. */
export function jobButtons(
  input: AlarmContext,
  operation: GuestOperation,
  jobs: readonly ReplicationJob[],
): ActionButton[] {
  const target = jobs[0]?.target;
  if (target === undefined) return [];
  const ids = jobs.slice(0, 100).map(({ vmid }) => input.source.guestId(input.entry.id, vmid));
  const button = presetButton(operation, ids, { target });
  return [button, rootButton(button)];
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
  if (keep.length > 0 || !mayWake(input, node)) return keep;
  return [operationButton('wake_node', [input.source.nodeId(input.entry.id, node)])];
}

/** Returns `false` only for a node that is known to have no Wake-on-LAN address. */
export function mayWake({ entry }: Pick<AlarmContext, 'entry'>, node: string): boolean {
  return entry.record.checks?.nodesWithoutWake?.includes(node) !== true;
}
