import { formatNameList } from '../../base/format.ts';
import { groupBy } from '../../base/groupBy.ts';
import { plainText } from '../../base/text.ts';
import { guestTitle } from '../../contract/guestName.ts';
import type { PageBlock } from '../../contract/pages/page.ts';
import type { ActionMenu, Banner } from '../../contract/pages/pageElements.ts';
import type { StateView } from '../../contract/stateView.ts';
import { allClusters, clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
import { monitorsNodes, showsOnlyGuests, singleNodeOf } from '../../domain/summary/fleetShape.ts';
import { explainFleetError } from '../../domain/text/errorText.ts';
import { nameText } from '../../domain/text/labels.ts';
import { explainHiddenData } from '../../ha/checks/missingPrivileges.ts';
import { activityMessages } from '../activity/activityMessages.ts';
import { headerBanners } from '../banners/headerBanners.ts';
import { buttons, liveTable, pageButton, section, text, verdictBanner } from '../pages/blocks.ts';
import type { PageContent, TableSource } from '../pages/pageController.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { eventRowCount, type HistoryInput } from './eventTable.ts';
import { filterControls, kindMenu, rangeLabel } from './historyControls.ts';
import { type HistoryFilter, includesAllStates, selectedClusters, timeRangeOf } from './historyFilter.ts';
import { historyPageMessages } from './historyPageMessages.ts';
import { stripRows } from './stripRows.ts';
import type { TimeSpan } from './strips.ts';
import { axisTicks, formatTimestamp } from './timeText.ts';

/** Lays out the History page. */

/** Returns the page content: the filters, the state strips and the event table. */
export function historyContent(input: HistoryInput, events: TableSource): PageContent {
  const { model, filter, snapshot, nowMs } = input;
  const entries = selectedClusters(model, filter);
  const nameOf = (entry: ClusterEntry): string => clusterDisplayName(model, entry);
  const [firstEntry] = entries;
  const isSingleCluster = filter.cluster !== allClusters;
  const scope =
    isSingleCluster || singleNodeOf(model) !== undefined
      ? firstEntry === undefined
        ? historyPageMessages.unknownCluster()
        : nameOf(firstEntry)
      : commonMessages.allClusters();
  const range = rangeLabel(filter, nowMs);
  const subtitle =
    filter.guest === null
      ? historyPageMessages.subtitle({ scope, range })
      : historyPageMessages.subtitleForGuest({
          scope,
          guest: guestTitle(
            model.guest(model.guestId(isSingleCluster ? filter.cluster : '', filter.guest)) ?? {
              vmid: filter.guest,
            },
          ),
          range,
        });
  const count = eventRowCount(input);
  return {
    tab: historyPageMessages.tab({ subtitle }),
    title: historyPageMessages.title(),
    subtitle,
    state: [{ state: freshnessOf(input, entries) }],
    choices: filterControls(input, entries),
    buttons: [pageButton('export', historyPageMessages.export())],
    menus: [kindMenu(input), ...(input.runs === undefined ? [] : [journalMenu])],
    banners: [
      ...historyAlarmBanners(model, filter),
      ...connectionBanners(input, entries),
      ...gapBanners(input, entries),
    ],
    summary: snapshot.isLoading && count === 0 ? subtitle : historyPageMessages.summary({ subtitle, count }),
    blocks: [
      ...(input.runs == null ? [] : [section('runs', historyPageMessages.runsTitle(), input.runs)]),
      ...stateSection(input, entries),
      liveTable('events', JSON.stringify([filter, singleNodeOf(model)?.id]), events),
      ...[
        ...gapNotes(input, entries, 'period'),
        ...gapNotes(input, entries.filter(monitorsNodes), 'users'),
      ].map((note, index) => ({
        id: `gap${index}`,
        ...text([{ muted: note }]),
      })),
      ...(snapshot.hasMore
        ? [
            {
              id: 'more',
              ...buttons(
                pageButton(
                  'more',
                  historyPageMessages.loadOlder(),
                  snapshot.isLoading ? commonMessages.checking() : null,
                ),
              ),
            },
          ]
        : []),
    ],
  };
}

/** The commands for the audit journal. */
export const journalMenu: ActionMenu = {
  label: historyPageMessages.journal(),
  groups: [
    [
      pageButton('openJournal', activityMessages.openJournal()),
      pageButton('verifyJournal', activityMessages.verifyJournal()),
      pageButton('exportJournal', activityMessages.exportJournal()),
    ],
  ],
};

function stateSection(input: HistoryInput, entries: readonly ClusterEntry[]): PageBlock[] {
  const { model, filter, snapshot, nowMs } = input;
  if (!includesAllStates(filter)) return [];
  const { window, recordedFromMs } = visibleSpan(input, entries);
  const isPast = window.toMs < nowMs;
  const nameOf = (entry: ClusterEntry): string => clusterDisplayName(model, entry);
  const { strips, notice } = stripRows({
    model,
    entries,
    vmid: filter.guest,
    snapshot,
    window,
    isPast,
    nameOf,
  });
  if ((isPast || showsOnlyGuests(entries)) && strips.length === 0) return [];
  const time = recordedFromMs === null ? null : formatTimestamp(recordedFromMs, nowMs);
  return [
    section(
      'states',
      historyPageMessages.statesTitle(),
      { kind: 'strips', ...window, ticks: axisTicks(window.fromMs, window.toMs), strips },
      time === null ? null : text([{ muted: historyPageMessages.recordingStartedAt({ time }) }]),
      notice === null ? null : text([{ muted: notice }]),
    ),
  ];
}

/** Returns one sentence for each cause of a gap, with the clusters that it affects. */
function gapNotes(
  { model, snapshot }: HistoryInput,
  entries: readonly ClusterEntry[],
  reason: string,
): string[] {
  const gaps = entries.flatMap((entry) => {
    const messages = snapshot.gaps
      .filter((gap) => gap.connectionId === entry.connection.id && gap.cluster === entry.record.key)
      .flatMap((gap) => (gap.reason === reason ? plainText(gap.message) : []));
    return messages.map((message) => ({ message, name: clusterDisplayName(model, entry) }));
  });
  return [...groupBy(gaps, ({ message }) => message)].map(([message, rows]) =>
    historyPageMessages.gap({
      cluster: formatNameList(
        rows.map(({ name }) => name),
        5,
      ),
      message,
    }),
  );
}

/** A list of failures must not look complete while tasks are missing. */
function gapBanners(input: HistoryInput, entries: readonly ClusterEntry[]): Banner[] {
  // Without Sys.Audit on the nodes, Proxmox lists only the token's own tasks.
  const hidden = input.filter.isFailedOnly
    ? entries.flatMap(({ record }) => explainHiddenData(record, 'load') ?? [])
    : [];
  return [...gapNotes(input, entries, 'tasks'), ...new Set(hidden)].map((summary, index) =>
    verdictBanner(`timeline:gap${index}`, { tone: 'unknown', icon: 'question' }, summary),
  );
}

/** The shortest time span that the strips show. */
const minSpanMs = 2 * 60_000;

/**
 * Returns the selected range without the time before recording started, so that a short history is not squeezed
 * against the edge.
 */
function visibleSpan(
  { filter, snapshot, nowMs }: HistoryInput,
  entries: readonly ClusterEntry[],
): { readonly window: TimeSpan; readonly recordedFromMs: number | null } {
  const range = timeRangeOf(filter, nowMs);
  const fromMs = range.fromMs;
  const toMs = range.toMs ?? nowMs;
  const firstMs = Math.min(
    ...entries.flatMap(
      ({ connection, record }) => snapshot.recordedFromMs.get(`${connection.id}.${record.key}`) ?? [],
    ),
  );
  return Number.isFinite(firstMs) && firstMs > fromMs
    ? { window: { fromMs: Math.min(firstMs, toMs - minSpanMs), toMs }, recordedFromMs: firstMs }
    : { window: { fromMs, toMs }, recordedFromMs: null };
}

function freshnessOf({ model, filter, nowMs }: HistoryInput, entries: readonly ClusterEntry[]): StateView {
  if (filter.cluster === allClusters && singleNodeOf(model) === undefined)
    return stateView(
      historyPageMessages.clusterCount.message({ count: entries.length }),
      'neutral',
      'server',
      historyPageMessages.allClustersExplanation(),
    );
  const [firstEntry] = entries;
  if (firstEntry === undefined) return notReportedState(historyPageMessages.clusterNotConnected());
  return model.context(firstEntry.id, nowMs)?.freshness ?? notReportedState();
}

/** Returns the banners of the current alarms, without their buttons that open this page. */
export function historyAlarmBanners(model: FleetModel, { cluster, guest }: HistoryFilter): Banner[] {
  return headerBanners(model, cluster, guest).map((banner) => ({
    ...banner,
    buttons: banner.buttons.filter(({ action }) => action.kind !== 'timeline'),
  }));
}

function connectionBanners(
  { model, snapshot }: HistoryInput,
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
        summary: historyPageMessages.notSupported({ connection: name }),
        reason: historyPageMessages.notSupportedReason(),
        nextStep: historyPageMessages.notSupportedNextStep(),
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
      summary: historyPageMessages.loadFailed({ connection: name, reason: summary }),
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
