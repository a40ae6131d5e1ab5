import type { PageBlock, PageInput, SectionBlock, Span } from '../../contract/pages/page.ts';
import { failoverProgress } from '../../domain/effective/failoverProgress.ts';
import { masterTakeoverState } from '../../domain/effective/masterTakeover.ts';
import type { FleetModel, ModelChange } from '../../domain/fleet/fleetModel.ts';
import type { ClusterContext } from '../../domain/model/clusterContext.ts';
import type { ClusterEntry } from '../../domain/model/fleetRecordLookup.ts';
import { usesHa } from '../../domain/summary/fleetShape.ts';
import { columns, liveTable, section, text } from '../pages/blocks.ts';
import type { ContentBlock, TableSource } from '../pages/pageController.ts';
import { clusterLabelMessages } from '../text/clusterLabelMessages.ts';
import { cephCards } from './cephCard.ts';
import { failoverList, showAllInput } from './failoverList.ts';
import { failoverMessages } from './failoverMessages.ts';
import { FindingsTable } from './findingsTable.ts';
import { type ClusterCard, cardSection, haCards, quorumCards } from './haCards.ts';
import { HaRecordTable } from './haRecordTable.ts';
import { haStatusMessages } from './haStatusMessages.ts';
import { haRecordTableIds } from './haTableIds.ts';
import { tableKinds } from './haTables.ts';
import { voteLine } from './voteLine.ts';

/**
 * The HA tab of the cluster page: quorum, the HA stack, nodes, resources, rules, groups and findings. In an outage, it
 * starts with the affected guests and the votes, and the rest is collapsed.
 */
export class HaTab {
  readonly #model: FleetModel;
  readonly #clusterId: string;
  readonly #recordTables: readonly HaRecordTable[];
  readonly #findings: FindingsTable;
  readonly #onChange: () => void;
  #showsAllAffected = false;
  #shownTargets: ReturnType<FleetModel['failoverTargets']>;

  constructor(model: FleetModel, clusterId: string, onChange: () => void) {
    this.#onChange = onChange;
    this.#model = model;
    this.#clusterId = clusterId;
    this.#recordTables = haRecordTableIds.map((table) => new HaRecordTable(model, clusterId, table));
    this.#findings = new FindingsTable(model, clusterId);
  }

  blocks({
    entry,
    context,
    nowMs,
  }: {
    entry: ClusterEntry;
    context: ClusterContext;
    nowMs: number;
  }): ContentBlock[] {
    const model = this.#model;
    const { sections, fencing } = entry.record;
    // The columns depend on the version, and only a new key sends them again.
    const contentKey = fencing.state === 'unsupported' ? `${entry.id} withoutWatchdog` : entry.id;
    const ceph = cephCards(model, entry.id).map((card) => cardSection(card.title, [card]));
    const details = ceph.length === 0 ? [] : [columns('details', ...ceph)];
    const hasHa = usesHa(model, entry);
    const tables = this.#recordTables.filter(
      ({ id }) =>
        (hasHa || id === 'nodes') &&
        !(id === 'rules' && sections.haRules.state === 'unsupported') &&
        !(id === 'groups' && sections.haGroups.state === 'movedToRules'),
    );
    const affected = hasHa ? failoverProgress(model, entry) : [];
    const isOutage = affected.length > 0;
    const cards = (heading: string, list: readonly ClusterCard[]): SectionBlock =>
      // The banner has the next step of an outage.
      cardSection(
        heading,
        isOutage ? list.map((card) => ({ ...card, state: { ...card.state, nextStep: null } })) : list,
      );
    const status = columns(
      'haState',
      cards(clusterLabelMessages.quorum(), quorumCards(model, entry, context)),
      cards(haStatusMessages.highAvailability(), haCards(model, entry, context)),
    );
    if (isOutage)
      return [
        ...failoverList(model, { clusterId: entry.id, nowMs, showsAll: this.#showsAllAffected }, affected),
        ...outageFacts(model, entry, context),
        { ...section('haDetails', failoverMessages.details(), status, ...details), isCollapsed: true },
        ...tables.map((table) => liveTable(table.id, `${contentKey} collapsed`, collapsed(table))),
        liveTable('findings', `${entry.id} collapsed`, collapsed(this.#findings)),
      ];
    return [
      ...(hasHa
        ? []
        : [
            {
              id: 'setUp',
              ...text([
                `${haStatusMessages.notSetUp()} `,
                {
                  link: haStatusMessages.selectGuests(),
                  action: { kind: 'guests', id: entry.id, query: '' },
                },
              ]),
            },
          ]),
      status,
      ...tables.map((table) => liveTable(table.id, contentKey, table)),
      liveTable('findings', entry.id, this.#findings),
      ...details,
    ];
  }

  handle({ name }: PageInput): void {
    if (name !== showAllInput) return;
    this.#showsAllAffected = !this.#showsAllAffected;
    this.#onChange();
  }

  /** Invalidates the rows of changed records, and all rows if the cluster's context changed. */
  invalidate({ changed, removed, contexts }: ModelChange): void {
    const ids = [...changed, ...removed];
    const targets = this.#model.failoverTargets(this.#clusterId);
    const hasNewTargets = targets !== this.#shownTargets;
    this.#shownTargets = targets;
    for (const table of this.#recordTables) {
      const kind = tableKinds[table.id];
      for (const id of ids) if (id.startsWith(`${kind}:`)) table.invalidate(id);
      // The master is marked in the nodes table.
      if (
        contexts.has(this.#clusterId) ||
        (kind === 'node' && changed.has(this.#clusterId)) ||
        (kind === 'ha' && hasNewTargets)
      )
        for (const id of this.#model.index(this.#clusterId).ids[kind]) table.invalidate(id);
      // The alarm that reports these resources as down can arrive after their node has gone offline.
      else if (kind === 'ha' && changed.has(this.#clusterId))
        for (const node of this.#model.offlineNodes(this.#clusterId))
          for (const id of this.#model.index(this.#clusterId).resourcesOn(node)) table.invalidate(id);
    }
  }
}

/** Returns the votes, and the state of HA if that delays the failover. */
function outageFacts(model: FleetModel, entry: ClusterEntry, context: ClusterContext): PageBlock[] {
  const votes = voteLine(context);
  const takeover = masterTakeoverState(model, entry);
  const line: Span[] = [
    ...(votes === null ? [] : [{ strong: clusterLabelMessages.votes() }, ' ', ...votes]),
    ...(takeover === null ? [] : [' · ', { state: takeover }]),
  ];
  return line.length === 0 ? [] : [{ id: 'votes', ...text(votes === null ? line.slice(1) : line) }];
}

/** Makes a table start with only its title. */
function collapsed(source: TableSource): TableSource {
  return {
    hasMore: () => source.hasMore(),
    patch: () => source.patch(),
    fullTable: () => ({ ...source.fullTable(), isCollapsed: true }),
  };
}
