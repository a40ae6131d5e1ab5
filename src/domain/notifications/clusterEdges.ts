import type { Alarm } from '../alarms/alarm.ts';
import { DebouncedState } from './debouncedState.ts';
import { type EdgeName, edgeRule, quietMs } from './noticeKinds.ts';
import type { Sign } from './noticeSigns.ts';

/** An edge of one thing that is ready to be reported. */
export interface DueEdge {
  readonly edge: EdgeName;
  /** What it is about, see {@link Sign}. */
  readonly subject: string;
  /** The alarm as it is, or as it was before it ended. */
  readonly alarm: Alarm;
  readonly cell: DebouncedState;
}

/** What is reported of the alarms of one cluster, with what was reported before. */
export class ClusterEdges {
  readonly #known = new Map<string, DueEdge>();
  readonly #reportedMs = new Map<EdgeName, number>();
  #wasJudged = false;

  /**
   * @param isJudged whether alarms that are absent are over. What is bad on the first picture that can be judged was so before
   * anybody looked.
   */
  observe(signs: readonly Sign[], isJudged: boolean, nowMs: number): void {
    const present = new Set<string>();
    for (const { edge, subject, alarm } of signs) {
      const key = `${edge} ${subject}`;
      present.add(key);
      const cell = this.#known.get(key)?.cell ?? this.#newCell(nowMs);
      this.#known.set(key, { edge, subject, alarm, cell });
      cell.observe(true, nowMs);
    }
    for (const [key, { cell }] of this.#known)
      if (!present.has(key)) cell.observe(isJudged ? false : null, nowMs);
    this.#wasJudged ||= isJudged;
  }

  /** Edges that have stood long enough, and when to look again for the others; `null` when nothing is pending. */
  due(nowMs: number): { readonly edges: readonly DueEdge[]; readonly nextMs: number | null } {
    const edges: DueEdge[] = [];
    let nextMs: number | null = null;
    for (const [key, known] of this.#known) {
      const { edge: name, cell } = known;
      const direction = cell.edge;
      if (direction === null) {
        if (cell.isAtRest) this.#known.delete(key);
        continue;
      }
      const edge = direction === 'rise' ? name : name === 'quorumLost' ? 'quorumRegained' : null;
      // Quorum on one side of a split is not yet its return.
      if (edge === 'quorumRegained' && this.standing('splitView').length > 0) continue;
      const settledMs = cell.changedMs + edgeRule(edge ?? name).settleMs;
      const reportedMs = edge === null ? undefined : this.#reportedMs.get(edge);
      const atMs = reportedMs === undefined ? settledMs : Math.max(settledMs, reportedMs + quietMs);
      if (atMs > nowMs) nextMs = Math.min(nextMs ?? atMs, atMs);
      else if (edge === null) cell.accept();
      else edges.push({ ...known, edge });
    }
    return { edges, nextMs };
  }

  /** What is bad now of one kind, reported or not. */
  standing(name: EdgeName): DueEdge[] {
    return [...this.#known.values()].filter(({ edge, cell }) => edge === name && cell.isBad);
  }

  /** Of that, what is about to be reported, settled or not. */
  rising(name: EdgeName): DueEdge[] {
    return this.standing(name).filter(({ cell }) => cell.edge === 'rise');
  }

  /** Notes that an edge was reported, so that the next of its kind waits. */
  reported(edge: EdgeName, nowMs: number): void {
    this.#reportedMs.set(edge, nowMs);
  }

  #newCell(nowMs: number): DebouncedState {
    if (!this.#wasJudged) return new DebouncedState(null);
    const cell = new DebouncedState(false);
    cell.observe(false, nowMs);
    return cell;
  }
}
