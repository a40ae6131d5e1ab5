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

/** Explains why a table on the HA tab is empty, stale or incomplete. */

/** The sections of a cluster's data from which each HA status table is built. */
const tableSections: Readonly<Record<HaRecordTableId, readonly SectionName[]>> = {
  nodes: ['status'],
  resources: ['haResources', 'haStatus'],
  rules: ['haRules'],
  groups: ['haGroups'],
};

/** Returns the text for an HA status table without rows. A list that failed to load is never described as empty. */
export function emptyTableText(table: HaRecordTableId, entry: ClusterEntry | undefined): string {
  if (entry === undefined) return stateMessages.notLoadedExplanation();
  const cluster = nameText(entry.record.name);
  const { state } = sectionOf(entry.record, table);
  const count = droppedRows(entry.record, table);
  if (state === 'failed') return haTableMessages.loadFailed({ cluster });
  if (state === 'notLoaded' || state === 'unknown') return stateMessages.notLoadedExplanation();
  if (count > 0) return haTableMessages.rowsDropped({ count, cluster });
  if (state === 'unsupported') return haTableMessages.notSupported({ table: tableTitles[table] });
  switch (table) {
    case 'nodes':
      return haTableMessages.noNodes({ cluster });
    case 'resources':
      return haTableMessages.noResources({ cluster });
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
  neverLoaded: haTableMessages.notLoaded,
} as const;

/** Explains why a table's rows may be stale or incomplete. Returns `null` if they are current and complete. */
export function tableNotice(model: FleetModel, table: HaRecordTableId, entry: ClusterEntry): string | null {
  return sectionsNotice(model, entry, tableSections[table]);
}

/** Explains why rows from these sections may be stale or incomplete. Returns `null` if they are current and complete. */
export function sectionsNotice(
  model: FleetModel,
  { id, record, connection }: ClusterEntry,
  sections: readonly SectionName[],
): string | null {
  const cluster = nameText(record.name);
  const reason = model.staleReason(id);
  const lines = reason === null ? [] : [staleNotices[reason]({ cluster })];
  for (const section of sections.map((name) => record.sections[name])) {
    if (section.state === 'failed') {
      const error =
        section.error === null
          ? sectionStateView(section, '').explanation
          : explainFleetError(section.error, { connectionName: connection.name, clusterName: record.name })
              .summary;
      // If the cluster is stale, the first line already says so, and only the error is added.
      lines.push(reason === null ? haTableMessages.sectionFailed({ cluster, error }) : error);
    }
    if (section.droppedRows > 0)
      lines.push(haFieldMessages.droppedRows({ cluster, count: section.droppedRows }));
  }
  return lines.length === 0 ? null : [...new Set(lines)].join(' ');
}
