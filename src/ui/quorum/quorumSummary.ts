import { formatAge, plural } from '../../base/format.ts';
import type { Quorum } from '../../contract/model/cluster.ts';
import { type Alarm, isStanding } from '../../domain/alarms/alarm.ts';
import { alarmKind } from '../../domain/alarms/alarmKinds.ts';
import { joinedNews, newsText, steadyNews, tickOf } from '../../domain/alarms/alarmText.ts';
import { nameIn } from '../../domain/alarms/guestNames.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { ClusterContext } from '../../domain/model/clusterContext.ts';
import { placedNews } from '../../domain/notifications/placedNews.ts';
import { marginText, voteFigures } from '../../domain/states/quorumStates.ts';
import { stateText } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { type CommandLink, editorCommandLink, iconFreeText, markdownText } from '../text/markdown.ts';

/** What the status bar item shows. */
export interface QuorumSummary {
  /** Label with its icon as `$(icon)`; names in it cannot form icons. */
  readonly text: string;
  readonly background: 'none' | 'warning' | 'error';
  /** Whole sentence without ticking numbers. */
  readonly accessibleLabel: string;
  /** The alarms, then a table of the first twelve clusters with command links. */
  readonly tooltipMarkdown: string;
  /** What a click does. */
  readonly target: { readonly command: string; readonly argument: string | undefined };
  /** False until there is a connection. */
  readonly visible: boolean;
  /** Delay after which the text is due again, milliseconds; `null` when it waits for the next change. */
  readonly nextTickMs: number | null;
}

const tooltipRows = 12;
const tooltipAlarms = 8;

/** The loudest alarm over all connections in one line, or how well everything is. */
export function summarizeQuorum(
  model: FleetModel,
  nowMs: number,
  link: CommandLink = editorCommandLink,
): QuorumSummary {
  const alarms = model.alarms.all();
  const news = model.alarms.leading().filter((alarm) => !isStanding(alarm));
  const [first] = news;
  const shown = first === undefined ? calmLabel(model, nowMs) : alarmLabel(model, news, first, nowMs);
  return {
    ...shown,
    tooltipMarkdown: tooltip(model, alarms, nowMs, link),
    visible: model.connections.length > 0,
  };
}

type Label = Omit<QuorumSummary, 'tooltipMarkdown' | 'visible'>;

/** The editor cuts an item at two fifths of the window, so the news stand first and nothing long follows them. */
function alarmLabel(model: FleetModel, alarms: readonly Alarm[], loudest: Alarm, nowMs: number): Label {
  const { alarm: first, count } = joinedNews(alarms) ?? { alarm: loudest, count: 1 };
  const isAlone = leadingClusters(model).length === 1;
  const news = newsText(first, nowMs);
  const rest = alarms.filter(({ acknowledged }) => acknowledged === null).length - count;
  const place = isAlone && first.subject !== null ? news : placedNews(model, first, news);
  const isSeen = first.acknowledged !== null;
  // A lost node that a colleague has acknowledged must not vanish behind a trifle.
  const seen = isSeen ? 0 : alarms.filter(({ acknowledged }) => acknowledged !== null).length;
  const text = [
    `${place}${isAlone ? firstGuests(first) : ''}`,
    ...(rest > 0 ? [plural(rest, 'more alarm')] : []),
    ...(seen > 0 ? [`${seen} acknowledged`] : []),
  ].join(' · ');
  return {
    text: `${isSeen ? '$(bell-slash) acknowledged ·' : `$(${first.icon})`} ${iconFreeText(text)}${isAllSimulated(model) ? ' · demo' : ''}`,
    background: backgroundOf(first),
    accessibleLabel: `Proxbox: ${isSeen ? 'acknowledged, ' : ''}${placedNews(model, first, steadyNews(first)).replaceAll(' · ', ', ')}. ${first.meaning}${rest > 0 ? ` ${plural(rest, 'other alarm')}.` : ''}${seen > 0 ? ` ${seen} acknowledged.` : ''}`,
    target:
      first.clusterId === null
        ? { command: 'proxbox.connection.test', argument: first.connectionId }
        : { command: 'proxbox.cluster.openHaStatus', argument: first.clusterId },
    nextTickMs: tickOf(first, nowMs),
  };
}

