import type { PageAction, TableModel, TablePatch, TableRow } from '../../contract/pages/pageElements.ts';
import { toneRank } from '../../contract/stateView.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isProblemTone } from '../../domain/states/states.ts';
import type { Finding } from '../../ha/checks/finding.ts';
import { formatNames } from '../../ha/checks/formatNames.ts';
import { findingState } from '../checks/findingState.ts';
import type { TableSource } from '../pages/pageController.ts';
import { DiffedTable } from '../table/diffedTable.ts';
import { stateCell } from '../table/tableCells.ts';
import { compareTableRows } from '../table/tableRowOrder.ts';
import { haFieldMessages } from './haFieldMessages.ts';
import { haTableMessages } from './haTableMessages.ts';

/** The findings table of the HA tab. Its rows are rebuilt only when the findings change. */
export class FindingsTable implements TableSource {
  readonly #model: FleetModel;
  readonly #clusterId: string;
  readonly #table = new DiffedTable(() => this.#build());
  #renderedFindings: readonly Finding[] | undefined;

  constructor(model: FleetModel, clusterId: string) {
    this.#model = model;
    this.#clusterId = clusterId;
  }

  hasMore(): boolean {
    return false;
  }

  fullTable(): TableModel {
    return this.#table.fullTable();
  }

  patch(): TablePatch | null {
    const patch =
      this.#model.findings(this.#clusterId) === this.#renderedFindings ? null : this.#table.patch();
    return patch === null ? null : { ...patch, deferRemoval: false };
  }

  #build(): TableModel {
    const findings = this.#model.findings(this.#clusterId);
    this.#renderedFindings = findings;
    return {
      id: 'findings',
      title: haTableMessages.findings(),
      columns: [
        { id: 'finding', title: haTableMessages.finding(), priority: 1 },
        { id: 'severity', title: haTableMessages.severity(), priority: 1 },
        { id: 'next', title: haFieldMessages.nextStep(), priority: 2 },
        { id: 'explanation', title: haTableMessages.explanation(), priority: 2 },
        { id: 'affects', title: haTableMessages.affects(), priority: 3 },
      ],
      rows: (findings ?? []).map((finding) => this.#row(finding)).sort(compareTableRows),
      emptyText: findings === undefined ? haTableMessages.notChecked() : haTableMessages.noFindings(),
      notice: null,
      groupings: [{ key: 'severity', label: haTableMessages.severity() }],
    };
  }

  #row(finding: Finding): TableRow {
    const { id, title, explanation, nextStep, subjects } = finding;
    const state = findingState(finding);
    const open = this.#link(finding);
    const affectedNames = formatNames([...subjects.sids, ...subjects.rules, ...subjects.groups]);
    return {
      id: `finding:${this.#clusterId.slice('cluster:'.length)}/${id}`,
      tone: state.tone,
      hasProblem: isProblemTone(state.tone) || state.tone === 'unknown',
      groups: { severity: state.label },
      cells: {
        finding: { text: title, hint: explanation },
        severity: { ...stateCell(state), sort: -toneRank[state.tone] },
        next: { text: nextStep },
        explanation: { text: explanation },
        affects: { text: affectedNames },
      },
      open,
      searchText: [title, explanation, nextStep, affectedNames].join('\n').toLowerCase(),
    };
  }

  /**
   * Links to the first subject of a finding that exists in the model: a guest, a resource, a rule, a group or a node.
   * Falls back to the cluster.
   */
  #link({ subjects }: Finding): PageAction {
    const clusterId = this.#clusterId;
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
}
