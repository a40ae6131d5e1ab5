import { clockText } from '../../base/clockText.ts';
import { plainText } from '../../base/text.ts';
import type { TaskLog } from '../../contract/intent/taskLog.ts';
import type { GuestTask } from '../../contract/model/guestDetail.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import type { OperateStep } from '../../contract/operate/operateRoutes.ts';
import { nameText, resourceLabel } from '../../domain/text/labels.ts';

/** Lines of a log that say why a task failed; more are a click away. */
const linesShown = 5;
const guestsShown = 8;

/** These tasks only pass a request to HA. They fail because of the error state, so they are never its cause. */
const haRequests: ReadonlySet<string> = new Set(['hastart', 'hastop', 'hamigrate']);

/** The newest task of a guest that failed, which is why HA gave up; `null` when none is reported. */
export function failedTask(tasks: readonly GuestTask[]): GuestTask | null {
  return (
    [...tasks]
      .sort((a, b) => (b.startS ?? 0) - (a.startS ?? 0))
      .filter(({ type }) => !haRequests.has(type))
      .find(({ status }) => status !== null && status !== 'OK' && !status.startsWith('WARNINGS')) ?? null
  );
}

/** Why there is nothing to recover. @param called HA resources that have no guest, of those that it was asked for. */
export function nothingToRecover(called: readonly HaResource[]): string {
  const inError = called.find(({ state }) => state === 'error');
  return inError === undefined
    ? 'Nothing to recover: HA reports no error of it any more.'
    : `${resourceLabel(inError)}: HA has it in error, and no such guest is listed. Remove it from HA if the guest is gone.`;
}

/** A guest that HA gave up on, with what is known of the cause. */
export interface FailedResource {
  /** "vm 105 db-01". */
  readonly label: string;
  readonly node: string | null;
  /** Whether it runs all the same. */
  readonly isRunning: boolean;
  readonly task: GuestTask | null;
  /** Read for a single one. */
  readonly log: TaskLog | null;
}

/**
 * What failed, and what the way out does.
 *
 * @param offsetMs what the console's clock is ahead of the server's, milliseconds.
 */
export function recoverLines(failed: readonly FailedResource[], offsetMs: number): string[] {
  const running = failed.filter(({ isRunning }) => isRunning).length;
  const isOne = failed.length === 1;
  return [
    ...failed.slice(0, guestsShown).map((one) => failedLine(one, isOne, offsetMs)),
    ...(failed.length > guestsShown ? [`and ${failed.length - guestsShown} more`] : []),
    ...(isOne ? logLines(failed[0]?.log ?? null) : []),
    '',
    `Fix the cause first, or it fails again. Then HA is told to disable ${isOne ? 'it' : 'them'}, which clears the error, and to take ${isOne ? 'it' : 'them'} up again.`,
    ...(running === 0
      ? []
      : [
          isOne
            ? 'It runs now: it is shut down in between.'
            : `${running} of them run now: they are shut down in between.`,
        ]),
  ];
}

function failedLine({ label, node, task }: FailedResource, isOne: boolean, offsetMs: number): string {
  const who = isOne ? 'HA gave up on it' : label;
  const where = node === null ? '' : ` on ${nameText(node)}`;
  if (task === null) return `${who}${where}: no failed task is reported. Look at its node before you go on.`;
  const at = task.startS === null ? '' : ` at ${clockText(task.startS * 1000 + offsetMs)}`;
  return `${who}${where}: ${plainText(task.type, 40)}${at} failed, ${plainText(task.status ?? '', 200)}.`;
}

/** The last words of a log, without the error that was reported already. */
function logLines(log: TaskLog | null): string[] {
  return (log?.lines ?? [])
    .filter((line) => line.trim() !== '' && !line.startsWith('TASK ERROR'))
    .slice(-linesShown)
    .map((line) => `    ${plainText(line, 200)}`);
}

/** Disables a resource, which clears its error, and gives it back the state that it was to have. */
export function recoverSteps(
  { requestState }: Pick<HaResource, 'requestState'>,
  { vmid, name }: { readonly vmid: number; readonly name: string | null },
): OperateStep[] {
  const state = requestState === 'stopped' ? 'stopped' : 'started';
  return [
    { verb: 'set_ha_state', vmid, name, options: { state: 'disabled' } },
    { verb: 'set_ha_state', vmid, name, options: { state } },
  ];
}
