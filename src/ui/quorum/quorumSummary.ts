import { formatAge } from '../../base/format.ts';
import { joinSentences } from '../../base/text.ts';
import type { CommandId } from '../../contract/commandIds.ts';
import { withNameFirst } from '../../contract/guestName.ts';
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
import { masterTakeoverState } from '../../domain/effective/masterTakeover.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { type ClusterContext, hasCurrentQuorum } from '../../domain/model/clusterContext.ts';
import { headlineWithCluster } from '../../domain/notifications/clusterHeadline.ts';
import { quorumStateMessages } from '../../domain/states/quorumStateMessages.ts';
import { formatVoteCounts, marginText } from '../../domain/states/quorumStates.ts';
import { stateText } from '../../domain/states/states.ts';
import { clusterHealth, isPartlyChecked } from '../../domain/summary/clusterHealth.ts';
import { clusterStats } from '../../domain/summary/clusterStats.ts';
import { isClustered, monitorsNodes } from '../../domain/summary/fleetShape.ts';
import { nameText } from '../../domain/text/labels.ts';
import { clusterLabelMessages } from '../text/clusterLabelMessages.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { type CommandLink, editorCommandLink, escapeIcons, escapeMarkdown } from '../text/markdown.ts';
import { rollingProgressText } from '../text/rollingProgress.ts';
import { statusBarMessages } from './statusBarMessages.ts';
import {
  fitLine,
  guestsPart,
  otherAlarmsPart,
  problemPart,
  type ShownCluster,
  votesPart,
  type Wordings,
} from './statusLine.ts';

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
  /** Whether the first data or the first checks are still pending, and no alarm is named. */
  readonly isProvisional: boolean;
  /** The delay until the text must be updated, or `null` if it only changes with the model. */
  readonly nextTickMs: number | null;
}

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

/** Summarizes all connections for the status bar: the votes of one cluster, its worst problem and its guests that are down. */
export function summarizeQuorum(
  model: FleetModel,
  nowMs: number,
  link: CommandLink = editorCommandLink,
): QuorumSummary {
  const alarms = model.alarms.prominentAlarms();
  const clusters = primaryClusters(model).flatMap((entry) => {
    const context = model.context(entry.id, nowMs);
    return context === undefined ? [] : [{ entry, context }];
  });
  const fleet = { model, clusters, alarms, demo: [isAllSimulated(model) ? statusBarMessages.demo() : ''] };
  const { icon, text, ...label } = alarmLabel(fleet, nowMs) ?? loadingLabel(fleet) ?? quietLabel(fleet);
  return {
    ...label,
    text: `$(${icon}) ${escapeIcons(text)}`,
    background: backgroundOf(alarms.filter(canBeHeadline)),
    tooltipMarkdown: tooltip(model, model.alarms.all().filter(needsAttention), nowMs, link),
    visible: model.connections.length > 0,
  };
}

interface Label
  extends Pick<QuorumSummary, 'text' | 'accessibleLabel' | 'target' | 'isProvisional' | 'nextTickMs'> {
  readonly icon: string;
}

/** What the item summarizes. */
interface Fleet {
  readonly model: FleetModel;
  readonly clusters: readonly ShownCluster[];
  readonly alarms: readonly Alarm[];
  /** The part that marks simulated clusters. */
  readonly demo: Wordings;
}

function isOngoing({ kind }: Alarm): boolean {
  return alarmKind(kind).isPastEvent !== true;
}

/**
 * Ranks the alarms that can be named. A planned outage comes before a warning, because guests are down. A failed
 * connection can last until its settings are fixed, and must not hide new problems elsewhere.
 */
function headlineRank(alarm: Alarm): number {
  if (alarm.kind === 'connection') return 3;
  if (severityOf(alarm) === 'critical') return 0;
  return alarmKind(alarm.kind).hasGuestsDown === true ? 1 : 2;
}

