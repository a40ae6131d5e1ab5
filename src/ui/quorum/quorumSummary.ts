import { formatAge } from '../../base/format.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import type { CommandId } from '../../contract/commandIds.ts';
import type { Quorum } from '../../contract/model/cluster.ts';
import type { Alarm } from '../../domain/alarms/alarm.ts';
import { severityOf } from '../../domain/alarms/alarm.ts';
import { alarmKind } from '../../domain/alarms/alarmKinds.ts';
import { canBeHeadline, countedAlarms, needsAttention } from '../../domain/alarms/alarmProminence.ts';
import {
  acknowledgedCountText,
  acknowledgementText,
  severityCountsText,
} from '../../domain/alarms/alarmStatus.ts';
import {
  alarmHeadline,
  mergeLeadingAlarms,
  nextUpdateMs,
  staticHeadline,
} from '../../domain/alarms/alarmText.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { ClusterContext } from '../../domain/model/clusterContext.ts';
import { headlineWithCluster } from '../../domain/notifications/clusterHeadline.ts';
import { quorumStateMessages } from '../../domain/states/quorumStateMessages.ts';
import { formatVoteCounts, marginText } from '../../domain/states/quorumStates.ts';
import { stateText } from '../../domain/states/states.ts';
import { clusterHealth, isPartlyChecked } from '../../domain/summary/clusterHealth.ts';
import { clusterStats } from '../../domain/summary/clusterStats.ts';
import { isClustered } from '../../domain/summary/fleetShape.ts';
import { nameText } from '../../domain/text/labels.ts';
import { clusterLabelMessages } from '../text/clusterLabelMessages.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { type CommandLink, editorCommandLink, escapeIcons, escapeMarkdown } from '../text/markdown.ts';
import { rollingProgressText } from '../text/rollingProgress.ts';
import { statusBarMessages } from './statusBarMessages.ts';

/** Summarizes the alarms and the quorum of all connections for the status bar. */

/** The content of the status bar item. */
export interface QuorumSummary {
  /** The label, with its icon as `$(icon)`. Icon syntax in names is escaped. */
  readonly text: string;
  readonly background: 'none' | 'warning' | 'error';
  /** The label for screen readers, without elapsed times. */
  readonly accessibleLabel: string;
  /** The alarms, then a table of the first twelve clusters with command links. */
  readonly tooltipMarkdown: string;
  /** The command that a click runs. */
  readonly target: { readonly command: CommandId; readonly argument: string | undefined };
  /** False until there is a connection. */
  readonly visible: boolean;
  /** The delay until the text must be updated, or `null` if it only changes with the model. */
  readonly nextTickMs: number | null;
}

/** Details that would make the item longer are left to the tooltip, because VS Code cuts them off mid-word. */
const maxTextLength = 76;
const maxTooltipRows = 12;
const maxTooltipAlarms = 8;
const tooltipColumns = [
  commonMessages.cluster(),
  clusterLabelMessages.quorum(),
  clusterLabelMessages.votes(),
  statusBarMessages.spareVotes(),
  statusBarMessages.nodeFailure(),
  statusBarMessages.ha(),
  clusterLabelMessages.reportedBy(),
  statusBarMessages.age(),
];

/** Summarizes all connections for the status bar: the most severe alarm, or else the quorum status. */
export function summarizeQuorum(
  model: FleetModel,
  nowMs: number,
  link: CommandLink = editorCommandLink,
): QuorumSummary {
  const alarms = model.alarms.all().filter(needsAttention);
  const prominentAlarms = model.alarms.prominentAlarms();
  const statusLabel =
    alarmLabel(model, prominentAlarms, nowMs) ??
    appendAlarmCounts(rollingLabel(model) ?? healthyLabel(model, nowMs), prominentAlarms);
  return {
    ...statusLabel,
    tooltipMarkdown: tooltip(model, alarms, nowMs, link),
    visible: model.connections.length > 0,
  };
}

type Label = Omit<QuorumSummary, 'tooltipMarkdown' | 'visible'>;

/**
 * Builds the label for active alarms. The headline comes first, because VS Code truncates a status bar item at 40% of
 * the window width. Returns `null` if no alarm can be the headline.
 */
