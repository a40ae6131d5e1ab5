import type { RollingUpdate } from '../../contract/rolling/rollingUpdate.ts';
import type { ChangesSnapshot } from '../changes/changesPoller.ts';
import { stepKey } from './rollingStates.ts';

/** Detects when the user's rolling update ends or needs a manual step. */

/** An event that needs the attention of the user who started the rolling update. */
export interface RollingEvent {
  readonly kind: 'manualStep' | 'ended';
  readonly snapshot: ChangesSnapshot;
  readonly run: RollingUpdate;
}

/**
 * Detects the manual steps and the end of the user's own rolling updates. Each is reported once. A step that is
 * already waiting when the editor starts is reported too. A paused run raises an alarm instead.
 */
export class RollingEventDetector {
  /** The last reported step of each run that has not ended, by connection and run. */
  readonly #active = new Map<string, string | null>();

  check(snapshots: readonly ChangesSnapshot[]): RollingEvent[] {
    return snapshots.flatMap((snapshot) =>
      (snapshot.rollingUpdates ?? []).flatMap((run): RollingEvent[] => {
        if (run.actor !== snapshot.me?.actor) return [];
        const id = `${snapshot.connectionId}/${run.run_uuid}`;
        if (run.ended_at !== null) return this.#active.delete(id) ? [{ kind: 'ended', snapshot, run }] : [];
        const previous = this.#active.get(id) ?? null;
        const step =
          run.state === 'waiting_for_user' && run.manual_step !== null ? stepKey(run.manual_step) : previous;
        this.#active.set(id, step);
        return step === previous ? [] : [{ kind: 'manualStep', snapshot, run }];
      }),
    );
  }
}