/** ": db-01, web-1, …": who suffers, where the news have not named them and nothing else needs the room. */
function firstGuests({ subject, cost, guests }: Alarm): string {
  const names = guests.slice(0, 2).map(({ label }) => nameIn(label));
  if (cost === null || names.some((name) => `${subject} ${cost}`.includes(name))) return '';
  return names.length === 0 ? '' : `: ${names.join(', ')}${guests.length > names.length ? ', …' : ''}`;
}

function isAllSimulated({ connections }: FleetModel): boolean {
  return connections.every(({ kind }) => kind === 'demo');
}

/** Simulated clusters lead only where there are no others. */
function leadingClusters(model: FleetModel): readonly ClusterEntry[] {
  return isAllSimulated(model)
    ? model.clusters()
    : model.clusters().filter(({ connection }) => connection.kind !== 'demo');
}

/** Red for what is red in tree and pages, yellow for what is about to fail, nothing for what was acknowledged. */
function backgroundOf({ tone, kind, acknowledged }: Alarm): QuorumSummary['background'] {
  if (acknowledged !== null) return 'none';
  if (tone === 'fail') return 'error';
  return alarmKind(kind).isUrgentWarning === true ? 'warning' : 'none';
}

function calmLabel(model: FleetModel, nowMs: number): Label {
  const isDemo = isAllSimulated(model);
  const entries = leadingClusters(model);
  const contexts = entries.flatMap((entry) => {
    const context = model.context(entry.id, nowMs);
    return context === undefined ? [] : [{ entry, context }];
  });
  const reading = readingName(model, contexts);
  const open = (argument: string | undefined): Label['target'] =>
    argument === undefined
      ? { command: 'proxbox.connection.add', argument }
      : { command: 'proxbox.cluster.openHaStatus', argument };
  const label = (
    icon: string,
    text: string,
    argument?: string,
    spoken = text,
    nextTickMs: number | null = null,
  ): Label => ({
    text: `$(${icon}) ${iconFreeText(text)}`,
    background: 'none',
    accessibleLabel: `Proxbox quorum: ${spoken.replaceAll(' · ', ', ')}`,
    target: open(argument),
    nextTickMs,
  });
  if (reading !== null)
    return label(
      'loading~spin',
      `Reading ${reading}…`,
      contexts[0]?.entry.id,
      `${reading} is being read`,
      1_000,
    );
  const [first] = [...contexts].sort((a, b) => marginRank(a.context) - marginRank(b.context));
  if (first === undefined) return label('circle-large-outline', 'No clusters');
  const { quorum } = first.context;
  const name = clusterDisplayName(model, first.entry);
  const isStandalone = first.context.cluster.quorum.state === 'standalone';
  const text =
    contexts.length === 1
      ? isStandalone
        ? `${name} ${quorum.label}`
        : quorum.label
      : isStandalone
        ? `${plural(contexts.length, 'node')} standalone`
        : `${plural(contexts.length, 'cluster')} · ${name} ${marginText(first.context.cluster.quorum.margin)}`;
  return label(
    isDemo ? 'beaker' : quorum.icon,
    `${isDemo ? 'demo · ' : ''}${text}`,
    first.entry.id,
    `${isDemo ? 'demo, ' : ''}${name}, ${quorum.label}`,
  );
}

/** A margin that nobody reports is mentioned before a small one, lone nodes last. */
function marginRank({ cluster }: ClusterContext): number {
  const { state, margin } = cluster.quorum;
  return state === 'standalone' ? Number.POSITIVE_INFINITY : (margin ?? -1);
}

/** What is still being read for the first time. */
function readingName(
  model: FleetModel,
  contexts: readonly {
    readonly entry: ClusterEntry;
    readonly context: ClusterContext;
  }[],
): string | null {
  const cluster = contexts.find(({ context }) => context.lastKnown === 'neverRead');
  if (cluster !== undefined) return clusterDisplayName(model, cluster.entry);
  const server = model.connections.find(({ connection }) => {
    const isEmpty = connection.store.list('clusters').size === 0;
    return connection.store.isMissingClusters || (isEmpty && connection.state.kind !== 'live');
  });
  return server === undefined ? null : nameText(server.name);
}

