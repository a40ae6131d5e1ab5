import type { FleetModel, ModelChange } from '../../domain/fleet/fleetModel.ts';
import type { ClusterContext } from '../../domain/model/clusterContext.ts';
import type { ClusterEntry } from '../../domain/model/fleetRecordLookup.ts';
import { usesHa } from '../../domain/summary/fleetShape.ts';
import { columns, liveTable, text } from '../pages/blocks.ts';
import type { ContentBlock } from '../pages/pageController.ts';
import { clusterLabelMessages } from '../text/clusterLabelMessages.ts';
import { cephCards } from './cephCard.ts';
import { FindingsTable } from './findingsTable.ts';
import { cardSection, haCards, quorumCards } from './haCards.ts';
import { HaRecordTable } from './haRecordTable.ts';
import { haStatusMessages } from './haStatusMessages.ts';
import { haRecordTableIds } from './haTableIds.ts';
import { tableKinds } from './haTables.ts';

/** The HA tab of the cluster page: quorum, the HA stack, nodes, resources, rules, groups and findings. */
export class HaTab {
  readonly #model: FleetModel;
  readonly #clusterId: string;
  readonly #recordTables: readonly HaRecordTable[];
  readonly #findings: FindingsTable;

  constructor(model: FleetModel, clusterId: string) {
    this.#model = model;
    this.#clusterId = clusterId;
    this.#recordTables = haRecordTableIds.map((table) => new HaRecordTable(model, clusterId, table));
    this.#findings = new FindingsTable(model, clusterId);
  }

  blocks({ entry, context }: { entry: ClusterEntry; context: ClusterContext }): ContentBlock[] {
    const model = this.#model;
    const { sections, fencing } = entry.record;
    // The columns depend on the version, and only a new key sends them again.
    const contentKey = fencing.state === 'unsupported' ? `${entry.id} withoutWatchdog` : entry.id;
    const ceph = cephCards(model, entry.id).map((card) => cardSection(card.title, [card]));
    const hasHa = usesHa(model, entry);
    const tables = this.#recordTables.filter(
      ({ id }) =>
        (hasHa || id === 'nodes') &&
        !(id === 'rules' && sections.haRules.state === 'unsupported') &&
        !(id === 'groups' && sections.haGroups.state === 'movedToRules'),
    );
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
      columns(
        'haState',
        cardSection(clusterLabelMessages.quorum(), quorumCards(model, entry, context)),
        cardSection(haStatusMessages.highAvailability(), haCards(model, entry, context)),
      ),
      ...tables.map((table) => liveTable(table.id, contentKey, table)),
      liveTable('findings', entry.id, this.#findings),
      ...(ceph.length === 0 ? [] : [columns('details', ...ceph)]),
    ];
  }

  /** Invalidates the rows of changed records, and all rows if the cluster's context changed. */
  invalidate({ changed, removed, contexts }: ModelChange): void {
    const ids = [...changed, ...removed];
    for (const table of this.#recordTables) {
      const kind = tableKinds[table.id];
      for (const id of ids) if (id.startsWith(`${kind}:`)) table.invalidate(id);
      // The master is marked in the nodes table.
      if (contexts.has(this.#clusterId) || (kind === 'node' && changed.has(this.#clusterId)))
        for (const id of this.#model.index(this.#clusterId).ids[kind]) table.invalidate(id);
      // The alarm that reports these resources as down can arrive after their node has gone offline.
      else if (kind === 'ha' && changed.has(this.#clusterId))
        for (const node of this.#model.offlineNodes(this.#clusterId))
          for (const id of this.#model.index(this.#clusterId).resourcesOn(node)) table.invalidate(id);
    }
  }
}