function alarmLabel(model: FleetModel, alarms: readonly Alarm[], nowMs: number): Label | null {
  const active = alarms.filter(canBeHeadline);
  // A failed connection can last until its settings are fixed, and must not hide new problems elsewhere.
  const news = active.filter((alarm) => alarm.kind !== 'connection' && severityOf(alarm) !== 'info');
  const leading = mergeLeadingAlarms(news.length > 0 ? news : active);
  if (leading === null) return null;
  const { alarm: first, count } = leading;
  const isSingleCluster = primaryClusters(model).length === 1;
  const otherAlarmCount = countedAlarms(alarms).length - (severityOf(first) === 'info' ? 0 : count);
  const isQuorumAtRisk = count > 1 && model.cluster(first.clusterId ?? '')?.quorum.margin === 0;
  const more = [
    '',
    ...(isQuorumAtRisk ? [statusBarMessages.quorumAtRisk()] : []),
    ...(otherAlarmCount > 0 ? [statusBarMessages.moreAlarms({ count: otherAlarmCount })] : []),
  ].join(' · ');
  const room = maxTextLength - more.length;
  const titleOf = (headline: string): string =>
    isSingleCluster && first.subject !== null ? headline : headlineWithCluster(model, first, headline);
  // The headline gives way to the count, so that several alarms never look like one.
  const title =
    [alarmHeadline(first, nowMs), staticHeadline(first)]
      .map(titleOf)
      .find(({ length }) => more === '' || length <= room) ??
    plainText(titleOf(staticHeadline({ ...first, impact: null })), room);
  const rolling = rollingProgressText(model.cluster(first.clusterId ?? ''));
  const acknowledged = acknowledgedCountText(alarms);
  const parts = [
    title,
    ...(rolling === null ? [] : [rolling]),
    ...(acknowledged === null ? [] : [acknowledged]),
  ];
  const text = parts.reduce((shown, part) =>
    `${shown} · ${part}`.length > room ? shown : `${shown} · ${part}`,
  );
  return {
    text: `$(${first.icon}) ${escapeIcons(text)}${more}${isAllSimulated(model) ? ` · ${statusBarMessages.demo()}` : ''}`,
    background: backgroundOf(active),
    accessibleLabel: joinSentences(
      statusBarMessages.accessibleAlarm({
        headline: headlineWithCluster(model, first, staticHeadline(first)),
      }),
      first.explanation,
      otherAlarmCount > 0 ? statusBarMessages.accessibleMoreAlarms({ count: otherAlarmCount }) : null,
      acknowledged === null ? null : `${acknowledged}.`,
    ),
    target:
      first.clusterId === null
        ? { command: 'proxbox.connection.test', argument: first.connectionId }
        : { command: 'proxbox.showAlarms', argument: first.clusterId },
    nextTickMs: nextUpdateMs(first, nowMs),
  };
}

function isAllSimulated({ connections }: FleetModel): boolean {
  return connections.every(({ kind }) => kind === 'demo');
}

/** Returns the real clusters, or the simulated ones if there are no others. */
function primaryClusters(model: FleetModel): readonly ClusterEntry[] {
  return isAllSimulated(model)
    ? model.clusters()
    : model.clusters().filter(({ connection }) => connection.kind !== 'demo');
}

/** Returns red if any alarm is critical, and yellow if any is an urgent warning. */
function backgroundOf(alarms: readonly Alarm[]): QuorumSummary['background'] {
  if (alarms.some(({ tone }) => tone === 'fail')) return 'error';
  return alarms.some(({ kind }) => alarmKind(kind).isUrgentWarning === true) ? 'warning' : 'none';
}

/** Replaces the check mark with a warning icon and appends the alarm counts, if any alarm needs attention. */
function appendAlarmCounts(label: Label, alarms: readonly Alarm[]): Label {
  const counts = severityCountsText(alarms);
  if (counts === '') return label;
  return {
    ...label,
    text: `${label.text.replace(/^\$\((?:pass|shield|question|sync)\)/, '$(warning)')} · ${counts}`,
    accessibleLabel: `${label.accessibleLabel}, ${counts}`,
  };
}

function rollingLabel(model: FleetModel): Label | null {
  const entry = primaryClusters(model).find(({ record }) => record.rollingUpdate !== undefined);
  if (entry === undefined) return null;
  const text = `${clusterDisplayName(model, entry)}: ${rollingProgressText(entry.record)}`;
  return {
    text: `$(sync) ${escapeIcons(text)}`,
    background: 'none',
    accessibleLabel: text,
    target: { command: 'proxbox.rollingUpdate.open', argument: entry.id },
    nextTickMs: null,
  };
}