/** Names the offline nodes of a cluster rather than some of its guests, which are counted anyway. */
function withCauseFirst(alarms: readonly Alarm[]): readonly Alarm[] {
  const [first] = alarms;
  if (first === undefined || alarmKind(first.kind).scope !== 'guests') return alarms;
  const nodes = alarms.filter(({ kind, clusterId }) => kind === 'nodeLost' && clusterId === first.clusterId);
  return nodes.length === 0 ? alarms : nodes;
}

/** Builds the label that names the most urgent alarm. Returns `null` if no alarm can be named. */
function alarmLabel(fleet: Fleet, nowMs: number): Label | null {
  const { model, clusters, alarms } = fleet;
  const candidates = alarms.filter((alarm) => canBeHeadline(alarm) && isOngoing(alarm));
  const leading = mergeLeadingAlarms(
    withCauseFirst(candidates.sort((a, b) => headlineRank(a) - headlineRank(b))),
  );
  if (leading === null) return null;
  const { alarm, count } = leading;
  const lead = clusters.find(({ entry }) => entry.id === alarm.clusterId) ?? weakestCluster(clusters);
  const guests = lead === undefined ? [''] : guestsPart(model, lead.entry.id);
  const otherCount = countedAlarms(alarms).length - (severityOf(alarm) === 'info' ? 0 : count);
  const acknowledged = acknowledgedCountText(alarms);
  return {
    icon: alarm.icon,
    text: fitLine(
      lead === undefined ? '' : votesPart(model, lead),
      problemPart(model, alarm, count, lead?.entry),
      guests,
      otherAlarmsPart(otherCount),
      [acknowledged ?? '', ''],
      fleet.demo,
    ),
    accessibleLabel: joinSentences(
      statusBarMessages.accessibleAlarm({
        headline: headlineWithCluster(model, alarm, staticHeadline(alarm)),
      }),
      lead === undefined
        ? null
        : `${[clusterDisplayName(model, lead.entry), lead.context.quorum.label, guests[0]].filter(Boolean).join(', ')}.`,
      alarm.explanation,
      otherCount > 0 ? statusBarMessages.accessibleMoreAlarms({ count: otherCount }) : null,
      acknowledged === null ? null : `${acknowledged}.`,
    ),
    target:
      alarm.clusterId === null
        ? { command: 'proxbox.connection.test', argument: alarm.connectionId }
        : { command: 'proxbox.showAlarms', argument: alarm.clusterId },
    isProvisional: false,
    // The tooltip shows the alarm's age.
    nextTickMs: nextUpdateMs(alarm, nowMs),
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

function overviewTarget(cluster: ShownCluster | undefined): Label['target'] {
  return cluster === undefined
    ? { command: 'proxbox.connection.add', argument: undefined }
    : { command: 'proxbox.showOverview', argument: cluster.entry.id };
}

function loadingLabel({ model, clusters }: Fleet): Label | null {
  const name = loadingName(model, clusters);
  if (name === null) return null;
  const text = statusBarMessages.loading({ name });
  return {
    icon: 'loading~spin',
    text,
    accessibleLabel: statusBarMessages.accessibleQuorum({ status: text }),
    target: overviewTarget(clusters[0]),
    isProvisional: true,
    nextTickMs: 1_000,
  };
}

/** Builds the label without an alarm to name. It shows one cluster's votes, unless several are equally healthy. */
function quietLabel({ model, clusters, alarms, demo }: Fleet): Label {
  const weakest = weakestCluster(clusters);
  if (weakest === undefined) {
    const text = statusBarMessages.noClusters();
    const accessibleLabel = statusBarMessages.accessibleQuorum({ status: text });
    return {
      icon: 'circle-large-outline',
      text,
      accessibleLabel,
      target: overviewTarget(undefined),
      isProvisional: false,
      nextTickMs: null,
    };
  }
  const healths = clusters.map(({ entry, context }) => clusterHealth(model, entry.id, context));
  const gap =
    healths.find(isPartlyChecked) ??
    healths.find(({ health }) => health === 'unknown') ??
    healths.find(({ health }) => health === 'loading');
  const rolling = clusters.find(({ entry }) => entry.record.rollingUpdate !== undefined);
  const counted = countedAlarms(alarms);
  const monitored = clusters.filter(({ entry }) => monitorsNodes(entry));
  const voting = monitored.filter(({ entry }) => isClustered(entry));
  const lead =
    rolling ??
    (monitored.length <= 1 || marginRank(weakest.context) <= 0 ? weakest : undefined) ??
    (voting.length === 1 ? voting[0] : undefined) ??
    counted
      .flatMap(({ clusterId }) => clusters.filter(({ entry }) => entry.id === clusterId))
      .find(({ entry }) => isClustered(entry));
  const own = counted.filter(({ clusterId }) => lead === undefined || clusterId === lead.entry.id);
  const { entry, context } = lead ?? weakest;
  const isStandalone = entry.record.quorum.state === 'standalone';
  const guests = isStandalone ? clusterStats(model, entry, context).guests : null;
  const running = guests === null ? null : statusBarMessages.guestsRunning({ count: guests.running });
  const count = (isStandalone ? monitored : voting).length;
  const summary = isStandalone
    ? statusBarMessages.standaloneNodes({ count })
    : `${statusBarMessages.clusterCount({ count })} · ${statusBarMessages.allQuorate()}`;
  const margin =
    isClustered(entry) && marginRank(context) <= 0 ? marginText(entry.record.quorum.margin) : null;
  const detail = lead === undefined ? null : (running ?? margin);
  const text = fitLine(
    lead === undefined ? summary : votesPart(model, lead),
    rolling === undefined ? [detail ?? '', ''] : [rollingProgressText(entry.record) ?? ''],
    [gap?.label ?? ''],
    [severityCountsText(own)],
    otherAlarmsPart(counted.length - own.length),
    demo,
  );
  const status = [
    ...demo,
    clusterDisplayName(model, entry),
    running ?? context.quorum.label,
    rollingProgressText(entry.record),
    gap?.label,
    severityCountsText(counted),
  ];
  const icon =
    rolling !== undefined ? 'sync' : isAllSimulated(model) ? 'beaker' : (gap ?? context.quorum).icon;
  return {
    icon: counted.length > 0 && icon !== 'beaker' ? 'warning' : icon,
    text,
    accessibleLabel: statusBarMessages.accessibleQuorum({ status: status.filter(Boolean).join(', ') }),
    target:
      rolling === undefined
        ? overviewTarget(lead ?? weakest)
        : { command: 'proxbox.rollingUpdate.open', argument: entry.id },
    isProvisional: gap?.health === 'loading',
    nextTickMs: null,
  };
}

function weakestCluster(clusters: readonly ShownCluster[]): ShownCluster | undefined {
  return [...clusters].sort((a, b) => marginRank(a.context) - marginRank(b.context))[0];
}

/** Sorts clusters by spare votes. An unknown margin comes first, and standalone nodes come last. */
function marginRank(context: ClusterContext): number {
  const { cluster } = context;
  const { state, margin } = cluster.quorum;
  if (cluster.onlyMyGuests) return Number.POSITIVE_INFINITY;
  return state === 'standalone' ? Number.MAX_VALUE : ((hasCurrentQuorum(context) ? margin : null) ?? -1);
}

/** Returns the name of a cluster or server that is still loading for the first time. */
function loadingName(model: FleetModel, contexts: readonly ShownCluster[]): string | null {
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
    return `- **${headline}**: ${escapeMarkdown(withNameFirst(alarm.explanation), 400)}${acknowledgedBy}`;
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
    escapeMarkdown(stateText(masterTakeoverState(model, entry) ?? context.fencing, nowMs)),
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
