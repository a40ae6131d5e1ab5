import type { Clock } from '../../../base/clock.ts';
import { readLogTail } from '../../../pve/taskLog.ts';
import type { CheckOptions } from '../checks/check.ts';
import { KeyedPoller } from '../polling/keyedPoller.ts';
import type { TaskIndex } from './taskIndex.ts';
import { isStartTask } from './taskTypes.ts';

/** How long `startall` may go without starting a guest, in addition to that guest's start delay. */
const maxIdleMs = 10 * 60_000;
/** How long Proxmox may still list the last guest as stopped. */
const statusLagMs = 30_000;
const logIntervalMs = 60_000;

/** Follows the `startall` task of a boot, which waits for quorum and then for each guest's start delay in turn. */
export class BootProgress {
  readonly #clock: Clock;
  readonly #tasks: TaskIndex;
  /** How long each slow task announced that it would wait, by UPID. */
  readonly #waitsMs: KeyedPoller<number>;

  constructor({ get, clock, changed }: CheckOptions, tasks: TaskIndex) {
    this.#clock = clock;
    this.#tasks = tasks;
    this.#waitsMs = new KeyedPoller({
      clock,
      changed,
      intervalMs: () => logIntervalMs,
      read: async (upid) => announcedWaitMs(await readLogTail(get, upid)),
    });
  }

  /** Whether a node's guests may still be waiting for their turn. If the task is slow, its log is read in the background. */
  isStartingGuests(node: string): boolean {
    const task = this.#tasks.of(node).find(({ type }) => type === 'startall');
    if (task === undefined) return false;
    const nowMs = this.#clock.now();
    if (task.endMs !== null) return Math.abs(nowMs - task.endMs) < statusLagMs;
    const startsMs = this.#tasks
      .on(node)
      .filter(isStartTask)
      .map(({ startMs }) => startMs);
    const idleMs = nowMs - Math.max(task.startMs, ...startsMs);
    if (idleMs >= maxIdleMs / 2) void this.#waitsMs.readDue([task.upid]);
    const wait = this.#waitsMs.resultOf(task.upid);
    return wait === undefined || idleMs < maxIdleMs + (wait.value ?? 0);
  }
}

/** Returns `null` if the log could not be read. */
function announcedWaitMs(log: readonly string[]): number | null {
  if (log.length === 0) return null;
  if (log.at(-1)?.startsWith('waiting for quorum')) return Number.POSITIVE_INFINITY;
  const step = log.findLast((line) => /^(?:Starting \w+ \d+$|Waiting for )/.test(line)) ?? '';
  return Number(/^Waiting for (\d+) seconds/.exec(step)?.[1] ?? 0) * 1000;
}
