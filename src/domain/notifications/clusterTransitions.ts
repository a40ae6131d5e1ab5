import { type Alarm, severityOf } from '../alarms/alarm.ts';
import { DebouncedState } from './debouncedState.ts';
import type { NotifiableCondition } from './notifiableConditions.ts';
import { cooldownMs, type TransitionName, transitionRule } from './notificationTypes.ts';

/** Debounces the alarm changes of one cluster before they become notifications. */

/** A transition that is ready to be reported. */
export interface DueTransition {
  readonly transition: TransitionName;
  /** The id of the alarm, or of one of its guests. */
  readonly subject: string;
  /** The current alarm, or its last version if it has ended. */
  readonly alarm: Alarm;
  readonly state: DebouncedState;
}

/** Returns the subject of a transition in a form that is the same for all connections. */
export function deduplicationKey({ subject, alarm }: DueTransition): string {
  return subject.startsWith('guest:') ? subject.slice(subject.lastIndexOf('/') + 1) : (alarm.subject ?? '');
}

interface DataState {
  /** Whether every first read has succeeded or failed. The alarms up to then existed before, and cause no transition. */
  readonly isLoaded: boolean;
  /** Whether a missing alarm has ended. */
  readonly isComplete: boolean;
}

/** Tracks the debounced alarm transitions of one cluster, and when each kind and subject was last reported. */
export class ClusterTransitions {
  readonly #tracked = new Map<string, DueTransition>();
  readonly #reportedMs = new Map<TransitionName, number>();
  readonly #subjectReportedMs = new Map<string, number>();
  #hasBaseline = false;

  /** Records the conditions that are active now. */
  observe(
    conditions: readonly NotifiableCondition[],
    { isLoaded, isComplete }: DataState,
    nowMs: number,
  ): void {
    const activeKeys = new Set<string>();
    for (const { transition, subject, alarm } of conditions) {
      const key = `${transition} ${subject}`;
      activeKeys.add(key);
      const state = this.#tracked.get(key)?.state ?? this.#createState(nowMs);
      this.#tracked.set(key, { transition, subject, alarm, state });
      state.observe(true, nowMs);
    }
    for (const [key, { state }] of this.#tracked)
      if (!activeKeys.has(key)) state.observe(isComplete ? false : null, nowMs);
    this.#hasBaseline ||= isLoaded;
  }

  /** Returns the transitions that have lasted long enough, and when the next one is due (`null` if none is pending). */
  due(nowMs: number): { readonly transitions: readonly DueTransition[]; readonly nextMs: number | null } {
    const transitions: DueTransition[] = [];
    let nextMs: number | null = null;
    for (const [key, atMs] of this.#subjectReportedMs)
      if (nowMs - atMs >= cooldownMs) this.#subjectReportedMs.delete(key);
    for (const [key, tracked] of this.#tracked) {
      const { transition: name, state } = tracked;
      const direction = state.transition;
      if (direction === null) {
        if (state.isIdle) this.#tracked.delete(key);
        continue;
      }
      const transition = direction === 'rise' ? name : name === 'quorumLost' ? 'quorumRegained' : null;
      // Quorum in one partition does not count as regained.
      if (transition === 'quorumRegained' && this.active('partitioned').length > 0) continue;
      const settledMs = state.changedMs + transitionRule(transition ?? name).settleMs;
      const reportedMs = transition === null ? undefined : this.#cooldownStartMs(transition, tracked);
      const atMs = reportedMs === undefined ? settledMs : Math.max(settledMs, reportedMs + cooldownMs);
      if (atMs > nowMs) nextMs = Math.min(nextMs ?? atMs, atMs);
      else if (transition === null) state.accept();
      else transitions.push({ ...tracked, transition });
    }
    return { transitions, nextMs };
  }

  /** Returns the active conditions of one kind, whether or not they were reported. */
  active(name: TransitionName): DueTransition[] {
    return [...this.#tracked.values()].filter(
      ({ transition, state }) => transition === name && state.isActive,
    );
  }

  /** Returns the active conditions of one kind that have not been reported yet, even if they are not due. */
  listUnreported(name: TransitionName): DueTransition[] {
    return this.active(name).filter(({ state }) => state.transition === 'rise');
  }

  /** Records that a transition was reported, which delays the next one of its kind. */
  markReported(due: DueTransition, atMs: number): void {
    this.#reportedMs.set(due.transition, atMs);
    this.#subjectReportedMs.set(subjectKey(due), atMs);
  }

  /** A critical alarm waits only for an earlier notification about the same subject. */
  #cooldownStartMs(transition: TransitionName, tracked: DueTransition): number | undefined {
    const isCritical =
      transition === tracked.transition &&
      transition !== 'recoveryFinished' &&
      severityOf(tracked.alarm) === 'critical';
    return isCritical ? this.#subjectReportedMs.get(subjectKey(tracked)) : this.#reportedMs.get(transition);
  }

  #createState(nowMs: number): DebouncedState {
    if (!this.#hasBaseline) return new DebouncedState(null);
    const state = new DebouncedState(false);
    state.observe(false, nowMs);
    return state;
  }
}

function subjectKey(due: DueTransition): string {
  return `${due.transition} ${deduplicationKey(due)}`;
}
