import type { Column, TableRow } from '../../contract/pages/pageElements.ts';
import { type StateView, toneRank } from '../../contract/stateView.ts';
import { displayedResourceState, displayedState } from '../../domain/effective/displayedState.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { MemberKind } from '../../domain/model/health.ts';
import { isProblemTone } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { menuTags } from '../operations/hiddenOperations.ts';
import { clusterLabelMessages } from '../text/clusterLabelMessages.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { failoverMessages } from './failoverMessages.ts';
import { haFieldMessages } from './haFieldMessages.ts';
import { haStatusMessages } from './haStatusMessages.ts';
import { cellsOf } from './haTableCells.ts';
import type { HaRecordTableId } from './haTableIds.ts';
import { haTableMessages } from './haTableMessages.ts';

/** Titles, columns and rows of the record tables on the HA tab. */

/** The kind of record that each table lists. */
export const tableKinds: Readonly<Record<HaRecordTableId, MemberKind>> = {
  nodes: 'node',
  resources: 'ha',
  rules: 'rule',
  groups: 'group',
};

export const tableTitles: Readonly<Record<HaRecordTableId, string>> = {
  nodes: commonMessages.nodes(),
  resources: clusterLabelMessages.haResources(),
  rules: clusterLabelMessages.rules(),
  groups: haStatusMessages.groups(),
};

export const tableColumns: Readonly<Record<HaRecordTableId, readonly Column[]>> = {
  nodes: [
    { id: 'node', title: commonMessages.node(), priority: 1 },
    { id: 'state', title: commonMessages.state(), priority: 1 },
    { id: 'lrm', title: haFieldMessages.lrm(), priority: 1 },
    { id: 'ha', title: haTableMessages.ha(), priority: 2, align: 'end' },
    { id: 'cpu', title: commonMessages.cpu(), priority: 2, align: 'end' },
    { id: 'memory', title: commonMessages.memory(), priority: 2, align: 'end' },
    { id: 'watchdog', title: haFieldMessages.watchdog(), priority: 3 },
    { id: 'guests', title: commonMessages.guests(), priority: 4, align: 'end' },
  ],
  resources: [
    { id: 'resource', title: haTableMessages.resource(), priority: 1 },
    { id: 'state', title: commonMessages.state(), priority: 1 },
    { id: 'node', title: commonMessages.node(), priority: 1 },
    { id: 'failoverTarget', title: failoverMessages.ifNodeFails(), priority: 1 },
    { id: 'requestedState', title: haFieldMessages.requestState(), priority: 2 },
    { id: 'constraints', title: haTableMessages.rulesAndGroup(), priority: 2 },
    { id: 'maxRestart', title: haFieldMessages.maxRestart(), priority: 4, align: 'end' },
    { id: 'maxRelocate', title: haFieldMessages.maxRelocate(), priority: 4, align: 'end' },
    { id: 'failback', title: haFieldMessages.failback(), priority: 3 },
    { id: 'comment', title: commonMessages.comment(), priority: 3 },
  ],
  rules: [
    { id: 'name', title: haTableMessages.rule(), priority: 1 },
    { id: 'state', title: commonMessages.state(), priority: 1 },
    { id: 'description', title: haFieldMessages.constraint(), priority: 1 },
    { id: 'members', title: haTableMessages.members(), priority: 2 },
    { id: 'strict', title: haFieldMessages.strict(), priority: 2 },
    { id: 'conflict', title: haTableMessages.conflict(), priority: 3 },
    { id: 'comment', title: commonMessages.comment(), priority: 3 },
  ],
  groups: [
    { id: 'name', title: haFieldMessages.group(), priority: 1 },
    { id: 'state', title: commonMessages.state(), priority: 1 },
    { id: 'nodes', title: commonMessages.nodes(), priority: 1 },
    { id: 'restricted', title: haFieldMessages.restricted(), priority: 2 },
    { id: 'nofailback', title: haTableMessages.noFailback(), priority: 2 },
    { id: 'comment', title: commonMessages.comment(), priority: 3 },
  ],
};

/** Returns the groupings that the user can choose from. */
export function tableGroupings(table: HaRecordTableId): { key: string; label: string }[] {
  return [
    ...(table === 'resources' ? [{ key: 'node', label: commonMessages.node() }] : []),
    { key: 'state', label: commonMessages.state() },
  ];
}

/** Builds one row of a table. Returns `undefined` if the record no longer exists. */
export function tableRow(
  model: FleetModel,
  table: HaRecordTableId,
  id: string,
  entry: ClusterEntry,
): TableRow | undefined {
  const state = rowState(model, id, entry);
  const base = model.health(id)?.state;
  if (state === undefined || base === undefined) return undefined;
  const cells = cellsOf(model, table, id, entry, state);
  if (cells === undefined) return undefined;
  const node = table === 'resources' ? (model.resource(id)?.node ?? commonMessages.unknown()) : '';
  return {
    id,
    tone: state.tone,
    hasProblem: toneRank[base.tone] >= toneRank.warn || isProblemTone(state.tone),
    groups: {
      state: state.shortLabel,
      ...(node === '' ? {} : { node: nameText(node) }),
    },
    cells,
    ...openAction(model, table, id, entry),
    menuTags: menuTags(model, id),
    searchText: Object.values(cells)
      .flatMap(({ text, detail }) => (detail === undefined ? text : [text, detail]))
      .join('\n')
      .toLowerCase(),
  };
}

function rowState(model: FleetModel, id: string, entry: ClusterEntry): StateView | undefined {
  const recordState = model.state(id);
  const resource = model.resource(id);
  return recordState === undefined || resource === undefined
    ? displayedState(model, id)
    : displayedResourceState(model, entry.id, resource, recordState);
}

function openAction(
  model: FleetModel,
  table: HaRecordTableId,
  id: string,
  entry: ClusterEntry,
): Pick<TableRow, 'open'> {
  if (table === 'nodes') return { open: { kind: 'open', id } };
  if (table !== 'resources') return { open: { kind: 'reveal', id } };
  const vmid = model.resource(id)?.vmid ?? null;
  return vmid === null ? {} : { open: { kind: 'open', id: model.guestId(entry.id, vmid) } };
}
