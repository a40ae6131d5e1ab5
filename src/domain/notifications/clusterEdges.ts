import type { Alarm } from '../alarms/alarm.ts';
import { DebouncedState } from './debouncedState.ts';
import { type TransitionName, transitionRule, quietMs } from './noticeKinds.ts';
import type { Sign } from './noticeSigns.ts';

/** A transition that is ready to be reported. */
export interface DueTransition {
  readonly transition: TransitionName;
  /** The id of the alarm, or of one of its guests. */
  readonly subject: string;
  /** The current alarm, or its last version if it has ended. */
  readonly alarm: Alarm;
  readonly cell: DebouncedState;
}

/** Tracks the debounced alarm transitions of one cluster, and when each kind was last reported. */
export class ClusterTransitions {
  readonly #known = new Map<string, DueTransition>();
  readonly #reportedMs = new Map<TransitionName, number>();
  #hasBaseline = false;

  /**
   * Records the conditions that are active now.
   *
   * @param isJudged whether the data is complete, so that a missing alarm has ended. Alarms in the first complete snapshot
   * existed before and cause no transition.
   */
  observe(signs: readonly Sign[], isComplete: boolean, nowMs: number): void {
    const activeKeys = new Set<string>();
    for (const { transition, subject, alarm } of signs) {
      const key = `${transition} ${subject}`;
      activeKeys.add(key);
      const cell = this.#known.get(key)?.cell ?? this.#newCell(nowMs);
      this.#known.set(key, { transition, subject, alarm, cell });
      cell.observe(true, nowMs);
    }
    for (const [key, { cell }] of this.#known)
      if (!activeKeys.has(key)) cell.observe(isComplete ? false : null, nowMs);
    this.#hasBaseline ||= isComplete;
  }

  /** Returns the transitions that have lasted long enough, and when the next one is due (`null` if none is pending). */
  due(nowMs: number): { readonly transitions: readonly DueTransition[]; readonly nextMs: number | null } {
    const transitions: DueTransition[] = [];
    let nextMs: number | null = null;
    for (const [key, known] of this.#known) {
      const { transition: name, cell } = known;
      const direction = cell.transition;
      if (direction === null) {
        if (cell.isAtRest) this.#known.delete(key);
        continue;
      }
      const transition = direction === 'rise' ? name : name === 'quorumLost' ? 'quorumRegained' : null;
      // Quorum in one partition does not count as regained.
      if (transition === 'quorumRegained' && this.active('splitView').length > 0) continue;
      const settledMs = cell.changedMs + transitionRule(transition ?? name).settleMs;
      const reportedMs = transition === null ? undefined : this.#reportedMs.get(transition);
      const atMs = reportedMs === undefined ? settledMs : Math.max(settledMs, reportedMs + quietMs);
      if (atMs > nowMs) nextMs = Math.min(nextMs ?? atMs, atMs);
      else if (transition === null) cell.accept();
      else transitions.push({ ...known, transition });
    }
    return { transitions, nextMs };
  }

  /** Returns the active conditions of one kind, whether or not they were reported. */
  active(name: TransitionName): DueTransition[] {
    return [...this.#known.values()].filter(({ transition, cell }) => transition === name && cell.isBad);
  }

  /** Returns the active conditions of one kind that have not been reported yet, even if they are not due. */
  rising(name: TransitionName): DueTransition[] {
    return this.active(name).filter(({ cell }) => cell.transition === 'rise');
  }

  /** Records that a transition was reported, which delays the next one of its kind. */
  reported(transition: TransitionName, nowMs: number): void {
    this.#reportedMs.set(transition, nowMs);
  }

  #newCell(nowMs: number): DebouncedState {
    if (!this.#hasBaseline) return new DebouncedState(null);
    const cell = new DebouncedState(false);
    cell.observe(false, nowMs);
    return cell;
  }
}
