import { formatAge, formatBytes, formatPercent } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { UsageLevels } from '../../contract/model/thresholds.ts';
import { levelsOf } from '../../contract/model/usageLevel.ts';
import type { LineFact } from '../../contract/pages/page.ts';
import type { Cell, Column, Fact, TableModel, TableRow } from '../../contract/pages/pageElements.ts';
import { alarmKind } from '../../domain/alarms/alarmKinds.ts';
import { skippedCheckLabel } from '../../domain/alarms/rules/skippedChecks.ts';
import { outageCountsOn } from '../../domain/effective/effectiveState.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { allocatedMemoryBytes, memoryAllocation } from '../../domain/fleet/memoryHeadroom.ts';
import { isNodeOffline } from '../../domain/states/nodeStates.ts';
import { isProblemTone } from '../../domain/states/states.ts';
import { isClustered } from '../../domain/summary/fleetShape.ts';
import { capacityMessages } from '../capacity/capacityMessages.ts';
import { allocationCell, headroomCell } from '../capacity/memoryCells.ts';
import { clusterCard } from '../haStatus/haCards.ts';
import { emptyTableText, sectionsNotice } from '../haStatus/haTableNotices.ts';
import { tableRow } from '../haStatus/haTables.ts';
import { liveMap } from '../map/liveMap.ts';
import { buttons, columns, liveTable, pageButton, section } from '../pages/blocks.ts';
import type { PageServices } from '../pages/pageController.ts';
import { ProblemList } from '../problems/problemList.ts';
import { DiffedTable } from '../table/diffedTable.ts';
import { ratioCell } from '../table/tableCells.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { ClusterLoad } from './clusterLoad.ts';
import { clusterPageMessages as messages } from './clusterPageMessages.ts';
import type { ClusterTabView } from './clusterTabView.ts';

/** Creates the Nodes tab: its advisories, the map or a table of the nodes, their load, and the cluster's spare memory. */
export function nodesTab(services: PageServices, clusterId: string, onChange: () => void): ClusterTabView {
  const { model } = services;
  const load = new ClusterLoad(services, clusterId, onChange);
  const table = new DiffedTable(() => nodeTable(model, model.clusterEntry(clusterId)));
  const problems = new ProblemList(services, onChange);
  let showsTable = false;
  return {
    setVisible(isVisible) {
      load.setVisible(isVisible);
      problems.setVisible(isVisible);
    },
    dispose() {
      load.dispose();
      problems.dispose();
    },
    async handle(input) {
      if (input.name === 'toggleTable') showsTable = !showsTable;
      else if (problems.handles(input)) await problems.handle(input);
      onChange();
    },
    blocks: ({ entry }) => {
      const skipped = (entry.record.checks?.notChecked ?? []).map((check) => ({
        label: skippedCheckLabel(check),
        value: plainText(check.reason, 300),
      }));
      const { title, state, facts } = clusterCard(model, entry);
      return [
        showsTable ? liveTable('nodeList', clusterId, table) : { id: 'map', ...liveMap(model, entry) },
        {
          id: 'toggleTable',
          ...buttons(pageButton('toggleTable', showsTable ? messages.showMap() : messages.showTable())),
        },
        ...(problems.hasItems(entry) ? [problems.block([entry], { isBrief: true })] : []),
        ...load.blocks,

        columns(
          'details',
          section('capacity', capacityMessages.title(), {
            kind: 'facts',
            facts: [
              cellFact(messages.allocated(), allocationCell(memoryAllocation(model, clusterId))),
              ...(isClustered(entry)
                ? [cellFact(capacityMessages.headroom(), headroomCell(model, entry))]
                : []),
            ],
          }),
          section('clusterDetails', messages.details(), {
            kind: 'facts',
            facts: [{ label: title, line: [{ state }] }, ...facts],
          }),
        ),
        ...(skipped.length === 0
          ? []
          : [section('notChecked', alarmKind('notChecked').name, { kind: 'facts', facts: skipped })]),
      ];
    },
  };
}