function tooltip(model: FleetModel, alarms: readonly Alarm[], nowMs: number, link: CommandLink): string {
  const entries = model.clusters();
  if (entries.length === 0 && alarms.length === 0) return 'No clusters are known.';
  const [first] = alarms;
  const rest = entries.slice(tooltipRows);
  const allWell = rest.every(({ id }) => model.lastKnown(id) === null && model.alarms.of(id).length === 0);
  const shownId = first === undefined ? entries[0]?.id : first.clusterId;
  const links = [
    ...(shownId == null
      ? [link('Test Connection', 'proxbox.connection.test', first?.connectionId)]
      : [
          link('HA Status', 'proxbox.cluster.openHaStatus', shownId),
          link('What If', 'proxbox.cluster.whatIf', shownId),
        ]),
    link('Refresh', 'proxbox.view.refresh'),
    ...(first !== undefined && first.acknowledged === null
      ? [link('Acknowledge', 'proxbox.quorum.acknowledge')]
      : []),
    link('Open Log', 'proxbox.view.openLog'),
  ];
  return [
    ...alarmLines(model, alarms, nowMs),
    ...(entries.length === 0
      ? []
      : [
          '| Cluster | Quorum | Votes | Margin | If a node fails | HA | Seen by | Age |',
          '|:--|:--|:--|:--|:--|:--|:--|--:|',
          ...entries.slice(0, tooltipRows).map(({ id }) => tooltipRow(model, id, nowMs)),
          ...(rest.length === 0 ? [] : ['', `and ${rest.length} more${allWell ? ', all well' : ''}.`]),
        ]),
    '',
    links.join(' · '),
  ].join('\n');
}

/** Each alarm with what it means; times in it are absolute, because the hover stands still. */
function alarmLines(model: FleetModel, alarms: readonly Alarm[], nowMs: number): string[] {
  if (alarms.length === 0) return [];
  const lines = alarms.slice(0, tooltipAlarms).map((alarm) => {
    const news = markdownText(placedNews(model, alarm, newsText(alarm, nowMs)), 200);
    const by =
      alarm.acknowledged === null ? '' : ` *acknowledged by ${markdownText(alarm.acknowledged.by, 60)}*`;
    return `- **${news}**${by}: ${markdownText(alarm.meaning, 400)}`;
  });
  const more = alarms.length - tooltipAlarms;
  return [...lines, ...(more > 0 ? [`- and ${plural(more, 'more alarm')}`] : []), ''];
}

function tooltipRow(model: FleetModel, clusterId: string, nowMs: number): string {
  const context = model.context(clusterId, nowMs);
  const entry = model.clusterEntry(clusterId);
  if (context === undefined || entry === undefined) return '';
  const { quorum, readAtMs } = context;
  const record = context.cluster.quorum;
  const isStandalone = record.state === 'standalone';
  const [head = ''] = quorum.label.split(' · ');
  const word = head.replace(/ \d+(\/\d+| votes)?$/, '');
  const cells = [
    unbroken(markdownText(clusterDisplayName(model, entry), 60)),
    // An icon lets go of the word behind it even at a space that does not break.
    `$(${quorum.icon})\u2060${unbroken(` ${markdownText(word)}`)}`,
    isStandalone ? '–' : votesText(record),
    isStandalone ? '–' : record.margin === null ? 'unknown' : String(record.margin).replace('-', '\\-'),
    isStandalone
      ? '–'
      : markdownText(model.survival(clusterId)?.badge.replace(' any one node', '') ?? 'checking', 80),
    markdownText(stateText(context.fencing, nowMs)),
    seenBy(record),
    readAtMs === null ? 'never' : formatAge(nowMs - readAtMs),
  ];
  return `| ${cells.join(' | ')} |`;
}

/** "3 of 3, need 2", which may only be cut between the two. */
function votesText(quorum: Quorum): string {
  return voteFigures(quorum)
    .split(', ')
    .map((part) => unbroken(markdownText(part)))
    .join(', ');
}

/** Keeps a short text on one line: the hover is narrow, and a name cut at its hyphen reads like two. */
function unbroken(text: string): string {
  return text.length > 24 ? text : text.replaceAll(' ', '\u00a0').replaceAll('-', '-\u2060');
}

function seenBy({ answeringNode, state }: Quorum): string {
  if (answeringNode === null) return 'not reported';
  const node = unbroken(markdownText(answeringNode, 60));
  return state === 'notQuorate' ? `${node} (minority)` : node;
}
