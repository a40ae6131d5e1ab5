import type { Guest } from '../../contract/model/guests/guest.ts';

/** Tracks when each guest stopped running, which Proxmox does not report. */

/** The recent history of a guest that is not running. Times are epoch milliseconds on the local clock. */
export interface GuestTransition {
  readonly status: string;
  /** When the guest entered this status; `null` if it already had it when it was first seen. */
  readonly sinceMs: number | null;
  readonly isLocked: boolean;
  /** When its lock was released while it had this status. */
  readonly unlockedMs: number | null;
  /** Whether the grace period for transient states is skipped, because it has ended or the start time is unreliable. */
  readonly isPersistent: boolean;
}

/** Records the time at which each guest stopped running. */
export class GuestTransitionTracker {
  readonly #transitions = new Map<string, GuestTransition>();

  /** Returns `undefined` for a guest that was last seen running. */
  get(id: string): GuestTransition | undefined {
    return this.#transitions.get(id);
  }

  /**
   * Records the current state of a guest. While its status is unknown, the previous one is kept.
   *
   * @param previous whether the previous observation of the guest is missing, stale or current.
   */
  observe(
    id: string,
    { status: reported, lock }: Guest,
    previous: 'none' | 'stale' | 'current',
    nowMs: number,
  ): void {
    const status = reported ?? 'unknown';
    if (status === 'running') {
      this.#transitions.delete(id);
      return;
    }
    if (status === 'unknown' && previous !== 'none') return;
    const existing = this.#transitions.get(id);
    const isLocked = lock !== null;
    if (existing?.status !== status) {
      const sinceMs = previous === 'none' ? null : nowMs;
      this.#transitions.set(id, {
        status,
        sinceMs,
        isLocked,
        unlockedMs: null,
        isPersistent: previous !== 'current',
      });
    } else if (existing.isLocked !== isLocked) {
      const isPersistent = !mayBeTransient(existing, nowMs);
      this.#transitions.set(id, { ...existing, isLocked, unlockedMs: isLocked ? null : nowMs, isPersistent });
    }
  }

  delete(id: string): void {
    this.#transitions.delete(id);
  }
}

/** Proxmox's guest list lags by up to 10s, so it can show a guest as stopped or paused after a task has finished. */
const unlockedGraceMs = 20_000;
/** A lock usually belongs to a running task, but a task that died leaves its lock behind. */
const lockedGraceMs = 5 * 60_000;

/**
 * Whether a guest may be stopped or paused only temporarily, as during a reboot, a migration, a clone or a rollback.
 */
export function mayBeTransient(transition: GuestTransition | undefined, nowMs: number): boolean {
  if (transition?.sinceMs == null || transition.isPersistent) return false;
  const { sinceMs, isLocked, unlockedMs } = transition;
  const ageMs = nowMs - sinceMs;
  if (ageMs < 0 || ageMs >= lockedGraceMs) return false;
  return isLocked || nowMs - (unlockedMs ?? sinceMs) < unlockedGraceMs;
}