function healthyLabel(model: FleetModel, nowMs: number): Label {
  const isDemo = isAllSimulated(model);
  const entries = primaryClusters(model);
  const contexts = entries.flatMap((entry) => {
    const context = model.context(entry.id, nowMs);
    return context === undefined ? [] : [{ entry, context }];
  });
  const loadingTarget = loadingName(model, contexts);
  const open = (argument: string | undefined): Label['target'] =>
    argument === undefined
      ? { command: 'proxbox.connection.add', argument }
      : { command: 'proxbox.showOverview', argument };
  const label = (
    icon: string,
    text: string,
    argument?: string,
    accessibleStatus = text,
    nextTickMs: number | null = null,
  ): Label => ({
    text: `$(${icon}) ${escapeIcons(text)}`,
    background: 'none',
    accessibleLabel: statusBarMessages.accessibleQuorum({ status: accessibleStatus }),
    target: open(argument),
    nextTickMs,
  });
  if (loadingTarget !== null)
    return label(
      'loading~spin',
      statusBarMessages.loading({ name: loadingTarget }),
      contexts[0]?.entry.id,
      undefined,
      1_000,
    );
  const [first] = [...contexts].sort((a, b) => marginRank(a.context) - marginRank(b.context));
  if (first === undefined) return label('circle-large-outline', statusBarMessages.noClusters());
  const { quorum } = first.context;
  const name = clusterDisplayName(model, first.entry);
  const isStandalone = first.context.cluster.quorum.state === 'standalone';
  const count = contexts.filter(({ context }) => !context.cluster.onlyMyGuests).length;
  const guests = isStandalone ? clusterStats(model, first.entry, first.context).guests : null;
  const summary = guests === null ? quorum.label : statusBarMessages.guestsRunning({ count: guests.running });
  const text =
    count <= 1
      ? isStandalone || count < contexts.length
        ? `${name}: ${summary}`
        : quorum.label
      : isStandalone
        ? statusBarMessages.standaloneNodes({ count })
        : `${statusBarMessages.clusterCount({ count })} · ${marginRank(first.context) > 0 ? statusBarMessages.allQuorate() : `${name}: ${marginText(first.context.cluster.quorum.margin)}`}`;
  const healths = contexts.map(({ entry, context }) => clusterHealth(model, entry.id, context));
  const gap =
    healths.find(isPartlyChecked) ??
    healths.find(({ health }) => health === 'unknown') ??
    healths.find(({ health }) => health === 'loading');
  const status = gap === undefined ? text : `${text} · ${gap.label}`;
  return label(
    isDemo ? 'beaker' : (gap ?? quorum).icon,
    isDemo ? `${statusBarMessages.demo()} · ${status}` : status,
    first.entry.id,
    [
      ...(isDemo ? [statusBarMessages.demo()] : []),
      name,
      summary,
      ...(gap === undefined ? [] : [gap.label]),
    ].join(', '),
  );
}

/** Sorts clusters by spare votes. An unknown margin comes first, and standalone nodes come last. */
function marginRank({ cluster }: ClusterContext): number {
  const { state, margin } = cluster.quorum;
  if (cluster.onlyMyGuests) return Number.POSITIVE_INFINITY;
  return state === 'standalone' ? Number.MAX_VALUE : (margin ?? -1);
}

/** Returns the name of a cluster or server that is still loading for the first time. */
function loadingName(
  model: FleetModel,
  contexts: readonly {
    readonly entry: ClusterEntry;
    readonly context: ClusterContext;
  }[],
): string | null {
  const cluster = contexts.find(({ context }) => context.staleReason === 'neverLoaded');
  if (cluster !== undefined) return clusterDisplayName(model, cluster.entry);
  const server = model.connections.find(({ connection }) => {
    const isEmpty = connection.store.list('clusters').size === 0;
    return connection.store.missingClusterCount > 0 || (isEmpty && connection.state.kind !== 'live');
  });
  return server === undefined ? null : nameText(server.name);
}

