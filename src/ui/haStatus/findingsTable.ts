import type { PageAction, TableModel, TablePatch, TableRow } from '../../contract/panels.ts';
import { toneRank } from '../../contract/stateView.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { stateMessages } from '../../domain/states/stateMessages.ts';
import { isProblemTone } from '../../domain/states/states.ts';
import type { Finding } from '../../ha/checks/finding.ts';
import { formatNames } from '../../ha/checks/formatNames.ts';
import { findingState } from '../checks/findingState.ts';
import { stateCell } from '../table/tableCells.ts';
import { compareTableRows, sameTableRow } from '../table/tableRowOrder.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { haFieldMessages } from './haFieldMessages.ts';
import { haTableMessages } from './haTableMessages.ts';
import { clusterColumn } from './haTables.ts';

/** The findings table of the HA status page. It is built once and then updated with patches. */
export class FindingsTable {
  readonly #model: FleetModel;
  readonly #rows = new Map<string, TableRow>();
  /** The findings last rendered for each cluster, so that unchanged ones are not rebuilt. */
  readonly #renderedFindings = new Map<string, readonly Finding[] | undefined>();
  #emptyText = '';

  constructor(model: FleetModel) {
    this.#model = model;
  }

  /** Returns the full table, which becomes the baseline for later patches. */
  full(clusters: readonly ClusterEntry[], isAllClusters: boolean): TableModel {
    this.#rows.clear();
    this.#renderedFindings.clear();
    for (const entry of clusters) {
      for (const row of this.#rowsOf(entry)) this.#rows.set(row.id, row);
      this.#renderedFindings.set(entry.id, this.#model.findings(entry.id));
    }
    this.#emptyText = this.#emptyTextFor(clusters);
    return {
      id: 'findings',
      title: haTableMessages.findings(),
      columns: [
        { id: 'finding', title: haTableMessages.finding(), priority: 1 },
        ...(isAllClusters ? [clusterColumn] : []),
        { id: 'severity', title: haTableMessages.severity(), priority: 1 },
        { id: 'next', title: haFieldMessages.nextStep(), priority: 2 },
        { id: 'why', title: haTableMessages.explanation(), priority: 2 },
        { id: 'about', title: haTableMessages.affects(), priority: 3 },
      ],
      rows: [...this.#rows.values()].sort(compareTableRows),
      empty: this.#emptyText,
      notice: null,
      groupings: [
        ...(isAllClusters ? [{ key: 'cluster', label: commonMessages.cluster() }] : []),
        { key: 'severity', label: haTableMessages.severity() },
      ],
    };
  }

  /** Returns the changes since the last call, or `null` if there are none. */
  patch(clusters: readonly ClusterEntry[]): TablePatch | null {
    const upserted: TableRow[] = [];
    const removed: string[] = [];
    const entriesById = new Map(clusters.map((entry) => [entry.id, entry]));
    for (const id of new Set([...this.#renderedFindings.keys(), ...entriesById.keys()])) {
      const entry = entriesById.get(id);
      const findings = this.#model.findings(id);
      if (
        entry !== undefined &&
        this.#renderedFindings.has(id) &&
        this.#renderedFindings.get(id) === findings
      )
        continue;
      if (entry === undefined) this.#renderedFindings.delete(id);
      else this.#renderedFindings.set(id, findings);
      this.#replace(id, entry === undefined ? [] : this.#rowsOf(entry), upserted, removed);
    }
    const empty = this.#emptyTextFor(clusters);
    if (upserted.length === 0 && removed.length === 0 && empty === this.#emptyText) return null;
    this.#emptyText = empty;
    return { upserted, removed, empty, notice: null };
  }

  #replace(clusterId: string, rows: readonly TableRow[], upserted: TableRow[], removed: string[]): void {
    const newRows = new Map(rows.map((row) => [row.id, row]));
    for (const id of [...this.#rows.keys()]) {
      if (newRows.has(id) || !id.startsWith(rowPrefix(clusterId))) continue;
      this.#rows.delete(id);
      removed.push(id);
    }
    for (const row of rows) {
      const before = this.#rows.get(row.id);
      if (before !== undefined && sameTableRow(before, row)) continue;
      this.#rows.set(row.id, row);
      upserted.push(row);
    }
  }

  #rowsOf(entry: ClusterEntry): TableRow[] {
    const clusterName = clusterDisplayName(this.#model, entry);
    return (this.#model.findings(entry.id) ?? []).map((finding) => this.#row(finding, entry, clusterName));
  }

  #row(finding: Finding, entry: ClusterEntry, clusterName: string): TableRow {
    const { id, title, explanation, nextStep, subjects } = finding;
    const state = findingState(finding);
    const open = this.#link(finding, entry);
    const affected = formatNames([...subjects.sids, ...subjects.rules, ...subjects.groups]);
    return {
      id: `${rowPrefix(entry.id)}${id}`,
      tone: state.tone,
      problem: isProblemTone(state.tone) || state.tone === 'unknown',
      groups: { cluster: clusterName, severity: state.label },
      cells: {
        finding: { text: title, hint: explanation },
        cluster: { text: clusterName },
        severity: { ...stateCell(state), sort: -toneRank[state.tone] },
        next: { text: nextStep },
        why: { text: explanation },
        about: { text: affected },
      },
      open,
      haystack: [title, explanation, nextStep, affected, clusterName].join('\n').toLowerCase(),
    };
  }

  /**
   * Links to the first subject of a finding that exists in the model: a guest, a resource, a rule, a group or a node.
   * Falls back to the cluster.
   */
  #link({ subjects }: Finding, { id: clusterId }: ClusterEntry): PageAction {
    const model = this.#model;
    for (const sid of subjects.sids) {
      const vmid = Number(sid.slice(sid.indexOf(':') + 1));
      const guestId = model.guestId(clusterId, vmid);
      if (Number.isInteger(vmid) && model.guest(guestId) !== undefined) return { kind: 'open', id: guestId };
      const resourceId = model.resourceId(clusterId, sid);
      if (model.resource(resourceId) !== undefined) return { kind: 'reveal', id: resourceId };
    }
    const scope = clusterId.slice('cluster:'.length);
    const existingId = [
      ...subjects.rules.map((name) => `rule:${scope}/${name}`),
      ...subjects.groups.map((name) => `group:${scope}/${name}`),
      ...subjects.nodes.map((name) => model.nodeId(clusterId, name)),
    ].find((id) => model.record(id) !== undefined);
    return { kind: 'reveal', id: existingId ?? clusterId };
  }

  /** Reports "no findings" only after every cluster has been checked. */
  #emptyTextFor(clusters: readonly ClusterEntry[]): string {
    if (clusters.length === 0) return stateMessages.notLoadedExplanation();
    return clusters.every(({ id }) => this.#model.findings(id) !== undefined)
      ? haTableMessages.noFindings()
      : haTableMessages.notChecked();
  }
}

function rowPrefix(clusterId: string): string {
  return `finding:${clusterId.slice('cluster:'.length)}/`;
}
