import { plainText } from '../../base/text.ts';
import { guestLabel } from '../../contract/guestName.ts';
import type { FleetEventKind } from '../../contract/model/fleetEvent.ts';
import type { ChoicesBlock } from '../../contract/page.ts';
import type { ActionMenu, Banner } from '../../contract/pageElements.ts';
import type { StateView } from '../../contract/stateView.ts';
import { allClusters, clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
import { explainFleetError } from '../../domain/text/errorText.ts';
import { nameText } from '../../domain/text/labels.ts';
import { headerBanners } from '../banners/headerBanners.ts';
import { buttons, dropdown, liveTable, pageButton, section, text } from '../pages/blocks.ts';
import { clusterDropdown } from '../pages/clusterDropdown.ts';
import type { PageContent, TableSource } from '../pages/pageController.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { kindLabels, recordedGuestLabel } from './eventRows.ts';
import { eventRowCount, type TimelineInput } from './eventTable.ts';
import { stripRows } from './stripRows.ts';
import type { TimeSpan } from './strips.ts';
import {
  rangeMs,
  selectedClusters,
  type TimelineFilter,
  type TimelineRange,
  timelineRanges,
} from './timelineFilter.ts';
import { timelinePageMessages } from './timelinePageMessages.ts';
import { axisTicks, formatTimestamp } from './timeText.ts';

/** Lays out the timeline page. */

const rangeLabels: Readonly<Record<TimelineRange, string>> = {
  tenMinutes: timelinePageMessages.lastTenMinutes(),
  hour: timelinePageMessages.lastHour(),
  sixHours: timelinePageMessages.lastSixHours(),
  day: timelinePageMessages.lastDay(),
  week: timelinePageMessages.lastWeek(),
  month: timelinePageMessages.lastMonth(),
};

/** Returns the page content: the filters, the state strips and the event table. */
export function timelineContent(input: TimelineInput, events: TableSource): PageContent {
  const { model, filter, snapshot, nowMs } = input;
  const entries = selectedClusters(model, filter);
  const { window, recordedFromMs } = visibleSpan(input, entries);
  const nameOf = (entry: ClusterEntry): string => clusterDisplayName(model, entry);
  const { strips, notice } = stripRows({ model, entries, vmid: filter.guest, snapshot, window, nameOf });
  const [firstEntry] = entries;
  const isSingleCluster = filter.cluster !== allClusters;
  const scope = isSingleCluster
    ? firstEntry === undefined
      ? timelinePageMessages.unknownCluster()
      : nameOf(firstEntry)
    : commonMessages.allClusters();
  const range = rangeLabels[filter.range];
  const subtitle =
    filter.guest === null
      ? timelinePageMessages.subtitle({ scope, range })
      : timelinePageMessages.subtitleForGuest({
          scope,
          guest: guestLabel(
            model.guest(model.guestId(isSingleCluster ? filter.cluster : '', filter.guest)) ?? {
              vmid: filter.guest,
            },
          ),
          range,
        });
  const count = eventRowCount(input);
  return {
    tab: timelinePageMessages.tab({ subtitle }),
    title: timelinePageMessages.title(),
    subtitle,
    state: [{ state: freshnessOf(input, entries) }],
    choices: [clusterDropdown(model, filter.cluster), guestDropdown(input, entries), rangeDropdown(filter)],
    buttons: [
      pageButton('export', timelinePageMessages.export()),
      pageButton('refresh', commonMessages.refresh()),
    ],
    menus: [kindMenu(filter)],
    banners: [...timelineAlarmBanners(model, filter), ...connectionBanners(input, entries)],
    summary: snapshot.isLoading && count === 0 ? subtitle : timelinePageMessages.summary({ subtitle, count }),
    blocks: [
      section(
        'states',
        timelinePageMessages.statesTitle(),
        { kind: 'strips', ...window, ticks: axisTicks(window.fromMs, window.toMs), strips },
        recordedFromMs === null
          ? null
          : text([
              {
                muted: timelinePageMessages.recordingStartedAt({
                  time: formatTimestamp(recordedFromMs, nowMs),
                }),
              },
            ]),
        notice === null ? null : text([{ muted: notice }]),
      ),
      liveTable('events', JSON.stringify(filter), events),
      ...(snapshot.hasMore
        ? [
            {
              id: 'more',
              ...buttons(
                pageButton(
                  'more',
                  timelinePageMessages.loadOlder(),
                  snapshot.isLoading ? timelinePageMessages.loading() : null,
                ),
              ),
            },
          ]
        : []),
    ],
  };
}

/** The shortest time span that the strips show. */
const minSpanMs = 2 * 60_000;

/**
 * Returns the selected range without the time before recording started, so that a short history is not squeezed
 * against the edge.
 */
function visibleSpan(
  { filter, snapshot, nowMs }: TimelineInput,
  entries: readonly ClusterEntry[],
): { readonly window: TimeSpan; readonly recordedFromMs: number | null } {
  const fromMs = nowMs - rangeMs[filter.range];
  const firstMs = Math.min(
    ...entries.flatMap(
      ({ connection, record }) => snapshot.recordedFromMs.get(`${connection.id}.${record.key}`) ?? [],
    ),
  );
  return Number.isFinite(firstMs) && firstMs > fromMs
    ? { window: { fromMs: Math.min(firstMs, nowMs - minSpanMs), toMs: nowMs }, recordedFromMs: firstMs }
    : { window: { fromMs, toMs: nowMs }, recordedFromMs: null };
}

function freshnessOf({ model, filter, nowMs }: TimelineInput, entries: readonly ClusterEntry[]): StateView {
  if (filter.cluster === allClusters)
    return stateView(
      timelinePageMessages.clusterCount.message({ count: entries.length }),
      'neutral',
      'server',
      timelinePageMessages.allClustersExplanation(),
    );
  const [firstEntry] = entries;
  if (firstEntry === undefined) return notReportedState(timelinePageMessages.clusterNotConnected());
  return model.context(firstEntry.id, nowMs)?.freshness ?? notReportedState();
}

/** Lists the guests that have events. The selected guest stays in the list even if it has none. */
function guestDropdown(input: TimelineInput, entries: readonly ClusterEntry[]): ChoicesBlock {
  const selected = input.filter.guest === null ? '' : String(input.filter.guest);
  const guests = guestOptions(input, entries);
  const isMissing = selected !== '' && !guests.some(({ value }) => value === selected);
  return dropdown('guest', commonMessages.guest(), selected, [
    { value: '', label: timelinePageMessages.allGuests() },
    ...(isMissing ? [{ value: selected, label: selected }] : []),
    ...guests,
  ]);
}

/** Returns the menu of event types. Its label shows when some are hidden. */
function kindMenu({ kinds }: TimelineFilter): ActionMenu {
  const all = Object.keys(kindLabels) as FleetEventKind[];
  const entries = all.map((kind) => ({
    label: kindLabels[kind],
    isChecked: kinds.includes(kind),
    action: { kind: 'input', name: 'kind', value: kind } as const,
  }));
  const count = entries.filter(({ isChecked }) => isChecked).length;
  return {
    label:
      count === all.length
        ? timelinePageMessages.eventTypes()
        : timelinePageMessages.someEventTypes({ count, total: all.length }),
    groups: [
      [
        pageButton('allKinds', timelinePageMessages.selectAll()),
        pageButton('noKinds', timelinePageMessages.selectNone()),
      ],
      entries,
    ],
  };
}

function rangeDropdown({ range }: TimelineFilter): ChoicesBlock {
  return dropdown(
    'range',
    commonMessages.timeRange(),
    range,
    timelineRanges.map((value) => ({ value, label: rangeLabels[value] })),
  );
}

/** Returns the guests that have events, sorted by VMID. */
function guestOptions(
  { model, snapshot }: TimelineInput,
  entries: readonly ClusterEntry[],
): { readonly value: string; readonly label: string }[] {
  const names = new Map<number, string | null>();
  for (const { event } of snapshot.events)
    if (event.vmid !== null) names.set(event.vmid, event.name ?? names.get(event.vmid) ?? null);
  const [firstEntry] = entries;
  return [...names]
    .sort(([a], [b]) => a - b)
    .map(([vmid, name]) => {
      const current = firstEntry && model.guest(model.guestId(firstEntry.id, vmid));
      return {
        value: String(vmid),
        label: recordedGuestLabel(vmid, name, current),
      };
    });
}

/** Returns the banners of the current alarms, without their buttons that open this page. */
export function timelineAlarmBanners(model: FleetModel, { cluster, guest }: TimelineFilter): Banner[] {
  return headerBanners(model, cluster, guest).map((banner) => ({
    ...banner,
    buttons: banner.buttons.filter(({ action }) => action.kind !== 'timeline'),
  }));
}

function connectionBanners(
  { model, snapshot }: TimelineInput,
  entries: readonly ClusterEntry[],
): readonly Banner[] {
  const connections = new Set(entries.map(({ connection }) => connection.id));
  const nameOf = (id: string): string => nameText(model.connection(id)?.name ?? id);
  const failures = [...snapshot.errors].map(([connectionId, error]): Banner => {
    const name = nameOf(connectionId);
    const id = `timeline:${connectionId}`;
    if (error.code === 'unsupported')
      return {
        id,
        tone: 'warn',
        icon: 'circle-slash',
        summary: timelinePageMessages.notSupported({ connection: name }),
        reason: timelinePageMessages.notSupportedReason(),
        nextStep: timelinePageMessages.notSupportedNextStep(),
        buttons: [],
        sinceMs: null,
      };
    const { summary, cause, nextStep, buttons } = explainFleetError(error, {
      connectionName: name,
      connectionId,
    });
    return {
      id,
      tone: 'unknown',
      icon: 'history',
      summary: timelinePageMessages.loadFailed({ connection: name, reason: summary }),
      reason: cause,
      nextStep,
      buttons,
      sinceMs: null,
    };
  });
  const notices = [...snapshot.notices].map(
    ([connectionId, notice]): Banner => ({
      id: `notice:${connectionId}`,
      tone: 'neutral',
      icon: 'info',
      summary: `${nameOf(connectionId)}: ${plainText(notice, 200)}`,
      reason: null,
      nextStep: null,
      buttons: [],
      sinceMs: null,
    }),
  );
  return [...failures, ...notices].filter(({ id }) => connections.has(id.slice(id.indexOf(':') + 1)));
}
