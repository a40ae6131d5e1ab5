import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';

/** A guest that stopped without a Proxmox task that requested it. */
export const unexpectedStopSchema = lazyObject(() => ({
  vmid: z.number(),
  sinceMs: z.number().describe('When the aggregator first saw it off, epoch milliseconds.'),
  isAfterRestart: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Set if it stopped because its node restarted.'),
  startsOnBoot: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Its `onboot` setting. Omitted until that has been read.'),
}));
export type UnexpectedStop = z.infer<typeof unexpectedStopSchema>;

/** The fields of a Proxmox task that determine which guests it may have stopped. */
export interface StoppingTask {
  readonly type: string | null;
  readonly vmid: number | null;
  readonly node: string | null;
  readonly startMs: number;
  /** `null` while it runs. */
  readonly endMs: number | null;
}

/** The allowed gap between a task and the observed stop, in milliseconds. */
const toleranceMs = 10 * 60_000;
/** The maximum delay between a guest's state change and its task appearing in the task list. */
export const taskListDelayMs = 15_000;
/** The Proxmox task types that can stop a guest, and those that can stop all guests of a node. */
export const guestStopTaskPattern =
  /^(?:qm|vz)(?:stop|shutdown|reboot|reset|suspend|pause|destroy|rollback|template|migrate|restore|create)$|^ha(?:stop|migrate|relocate)$|^vzdump$/;
/** `migrateall` is omitted, because only the result of each guest's own migration explains a stop. */
const bulkStopTaskPattern = /^(?:stopall|suspendall|vzdump)$/;

/** The time window in which a guest stopped. */
export interface ObservedStop {
  readonly vmid: number;
  readonly node: string | null;
  /** When it was first seen off, epoch milliseconds. */
  readonly atMs: number;
  /** When it was last seen running, which can be much earlier if polling was paused. `null` if unknown. */
  readonly afterMs: number | null;
}

/**
 * Returns whether a task explains a stop: it ran at about that time and stops either the guest or all guests of its
 * node.
 */
export function explainsStop(
  { type, vmid, node, startMs, endMs }: StoppingTask,
  stop: ObservedStop,
  nowMs: number,
): boolean {
  const isRelevant =
    vmid === stop.vmid
      ? guestStopTaskPattern.test(type ?? '')
      : node === stop.node && vmid === null && bulkStopTaskPattern.test(type ?? '');
  const fromMs = Math.min(stop.afterMs ?? stop.atMs, stop.atMs);
  return isRelevant && startMs - toleranceMs < stop.atMs && (endMs ?? nowMs) + toleranceMs > fromMs;
}
