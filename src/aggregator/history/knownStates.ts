import { internJson } from '../../base/interner.ts';
import type { LastState } from './historyStore.ts';

/** Caches the last recorded state of each node, guest and other timeline subject, to detect changes. */

/** The part of a subject's last state that comparisons need. */
export type KnownState = Pick<LastState, 'state' | 'node'>;

/** The last known states of a cluster's subjects. Thousands of subjects are in the same few states, which they share. */
export class KnownStates {
  /** The complete state of the subject that records whether the cluster is being read. */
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
    if (subject === 'reading') this.pollingState = last;
    this.#states.set(subject, internJson({ state, node }));
  }
}
