import type { Cluster, SectionName } from '../../contract/model/cluster.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { sectionStateView } from '../../domain/states/freshnessStates.ts';
import { stateMessages } from '../../domain/states/stateMessages.ts';
import { explainFleetError } from '../../domain/text/errorText.ts';
import { nameText } from '../../domain/text/labels.ts';
import { haFieldMessages } from './haFieldMessages.ts';
import type { HaRecordTableId } from './haTableIds.ts';
import { haTableMessages } from './haTableMessages.ts';
import { tableTitles } from './haTables.ts';

/** The sections of a cluster's data from which each HA status table is built. */
const tableSections: Readonly<Record<HaRecordTableId, readonly SectionName[]>> = {
  nodes: ['status'],
  resources: ['haResources', 'haStatus'],
  rules: ['haRules'],
  groups: ['haGroups'],
};

/** Returns the text for an HA status table without rows. A list that failed to load is never described as empty. */
export function emptyTableText(table: HaRecordTableId, clusters: readonly ClusterEntry[]): string {
  const [only] = clusters;
  if (only === undefined) return stateMessages.notLoadedExplanation();
  const cluster = clusters.length === 1 ? nameText(only.record.name) : null;
  const states = new Set(clusters.map(({ record }) => sectionOf(record, table).state));
  const count = clusters.reduce((sum, { record }) => sum + droppedRows(record, table), 0);
  if (states.has('failed'))
    return cluster === null ? haTableMessages.loadFailed() : haTableMessages.loadFailedOn({ cluster });
  if (states.has('never') || states.has('unknown')) return stateMessages.notLoadedExplanation();
  if (count > 0)
    return cluster === null
      ? haTableMessages.onlyDroppedRows({ count })
      : haTableMessages.onlyDroppedRowsOn({ count, cluster });
  if (table === 'groups' && states.has('movedToRules'))
    return haTableMessages.groupsMigrated({ count: clusters.length });
  if (states.size === 1 && states.has('notOffered'))
    return haTableMessages.notSupported({ table: tableTitles[table] });
  switch (table) {
    case 'nodes':
      return cluster === null ? haTableMessages.noNodes() : haTableMessages.noNodesOn({ cluster });
    case 'resources':
      return cluster === null ? haTableMessages.noResources() : haTableMessages.noResourcesOn({ cluster });
    case 'rules':
      return haTableMessages.noRules();
    case 'groups':
      return haTableMessages.noGroups();
  }
}

function droppedRows({ sections }: Cluster, table: HaRecordTableId): number {
  return tableSections[table].reduce((sum, name) => sum + sections[name].droppedRows, 0);
}

/** Returns the first of a table's sections that was not read successfully, or else its first section. */
function sectionOf(cluster: Cluster, table: HaRecordTableId): Cluster['sections'][SectionName] {
  const sections = tableSections[table].map((name) => cluster.sections[name]);
  return (
    sections.find(({ state }) => state !== 'read') ??
    sections[0] ??
    cluster.sections[tableSections[table][0] ?? 'status']
  );
}

const staleNotices = {
  noQuorum: haTableMessages.staleNoQuorum,
  quorumUnknown: haTableMessages.staleQuorumUnknown,
  stale: haTableMessages.staleData,
  neverRead: haTableMessages.notLoaded,
} as const;

/** Explains why a table's rows may be stale or incomplete. Returns `null` if they are current and complete. */
export function tableNotice(
  model: FleetModel,
  table: HaRecordTableId,
  clusters: readonly ClusterEntry[],
): string | null {
  const notices = clusters.flatMap(({ id, record, connection }) => {
    const name = nameText(record.name);
    const reason = model.lastKnown(id);
    const lines = reason === null ? [] : [staleNotices[reason]({ cluster: name })];
    for (const sectionName of tableSections[table]) {
      const section = record.sections[sectionName];
      if (section.state === 'failed') {
        const errorText =
          section.error === null
            ? sectionStateView(section, '').explanation
            : explainFleetError(section.error, {
                connectionName: connection.name,
                clusterName: record.name,
              }).summary;
        lines.push(haTableMessages.sectionFailed({ cluster: name, error: errorText }));
      }
      if (section.droppedRows > 0)
        lines.push(haFieldMessages.droppedRows({ cluster: name, count: section.droppedRows }));
    }
    return [...new Set(lines)];
  });
  if (notices.length === 0) return null;
  return notices.length <= 3
    ? notices.join(' ')
    : `${notices.slice(0, 3).join(' ')} ${haTableMessages.moreNotices({ count: notices.length - 3 })}`;
}
