import { formatDay } from '../../base/formatTime.ts';
import { compareNatural } from '../../base/text.ts';
import { guestTitle } from '../../contract/guestName.ts';
import type { HistoryKind } from '../../contract/model/history.ts';
import type { ChoicesBlock } from '../../contract/pages/page.ts';
import type { ActionMenu } from '../../contract/pages/pageElements.ts';
import { allClusters, clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';
import { singleNodeOf, usesHa } from '../../domain/summary/fleetShape.ts';
import { nameText } from '../../domain/text/labels.ts';
import { dropdown, pageButton } from '../pages/blocks.ts';
import { clusterDropdown } from '../pages/clusterDropdown.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { kindLabels, recordedGuest } from './eventRows.ts';
import type { HistoryInput } from './eventTable.ts';
import { dayOf, type HistoryFilter, type HistoryRange, historyRanges, timeRangeOf } from './historyFilter.ts';
import { historyPageMessages } from './historyPageMessages.ts';

/** Builds the filter controls of the History page. */

const rangeLabels: Readonly<Record<HistoryRange, string>> = {
  tenMinutes: historyPageMessages.lastTenMinutes(),
  hour: historyPageMessages.lastHour(),
  sixHours: historyPageMessages.lastSixHours(),
  night: historyPageMessages.lastNight(),
  dates: historyPageMessages.dates(),
  day: historyPageMessages.lastDay(),
  week: historyPageMessages.lastWeek(),
  month: historyPageMessages.lastMonth(),
};

/** The prefix of a node among the options of the Object dropdown. */
const nodePrefix = 'node:';

/** Returns the name of a filter's time range. */
export function rangeLabel(filter: HistoryFilter, nowMs: number): string {
  if (filter.range !== 'dates') return rangeLabels[filter.range];
  const { fromMs, toMs } = timeRangeOf(filter, nowMs);
  return historyPageMessages.dateRange({ from: formatDay(fromMs), to: formatDay(toMs ?? nowMs) });
}

/** Returns the dropdowns for the cluster, object, person, result and time range. */
export function filterControls(input: HistoryInput, entries: readonly ClusterEntry[]): ChoicesBlock[] {
  const { model, filter, nowMs } = input;
  const { fromMs, toMs } = timeRangeOf(filter, nowMs);
  const ranges = historyRanges.map((value) => ({ value, label: rangeLabels[value] }));
  return [
    // Even the only cluster omits the server's own entries, so the way back to all must stay.
    {
      ...clusterDropdown(model, filter.cluster),
      ...(filter.cluster !== allClusters && { isRedundant: false }),
    },
    objectDropdown(input, entries),
    personDropdown(input),
    dropdown('result', historyPageMessages.resultColumn(), filter.isFailedOnly ? 'failed' : '', [
      { value: '', label: historyPageMessages.anyResult() },
      { value: 'failed', label: historyPageMessages.failedOnly() },
    ]),
    dropdown('range', commonMessages.timeRange(), filter.range, ranges),
    ...(filter.range === 'dates'
      ? [
          dateField('from', historyPageMessages.from(), fromMs),
          dateField('to', historyPageMessages.to(), toMs ?? nowMs),
        ]
      : []),
  ];
}

function dateField(name: string, legend: string, atMs: number): ChoicesBlock {
  const value = dayOf(atMs);
  return {
    kind: 'choices',
    name,
    legend,
    control: 'date',
    options: [{ value, label: value, isSelected: true }],
  };
}

/** Lists the nodes of a single cluster, and the guests that have events. The selected object is always listed. */
function objectDropdown(input: HistoryInput, entries: readonly ClusterEntry[]): ChoicesBlock {
  const { model, filter } = input;
  const { guest, guests, node } = filter;
  const selected =
    guests !== undefined ? 'guests' : node !== undefined ? nodePrefix + node : String(guest ?? '');
  const nodeIds = entries.length === 1 ? entries.flatMap(({ id }) => [...model.index(id).ids.node]) : [];
  const nodes = nodeIds.flatMap((id) => model.node(id)?.name ?? []).sort(compareNatural);
  const options = [
    { value: '', label: historyPageMessages.allGuests() },
    ...nodes.map((name) => ({ value: nodePrefix + name, label: nameText(name) })),
    ...guestOptions(input, entries),
  ];
  const label =
    guests === undefined ? (node ?? selected) : historyPageMessages.alarmGuests({ count: guests.length });
  if (!options.some(({ value }) => value === selected)) options.splice(1, 0, { value: selected, label });
  return dropdown('guest', historyPageMessages.object(), selected, options);
}

function personDropdown({ model, filter, snapshot, knownPeople = [] }: HistoryInput): ChoicesBlock {
  const names = new Set([
    ...knownPeople,
    ...peopleOf(snapshot),
    ...(filter.person === undefined ? [] : [filter.person]),
  ]);
  const people = dropdown('person', historyPageMessages.person(), filter.person ?? '', [
    { value: '', label: historyPageMessages.anyone() },
    ...[...names].sort(compareNatural).map((value) => ({ value, label: nameText(value) })),
  ]);
  const isAlone = singleNodeOf(model) !== undefined && names.size < 2 && filter.person === undefined;
  return { ...people, isRedundant: isAlone };
}

/** Returns the people who made the loaded changes. */
export function peopleOf({ events }: HistoryInput['snapshot']): Set<string> {
  return new Set(events.flatMap(({ event }) => event.actor ?? event.user ?? []));
}

const clusterKinds: readonly HistoryKind[] = ['quorum', 'master', 'arming', 'fencing', 'service', 'rule'];

/** Returns the menu of event types. Its label shows when some are hidden. */
export function kindMenu({ model, filter: { kinds } }: HistoryInput): ActionMenu {
  const host = singleNodeOf(model);
  const hasHa = host === undefined || usesHa(model, host);
  const all = (Object.keys(kindLabels) as HistoryKind[]).filter(
    (kind) => hasHa || !clusterKinds.includes(kind),
  );
  const entries = all.map((kind) => ({
    label: kindLabels[kind],
    isChecked: kinds.includes(kind),
    action: { kind: 'input', name: 'kind', value: kind } as const,
  }));
  const count = entries.filter(({ isChecked }) => isChecked).length;
  return {
    label:
      count === all.length
        ? historyPageMessages.eventTypes()
        : historyPageMessages.someEventTypes({ count, total: all.length }),
    groups: [
      [
        pageButton('allKinds', historyPageMessages.selectAll()),
        pageButton('noKinds', historyPageMessages.selectNone()),
      ],
      entries,
    ],
  };
}

/** With several clusters, only the guests with the latest events are listed. */
const maxFleetGuests = 30;

/** Returns the guests that have events. With several clusters, a value is `VMID@cluster`, because VMIDs repeat. */
function guestOptions(
  { model, snapshot }: HistoryInput,
  entries: readonly ClusterEntry[],
): { readonly value: string; readonly label: string }[] {
  const isFleet = entries.length > 1;
  const clusters = new Map(entries.map((entry) => [`${entry.connection.id} ${entry.record.key}`, entry]));
  const guests = new Map<string, { entry: ClusterEntry; vmid: number; name: string | null }>();
  for (const { connectionId, event } of snapshot.events.toReversed()) {
    const entry = clusters.get(`${connectionId} ${event.cluster}`);
    if (entry === undefined || event.vmid === null) continue;
    const value = isFleet ? `${event.vmid}@${entry.id}` : String(event.vmid);
    guests.set(value, { entry, vmid: event.vmid, name: guests.get(value)?.name ?? event.name });
  }
  return [...guests]
    .slice(0, isFleet ? maxFleetGuests : undefined)
    .sort(([, a], [, b]) => compareNatural(a.entry.id, b.entry.id) || a.vmid - b.vmid)
    .map(([value, { entry, vmid, name }]) => {
      const guest = guestTitle(recordedGuest(vmid, name, model.guest(model.guestId(entry.id, vmid))));
      const cluster = clusterDisplayName(model, entry);
      return { value, label: isFleet ? historyPageMessages.guestInCluster({ guest, cluster }) : guest };
    });
}

/** Returns the part of the filter that an option of the Object dropdown sets, or `null` if it sets none. */
export function parseObjectOption(value: string): Partial<HistoryFilter> | null {
  if (value.startsWith(nodePrefix)) return { node: value.slice(nodePrefix.length) };
  const [, vmid, cluster] = /^(\d*)(?:@(.+))?$/.exec(value) ?? [];
  if (vmid === undefined) return null;
  return { guest: vmid === '' ? null : Number(vmid), ...(cluster !== undefined && { cluster }) };
}