/** Converts a table cell to a fact. Its hint is a tooltip, or a visible note if it describes a problem. */
function cellFact(label: string, { text, tone, hint = '' }: Cell): Fact | LineFact {
  return tone === undefined
    ? { label, value: text, hint }
    : { label, line: [{ coloredText: text, tone }, { note: hint }] };
}

const nodeColumns: readonly Column[] = [
  { id: 'node', title: commonMessages.node(), priority: 1 },
  { id: 'state', title: commonMessages.state(), priority: 1 },
  { id: 'guests', title: commonMessages.guests(), priority: 1, align: 'end' },
  { id: 'cpu', title: commonMessages.cpu(), priority: 1, align: 'end' },
  { id: 'memory', title: commonMessages.memory(), priority: 1, align: 'end' },
  { id: 'allocated', title: messages.allocatedColumn(), priority: 2, align: 'end' },
  { id: 'disk', title: messages.rootDisk(), priority: 2, align: 'end' },
  { id: 'uptime', title: messages.uptime(), priority: 2, align: 'end' },
];

function nodeTable(model: FleetModel, entry: ClusterEntry | undefined): TableModel {
  return {
    id: 'nodeList',
    title: commonMessages.nodes(),
    columns: nodeColumns,
    rows:
      entry === undefined
        ? []
        : [...model.index(entry.id).ids.node].flatMap((id) => nodeRow(model, entry, id)),
    emptyText: emptyTableText('nodes', entry),
    notice: entry === undefined ? null : sectionsNotice(model, entry, ['status', 'resources']),
    sortedBy: 'node',
    isAscending: true,
    groupings: [],
  };
}

/** Extends the HA tab's row for a node with more columns. Reusing the row keeps the state consistent on both tabs. */
function nodeRow(model: FleetModel, entry: ClusterEntry, id: string): TableRow[] {
  const node = model.node(id);
  const row = tableRow(model, 'nodes', id, entry);
  if (node === undefined || row === undefined) return [];
  const none: Cell = { text: '–', sort: -1 };
  const cells: Record<string, Cell> = {
    ...row.cells,
    ...(isNodeOffline(node) === true
      ? {
          cpu: none,
          memory: none,
          allocated: none,
          disk: none,
          uptime: none,
        }
      : onlineCells(model, entry, node)),
    ...outageCells(model, entry, node),
  };
  const searchText = [node.name, cells.state?.text].join('\n').toLowerCase();
  return [{ ...row, cells, searchText, hasProblem: row.hasProblem || isProblemTone(row.tone) }];
}

/** During an outage, shows the number of affected guests instead of the total. */
function outageCells(model: FleetModel, entry: ClusterEntry, node: ClusterNode): Record<string, Cell> {
  const [worst] = outageCountsOn(model, entry.id, node.name);
  return worst === undefined ? {} : { guests: { text: worst.text, tone: worst.tone, sort: worst.count } };
}

function onlineCells(model: FleetModel, entry: ClusterEntry, node: ClusterNode): Record<string, Cell> {
  const { maxMemoryBytes: max, uptimeSeconds } = node;
  const used = allocatedMemoryBytes(model, entry.id, node.name);
  return {
    allocated:
      used === null || !max
        ? allocationCell(null)
        : { ...allocationCell({ used, max }), text: formatPercent(used / max) },
    disk: diskCell(node, levelsOf(node, 'systemDisk', entry.record.thresholds)),
    uptime:
      uptimeSeconds === null
        ? { text: commonMessages.unknown(), sort: -1 }
        : { text: formatAge(uptimeSeconds * 1000), sort: uptimeSeconds },
  };
}

function diskCell({ diskBytes, maxDiskBytes }: ClusterNode, levels: UsageLevels): Cell {
  if (diskBytes === null || !maxDiskBytes) return ratioCell(null, levels, null);
  const hint = commonMessages.usedOfTotal({ used: formatBytes(diskBytes), total: formatBytes(maxDiskBytes) });
  return ratioCell(diskBytes / maxDiskBytes, levels, hint);
}
