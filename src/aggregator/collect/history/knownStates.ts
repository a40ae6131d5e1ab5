import { internJson } from '../../../base/interner.ts';
import { pollingEventName } from '../../../contract/model/fleetEvent.ts';
import type { LastState } from '../../store/records/historyStore.ts';

/** Caches the last recorded state of each node, guest and other timeline subject, to detect changes. */

/** The fields of a subject's last recorded state that are compared with a new snapshot. */
export type KnownState = Pick<LastState, 'state' | 'node'>;

/** The last known states of a cluster's subjects. They are interned, because thousands of them are identical. */
export class KnownStates {
  /** The full record of the special `reading` subject, which tracks whether the cluster is being polled. */
  pollingState: LastState | undefined;
  readonly #states = new Map<string, KnownState>();

  constructor(lastStates: readonly LastState[]) {
    for (const last of lastStates) this.set(last);
  }

  get(subject: string): KnownState | undefined {
    return this.#states.get(subject);
  }

  has(subject: string): boolean {
    return this.#states.has(subject);
  }

  subjects(): IterableIterator<string> {
    return this.#states.keys();
  }

  set(last: LastState): void {
    const { subject, state, node } = last;
    if (subject === pollingEventName) this.pollingState = last;
    this.#states.set(subject, internJson({ state, node }));
  }
}
