import { plural } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { FleetEventKind } from '../../contract/model/fleetEvent.ts';
import type { ChoicesBlock } from '../../contract/page.ts';
import type { Banner } from '../../contract/panels.ts';
import type { StateView } from '../../contract/stateView.ts';
import { clusterDisplayName, everyCluster } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
import { explainFleetError } from '../../domain/text/errorText.ts';
import { nameText } from '../../domain/text/labels.ts';
import { leadingBanners } from '../banners/leadingBanners.ts';
import { buttons, listChoice, liveTable, ownButton, section, text } from '../pages/blocks.ts';
import { clusterChoice } from '../pages/clusterChoice.ts';
import type { PageContent, TableSource } from '../pages/consolePage.ts';
import { kindWords } from './eventRows.ts';
import type { TimelineFacts } from './eventTable.ts';
import { stripRows } from './stripRows.ts';
import type { Span } from './strips.ts';
import {
  chosenClusters,
  rangeMs,
  type TimelineChoice,
  type TimelineRange,
  timelineRanges,
} from './timelineChoice.ts';
import { axisMarks, momentText } from './timeText.ts';

const rangeWords: Readonly<Record<TimelineRange, string>> = {
  tenMinutes: 'last 10 minutes',
  hour: 'last hour',
  sixHours: 'last 6 hours',
  day: 'last 24 hours',
  week: 'last 7 days',
  month: 'last 30 days',
};

/** What happened, as states over time and as events. */
export function timelineContent(facts: TimelineFacts, events: TableSource): PageContent {
  const { model, choice, picture, nowMs } = facts;
  const entries = chosenClusters(model, choice);
  const { window, recordedFromMs } = drawnSpan(facts, entries);
  const nameOf = (entry: ClusterEntry): string => clusterDisplayName(model, entry);
  const { strips, notice } = stripRows({ model, entries, vmid: choice.guest, picture, window, nameOf });
  const [only] = entries;
  const isAlone = choice.cluster !== everyCluster;
  const about = isAlone ? (only === undefined ? 'unknown cluster' : nameOf(only)) : 'all clusters';
  const guest = choice.guest === null ? '' : `, guest ${choice.guest}`;
  const subtitle = `${about}${guest}, ${rangeWords[choice.range]}`;
  const count = picture.events.length;
  return {
    tab: `Timeline ${subtitle}`,
    title: 'Timeline',
    subtitle,
    state: [{ state: freshnessOf(facts, entries) }],
    choices: [clusterChoice(model, choice.cluster), guestChoice(facts, entries), rangeChoice(choice)],
    buttons: [ownButton('export', 'Export…'), ownButton('refresh', 'Refresh')],
    banners: [...timelineAlarms(model, choice), ...bannersOf(facts, entries)],
    summary: picture.isReading && count === 0 ? subtitle : `${subtitle}: ${plural(count, 'event')}`,
    blocks: [
      {
        id: 'kinds',
        kind: 'choices',
        name: 'kind',
        legend: 'Kinds of events',
        form: 'several',
        options: (Object.keys(kindWords) as FleetEventKind[]).map((kind) => ({
          value: kind,
          label: kindWords[kind],
          isChosen: choice.kinds.includes(kind),
        })),
      },
      section(
        'states',
        'States over time',
        { kind: 'strips', ...window, marks: axisMarks(window.fromMs, window.toMs), strips },
        recordedFromMs === null
          ? null
          : text([{ quiet: `Recording started at ${momentText(recordedFromMs, nowMs)}.` }]),
        notice === null ? null : text([{ quiet: notice }]),
      ),
      liveTable('events', JSON.stringify(choice), events),
      ...(picture.hasMore
        ? [
            {
              id: 'more',
              ...buttons(ownButton('more', 'Read older events', picture.isReading ? 'reading' : null)),
            },
          ]
        : []),
    ],
  };
}

/** Strips show so much at the least, milliseconds. */
const shortestSpanMs = 2 * 60_000;

