import { formatTime } from '../../base/formatTime.ts';
import { plainText } from '../../base/text.ts';
import type { TaskLog } from '../../contract/intent/taskLog.ts';
import type { GuestTask } from '../../contract/model/guests/guestDetail.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import type { OperationStep } from '../../contract/operate/operationRoutes.ts';
import { nameText, resourceLabel } from '../../domain/text/labels.ts';
import { changeTextMessages } from '../changes/changeTextMessages.ts';
import { haImpactMessages } from './haImpactMessages.ts';

/** Builds the confirmation text and the steps for recovering HA resources from the error state. */

/** Number of task log lines that the confirmation shows. */
const maxLogLines = 5;
const maxListedGuests = 8;

/** These tasks only pass a request to HA. They fail because of the error state, so they are never its cause. */
const haRequestTaskTypes: ReadonlySet<string> = new Set(['hastart', 'hastop', 'hamigrate']);

/** Returns a guest's latest failed task, which is the likely cause of the error state; `null` if there is none. */
export function failedTask(tasks: readonly GuestTask[]): GuestTask | null {
  return (
    [...tasks]
      .sort((a, b) => (b.startSeconds ?? 0) - (a.startSeconds ?? 0))
      .filter(({ type }) => !haRequestTaskTypes.has(type))
      .find(({ status }) => status !== null && status !== 'OK' && !status.startsWith('WARNINGS')) ?? null
  );
}

/**
 * Explains why there is nothing to recover.
 *
 * @param resources the selected HA resources that have no guest
 */
export function nothingToRecoverText(resources: readonly HaResource[]): string {
  const inError = resources.find(({ state }) => state === 'error');
  return inError === undefined
    ? haImpactMessages.nothingToRecover()
    : haImpactMessages.guestMissing({ resource: resourceLabel(inError) });
}

/** A guest in the HA error state, with the known details of the failure. */
export interface FailedResource {
  /** For example, "VM 105 (db-01)". */
  readonly label: string;
  readonly node: string | null;
  /** Whether the guest is running despite the error. */
  readonly isRunning: boolean;
  readonly task: GuestTask | null;
  /** Loaded only when a single guest is recovered. */
  readonly log: TaskLog | null;
}

/**
 * Describes the failures and what the recovery will do.
 *
 * @param offsetMs add this to a server time to get the local time
 */
export function recoveryLines(failed: readonly FailedResource[], offsetMs: number): string[] {
  const running = failed.filter(({ isRunning }) => isRunning).length;
  const isSingle = failed.length === 1;
  return [
    ...failed.slice(0, maxListedGuests).map((item) => failedLine(item, offsetMs)),
    ...(failed.length > maxListedGuests
      ? [changeTextMessages.andMore({ count: failed.length - maxListedGuests })]
      : []),
    ...(isSingle ? logLines(failed[0]?.log ?? null) : []),
    '',
    haImpactMessages.recoverySteps({ count: failed.length }),
    ...(running === 0
      ? []
      : [
          isSingle
            ? haImpactMessages.recoveryShutdownSingle()
            : haImpactMessages.recoveryShutdownMultiple({ count: running }),
        ]),
  ];
}

function failedLine({ label: guest, node, task }: FailedResource, offsetMs: number): string {
  const state =
    node === null
      ? haImpactMessages.inError({ guest })
      : haImpactMessages.inErrorOnNode({ guest, node: nameText(node) });
  if (task === null) return `${state} ${haImpactMessages.noFailedTask()}`;
  const failure = { task: plainText(task.type, 40), status: plainText(task.status ?? '', 200) };
  const cause =
    task.startSeconds === null
      ? haImpactMessages.taskFailed(failure)
      : haImpactMessages.taskFailedAt({ ...failure, time: formatTime(task.startSeconds * 1000 + offsetMs) });
  return `${state} ${cause}`;
}

/** Returns the last lines of a log, without the final error, which is shown separately. */
function logLines(log: TaskLog | null): string[] {
  return (log?.lines ?? [])
    .filter((line) => line.trim() !== '' && !line.startsWith('TASK ERROR'))
    .slice(-maxLogLines)
    .map((line) => `    ${plainText(line, 200)}`);
}

/** Returns the steps that disable a resource, which clears its error, and then restore its requested state. */
export function recoverySteps(
  { requestState }: Pick<HaResource, 'requestState'>,
  { vmid, name }: { readonly vmid: number; readonly name: string | null },
): OperationStep[] {
  const state = requestState === 'stopped' ? 'stopped' : 'started';
  return [
    { operation: 'set_ha_state', vmid, name, options: { state: 'disabled' } },
    { operation: 'set_ha_state', vmid, name, options: { state } },
  ];
}