function tooltip(model: FleetModel, alarms: readonly Alarm[], nowMs: number, link: CommandLink): string {
  const entries = model.clusters();
  if (entries.length === 0 && alarms.length === 0) return statusBarMessages.tooltipNoClusters();
  const [first] = alarms;
  const omittedClusters = entries.slice(maxTooltipRows);
  const allHealthy = omittedClusters.every(
    ({ id }) => model.staleReason(id) === null && !model.alarms.forCluster(id).some(needsAttention),
  );
  const moreClusters = allHealthy ? statusBarMessages.moreHealthyClusters : statusBarMessages.moreClusters;
  const linkedClusterId = first === undefined ? entries[0]?.id : first.clusterId;
  const links = [
    ...(linkedClusterId == null
      ? [link(statusBarMessages.testConnection(), 'proxbox.connection.test', first?.connectionId)]
      : [
          ...(entries.some(isClustered)
            ? [link(statusBarMessages.haStatus(), 'proxbox.cluster.openHaStatus', linkedClusterId)]
            : []),
          link(statusBarMessages.whatIf(), 'proxbox.cluster.whatIf', linkedClusterId),
        ]),
    link(commonMessages.refresh(), 'proxbox.view.refresh'),
    ...(alarms.some(({ acknowledged }) => acknowledged === null)
      ? [link(statusBarMessages.silence(), 'proxbox.alarm.silence')]
      : []),
    link(commonMessages.openLog(), 'proxbox.view.openLog'),
  ];
  return [
    ...alarmLines(model, alarms, nowMs),
    ...(!entries.some(isClustered)
      ? []
      : [
          `| ${tooltipColumns.join(' | ')} |`,
          '|:--|:--|:--|:--|:--|:--|:--|--:|',
          ...entries.slice(0, maxTooltipRows).map(({ id }) => tooltipRow(model, id, nowMs)),
          ...(omittedClusters.length === 0 ? [] : ['', moreClusters({ count: omittedClusters.length })]),
        ]),
    '',
    links.join(' · '),
  ].join('\n');
}

/** Counts the alarms by severity, and lists each with its explanation. */
function alarmLines(model: FleetModel, alarms: readonly Alarm[], nowMs: number): string[] {
  if (alarms.length === 0) return [];
  const lines = alarms.slice(0, maxTooltipAlarms).map((alarm) => {
    const headline = escapeMarkdown(headlineWithCluster(model, alarm, alarmHeadline(alarm, nowMs)), 200);
    const acknowledgedBy =
      alarm.acknowledged === null ? '' : ` *${escapeMarkdown(acknowledgementText(alarm.acknowledged), 400)}*`;
    return `- **${headline}**: ${escapeMarkdown(alarm.explanation, 400)}${acknowledgedBy}`;
  });
  const omittedCount = countedAlarms(alarms.slice(maxTooltipAlarms)).length;
  const counts = severityCountsText(alarms);
  return [
    ...(counts === '' ? [] : [statusBarMessages.alarmCounts({ counts }), '']),
    ...lines,
    ...(omittedCount > 0 ? [`- ${statusBarMessages.moreAlarms({ count: omittedCount })}`] : []),
    '',
  ];
}

function tooltipRow(model: FleetModel, clusterId: string, nowMs: number): string {
  const context = model.context(clusterId, nowMs);
  const entry = model.clusterEntry(clusterId);
  if (context === undefined || entry === undefined) return '';
  const { quorum, readAtMs } = context;
  const record = context.cluster.quorum;
  const isStandalone = record.state === 'standalone';
  const cells = [
    nonBreaking(escapeMarkdown(clusterDisplayName(model, entry), 60)),
    // Without a word joiner, the line can break after an icon even at a non-breaking space.
    `$(${quorum.icon})\u2060${nonBreaking(` ${escapeMarkdown(quorum.shortLabel)}`)}`,
    isStandalone ? '–' : votesText(record),
    isStandalone
      ? '–'
      : record.margin === null
        ? commonMessages.unknown()
        : String(record.margin).replace('-', '\\-'),
    isStandalone
      ? '–'
      : escapeMarkdown(model.failureTolerance(clusterId)?.shortBadge ?? commonMessages.checking(), 80),
    escapeMarkdown(stateText(context.fencing, nowMs)),
    reportingNodeText(record),
    readAtMs === null ? statusBarMessages.never() : formatAge(nowMs - readAtMs),
  ];
  return `| ${cells.join(' | ')} |`;
}

/** Formats the votes so that the cell does not wrap within "3 of 3". */
function votesText(quorum: Quorum): string {
  const votes = nonBreaking(escapeMarkdown(formatVoteCounts({ ...quorum, neededVotes: null })));
  return quorum.votes === null || quorum.neededVotes === null
    ? votes
    : quorumStateMessages.voteCountWithRequired({ votes, needed: quorum.neededVotes });
}

/** Prevents a short text from wrapping. The tooltip is narrow, and a name that wraps at a hyphen looks like two names. */
function nonBreaking(text: string): string {
  return text.length > 24 ? text : text.replaceAll(' ', '\u00a0').replaceAll('-', '-\u2060');
}

function reportingNodeText({ respondingNode, state }: Quorum): string {
  if (respondingNode === null) return commonMessages.unknown();
  const node = nonBreaking(escapeMarkdown(respondingNode, 60));
  return state === 'notQuorate' ? statusBarMessages.minorityNode({ node }) : node;
}