/** The chosen range, without the part before anything was recorded: it would squeeze a young record against the edge. */
function drawnSpan(
  { choice, picture, nowMs }: TimelineFacts,
  entries: readonly ClusterEntry[],
): { readonly window: Span; readonly recordedFromMs: number | null } {
  const fromMs = nowMs - rangeMs[choice.range];
  const firstMs = Math.min(
    ...entries.flatMap(
      ({ connection, record }) => picture.recordedFromMs.get(`${connection.id}.${record.key}`) ?? [],
    ),
  );
  return Number.isFinite(firstMs) && firstMs > fromMs
    ? { window: { fromMs: Math.min(firstMs, nowMs - shortestSpanMs), toMs: nowMs }, recordedFromMs: firstMs }
    : { window: { fromMs, toMs: nowMs }, recordedFromMs: null };
}

function freshnessOf({ model, choice, nowMs }: TimelineFacts, entries: readonly ClusterEntry[]): StateView {
  if (choice.cluster === everyCluster)
    return stateView(plural(entries.length, 'cluster'), 'calm', 'server', 'All known clusters.');
  const [only] = entries;
  if (only === undefined) return notReportedState('This cluster is not known now.');
  return model.context(only.id, nowMs)?.freshness ?? notReportedState();
}

/** Guests with events; the chosen one stays among them when nothing happened to it. */
function guestChoice(facts: TimelineFacts, entries: readonly ClusterEntry[]): ChoicesBlock {
  const chosen = facts.choice.guest === null ? '' : String(facts.choice.guest);
  const guests = guestsOf(facts, entries);
  const isMissing = chosen !== '' && !guests.some(({ value }) => value === chosen);
  return listChoice('guest', 'Guest', chosen, [
    { value: '', label: 'All guests' },
    ...(isMissing ? [{ value: chosen, label: chosen }] : []),
    ...guests,
  ]);
}

function rangeChoice({ range }: TimelineChoice): ChoicesBlock {
  return listChoice(
    'range',
    'Time',
    range,
    timelineRanges.map((value) => ({ value, label: rangeWords[value] })),
  );
}

/** Guests with events, by number. */
function guestsOf(
  { model, picture }: TimelineFacts,
  entries: readonly ClusterEntry[],
): { readonly value: string; readonly label: string }[] {
  const names = new Map<number, string | null>();
  for (const { event } of picture.events)
    if (event.vmid !== null) names.set(event.vmid, event.name ?? names.get(event.vmid) ?? null);
  const [only] = entries;
  return [...names]
    .sort(([a], [b]) => a - b)
    .map(([vmid, name]) => {
      const known =
        name ?? (only === undefined ? null : (model.guest(model.guestId(only.id, vmid))?.name ?? null));
      return { value: String(vmid), label: known === null ? String(vmid) : `${vmid} ${nameText(known)}` };
    });
}

/** What is wrong now, without the buttons that lead to this page. */
export function timelineAlarms(model: FleetModel, { cluster, guest }: TimelineChoice): Banner[] {
  return leadingBanners(model, cluster, guest).map((banner) => ({
    ...banner,
    buttons: banner.buttons.filter(({ action }) => action.kind !== 'timeline'),
  }));
}

function bannersOf({ model, picture }: TimelineFacts, entries: readonly ClusterEntry[]): readonly Banner[] {
  const connections = new Set(entries.map(({ connection }) => connection.id));
  const nameOf = (id: string): string => nameText(model.connection(id)?.name ?? id);
  const failures = [...picture.errors].map(([connectionId, error]): Banner => {
    const name = nameOf(connectionId);
    const id = `timeline:${connectionId}`;
    if (error.code === 'notOffered')
      return {
        id,
        tone: 'warn',
        icon: 'circle-slash',
        what: `${name}: this server keeps no timeline.`,
        why: 'It is another program or an older version.',
        next: 'Update the server, or read the clusters through the built-in aggregator.',
        buttons: [],
        sinceMs: null,
      };
    const { what, why, next, buttons } = explainFleetError(error, { connectionName: name, connectionId });
    return {
      id,
      tone: 'unknown',
      icon: 'history',
      what: `${name}: the timeline is not read. ${what}`,
      why,
      next,
      buttons,
      sinceMs: null,
    };
  });
  const notices = [...picture.notices].map(
    ([connectionId, notice]): Banner => ({
      id: `notice:${connectionId}`,
      tone: 'calm',
      icon: 'info',
      what: `${nameOf(connectionId)}: ${plainText(notice, 200)}`,
      why: null,
      next: null,
      buttons: [],
      sinceMs: null,
    }),
  );
  return [...failures, ...notices].filter(({ id }) => connections.has(id.slice(id.indexOf(':') + 1)));
}
