import { formatBytes, formatPercent } from '../../base/format.ts';
import { formatTimeWithSeconds } from '../../base/formatTime.ts';
import { capitalize, joinSentences } from '../../base/text.ts';
import { withNameFirst } from '../../contract/guestName.ts';
import type { Cluster } from '../../contract/model/cluster.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import type { CountdownMilestone } from '../../contract/pages/countdown.ts';
import type { StateView } from '../../contract/stateView.ts';
import type { Alarm } from '../../domain/alarms/alarm.ts';
import { acknowledgedCountText, severityCountsText } from '../../domain/alarms/alarmStatus.ts';
import { staticHeadline } from '../../domain/alarms/alarmText.ts';
import { failoverOf } from '../../domain/alarms/rules/failover.ts';
import { displayedState } from '../../domain/effective/displayedState.ts';
import { clusterCapacity, cpuText, freeCapacityText } from '../../domain/fleet/clusterCapacity.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { ClusterContext } from '../../domain/model/clusterContext.ts';
import { connectionStateView, sectionStateView, tlsState } from '../../domain/states/freshnessStates.ts';
import { haManagedState } from '../../domain/states/guestStates.ts';
import { crmState } from '../../domain/states/haResourceStates.ts';
import { watchdogState } from '../../domain/states/haStackStates.ts';
import { describeRule } from '../../domain/states/placementStates.ts';
import { formatVoteCounts } from '../../domain/states/quorumStates.ts';
import { stateMessages } from '../../domain/states/stateMessages.ts';
import { isProblemTone, stateText } from '../../domain/states/states.ts';
import { formatFreeSpace } from '../../domain/states/storageStates.ts';
import { clusterHealth } from '../../domain/summary/clusterHealth.ts';
import { clusterState } from '../../domain/summary/clusterState.ts';
import { explainFleetError } from '../../domain/text/errorText.ts';
import { describeMissingPrivilege } from '../../ha/checks/missingPrivileges.ts';
import { guestCountCell } from '../haStatus/guestCountCell.ts';
import { haFieldMessages } from '../haStatus/haFieldMessages.ts';
import { resourceConfigCells } from '../haStatus/resourceConfigCells.ts';
import { netboxFacts } from '../netbox/netboxFacts.ts';
import { disabledReasons } from '../operations/disabledOperations.ts';
import { lockReason } from '../operations/lockReason.ts';
import { drainStatusText } from '../prediction/drainStatus.ts';
import { flagCell } from '../table/tableCells.ts';
import { clusterLabelMessages } from '../text/clusterLabelMessages.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { escapeMarkdown } from '../text/markdown.ts';
import { guestKindLabel } from '../text/rowFormatting.ts';
import { alarmOfRow } from './alarmIcons.ts';
import { guestInRow, primaryRecord, rowOf } from './guestPairs.ts';
import { joinFacts } from './rowDescription.ts';
import { categories, categoryNames } from './treeCategories.ts';
import { treeMessages } from './treeMessages.ts';
import type { RowTooltip, TreeRow } from './treeRow.ts';
import { treeTooltipMessages } from './treeTooltipMessages.ts';

/** Markdown tooltips for the rows of the Clusters tree. */

/** One line of a tooltip. The value is untrusted; `null` is shown as not reported, and `undefined` omits the line. */
type FactLine = readonly [label: string, value: string | number | null | undefined];

/**
 * Returns a row's tooltip: the explanation of its state, the next step, details, and the data source. Times are
 * absolute, because the editor caches a tooltip until the row is redrawn.
 */
export function rowTooltip(
  model: FleetModel,
  id: string,
  row: TreeRow | undefined,
  nowMs: number,
): RowTooltip {
  if (row === undefined) return { markdown: '' };
  if (id.startsWith('connection:')) return { markdown: connectionTooltip(model, row, nowMs) };
  if (id.startsWith('cat:') || id.startsWith('row:')) return { markdown: branchTooltip(model, id, row) };
  const recordId = rowOf(model, id);
  const clusterId = model.clusterIdOf(recordId);
  const context = clusterId === undefined ? undefined : model.context(clusterId, nowMs);
  if (clusterId === undefined || context === undefined) return { markdown: '' };
  const state =
    recordId === clusterId
      ? clusterState(model, context, clusterId)
      : displayedState(model, primaryRecord(model, recordId));
  if (state === undefined) return { markdown: '' };
  const health = recordId === clusterId ? clusterHealth(model, clusterId, context, state) : null;
  const lines =
    recordId === clusterId
      ? clusterLines(model, context, clusterId, nowMs)
      : memberLines(model, recordId, clusterId, nowMs);
  return {
    markdown: [
      heading(row.label, recordId === clusterId ? null : stateText(state, nowMs)),
      explanation(state),
      health !== null && health.explanation !== state.explanation ? explanation(health) : '',
      recordId === clusterId || isProblemTone(state.tone) ? '' : alarmText(alarmOfRow(model, clusterId, id)),
      facts([...lines, ...netboxLines(model, guestInRow(model, recordId) ?? recordId)]),
      ...disabledReasons(model, recordId).map((text) => escapeMarkdown(text, 400)),
      dataSourceText(model, context, clusterId),
    ]
      .filter((part) => part !== '')
      .join('\n\n'),
  };
}

function netboxLines(model: FleetModel, id: string): FactLine[] {
  return netboxFacts(model, id).map(({ label, value }) => [label, value]);
}

function heading(label: string, state: string | null): string {
  return `**${escapeMarkdown(label)}**${state === null ? '' : `: ${escapeMarkdown(state)}`}`;
}

function explanation(state: StateView): string {
  const explanation = escapeMarkdown(withNameFirst(state.explanation), 600);
  return state.nextStep === null ? explanation : `${explanation} ${nextStepLine(state.nextStep)}`;
}

/** Describes an alarm that the state of its record does not reflect. */
function alarmText(alarm: Alarm | undefined): string {
  if (alarm === undefined) return '';
  const text = `**${escapeMarkdown(withNameFirst(staticHeadline(alarm)), 200)}.** ${escapeMarkdown(withNameFirst(alarm.explanation), 600)}`;
  return alarm.nextStep === '' ? text : `${text} ${nextStepLine(alarm.nextStep)}`;
}

function nextStepLine(step: string): string {
  return `**${treeTooltipMessages.nextStep()}:** ${escapeMarkdown(withNameFirst(step))}`;
}

function facts(lines: readonly FactLine[]): string {
  return lines
    .filter(([, value]) => value !== undefined)
    .map(
      ([label, value]) =>
        `- ${label}: ${value === null ? commonMessages.unknown() : escapeMarkdown(String(value), 200)}`,
    )
    .join('\n');
}

function dataSourceText(model: FleetModel, context: ClusterContext, clusterId: string): string {
  const connection = model.clusterEntry(clusterId)?.connection;
  const { readAtMs, cluster, freshness } = context;
  const text = joinSentences(
    lastUpdateText(readAtMs, cluster.quorum.respondingNode),
    connection === undefined ? null : treeTooltipMessages.viaConnection({ connection: connection.name }),
    freshness.tone === 'unknown' ? freshness.explanation : null,
  );
  return `*${escapeMarkdown(text, 400)}*`;
}

function lastUpdateText(readAtMs: number | null, node: string | null): string {
  if (readAtMs === null) return stateMessages.notLoadedExplanation();
  const time = formatTimeWithSeconds(readAtMs);
  return node === null
    ? treeTooltipMessages.updatedAt({ time })
    : treeTooltipMessages.updatedAtFromNode({ time, node });
}

function clusterLines(
  model: FleetModel,
  context: ClusterContext,
  clusterId: string,
  nowMs: number,
): FactLine[] {
  const { cluster } = context;
  const { cpu, memory, storage } = clusterCapacity(model, clusterId);
  const alarms = model.alarms.forCluster(clusterId);
  const alarmCounts = joinFacts([severityCountsText(alarms), acknowledgedCountText(alarms)]);
  return [
    [clusterLabelMessages.quorum(), context.quorum.label],
    [
      clusterLabelMessages.votes(),
      cluster.quorum.state === 'standalone' ? undefined : formatVoteCounts(cluster.quorum),
    ],
    [treeTooltipMessages.voteSource(), voteSourcesText(cluster)],
    [
      clusterLabelMessages.quorumDevice(),
      cluster.quorum.state === 'standalone' ? undefined : context.device.label,
    ],
    [treeTooltipMessages.toleratesNodeFailure(), model.failureTolerance(clusterId)?.label],
    [clusterLabelMessages.manager(), context.master.label],
    [clusterLabelMessages.haStack(), stateText(context.fencing, nowMs)],
    [clusterLabelMessages.alarms(), alarmCounts || undefined],
    [commonMessages.cpu(), cpuText(cpu)],
    [commonMessages.memory(), freeCapacityText(memory)],
    [clusterLabelMessages.guestStorage(), freeCapacityText(storage)],
    [treeTooltipMessages.proxmoxVersion(), cluster.pveVersion],
    [treeTooltipMessages.duplicateOf(), cluster.duplicateOf ?? undefined],
    [treeTooltipMessages.missingPrivileges(), missingPrivilegesText(cluster)],
    [treeTooltipMessages.data(), stateText(context.freshness, nowMs)],
  ];
}

/** Describes what the token cannot see, and which privileges it lacks. */
function missingPrivilegesText({ missingReadPrivileges }: Cluster): string | undefined {
  const texts = (missingReadPrivileges ?? []).map(describeMissingPrivilege);
  return texts.length === 0 ? undefined : texts.join(' ');
}

function voteSourcesText(cluster: Cluster): string | undefined {
  const { provenance, approximate, votes } = cluster.quorum;
  if (votes === null) return undefined;
  const sources = new Set(
    [provenance.votes, provenance.expectedVotes, provenance.device].flatMap(
      (paths) => paths?.split(' and ') ?? [],
    ),
  );
  const list = [...sources].join(', ') || treeTooltipMessages.membershipAndConfiguration();
  return approximate ? treeTooltipMessages.calculatedFrom({ sources: list }) : list;
}

function memberLines(model: FleetModel, id: string, clusterId: string, nowMs: number): FactLine[] {
  const node = model.node(id);
  if (node !== undefined) return nodeLines(model, node, clusterId);
  const resource = model.resource(id);
  const guestId = guestInRow(model, id) ?? '';
  const guest = model.guest(guestId);
  if (resource !== undefined)
    return [
      ...resourceLines(model, resource, clusterId, nowMs),
      [commonMessages.guest(), displayedState(model, guestId)?.label],
      ...(guest === undefined ? [] : guestLines(guest)),
    ];
  if (guest !== undefined)
    return [
      [commonMessages.node(), guest.node],
      [treeTooltipMessages.highAvailability(), haManagedState(guest).explanation],
      ...guestLines(guest),
    ];
  const storage = model.storage(id);
  if (storage !== undefined) {
    return [
      [treeTooltipMessages.space(), formatFreeSpace(storage)],
      [commonMessages.type(), storage.type],
      [commonMessages.content(), storage.content.length === 0 ? null : storage.content.join(', ')],
      [
        treeMessages.shared(),
        storage.node === null
          ? treeTooltipMessages.sharedWithNodes({ nodes: storage.nodes.join(', ') })
          : commonMessages.no(),
      ],
    ];
  }
  const rule = model.rule(id);
  if (rule !== undefined) {
    return [
      [haFieldMessages.constraint(), describeRule(rule)],
      [treeTooltipMessages.resources(), rule.resources.slice(0, 20).join(', ')],
      [haFieldMessages.strict(), rule.kind === 'resourceAffinity' ? undefined : flagCell(rule.strict).text],
      [commonMessages.comment(), rule.comment ?? undefined],
    ];
  }
  const group = model.group(id);
  return group === undefined
    ? []
    : [
        [
          commonMessages.nodes(),
          group.nodes
            .map(({ name, priority }) => `${name}:${priority ?? treeTooltipMessages.invalidPriority()}`)
            .join(', '),
        ],
        [haFieldMessages.restricted(), flagCell(group.restricted).text],
        [haFieldMessages.failback(), flagCell(group.nofailback === null ? null : !group.nofailback).text],
        [commonMessages.comment(), group.comment ?? undefined],
      ];
}

function guestLines(guest: Guest): FactLine[] {
  return [
    [commonMessages.type(), guestKindLabel(guest.kind)],
    [
      treeTooltipMessages.lock(),
      guest.lock === null ? undefined : `${guest.lock}. ${lockReason(guest.lock)}`,
    ],
    [commonMessages.cpu(), cpuUsageText(guest)],
    [commonMessages.memory(), memoryText(guest.memoryBytes, guest.maxMemoryBytes)],
    [treeTooltipMessages.tags(), guest.tags.length === 0 ? undefined : guest.tags.join(', ')],
    [treeTooltipMessages.pool(), guest.pool ?? undefined],
  ];
}

function cpuUsageText({ cpuRatio, maxCpu }: Guest): string | null {
  if (cpuRatio === null) return null;
  const percent = formatPercent(cpuRatio);
  return maxCpu === null ? percent : treeTooltipMessages.cpuOfCores({ percent, count: maxCpu });
}

function nodeLines(model: FleetModel, node: ClusterNode, clusterId: string): FactLine[] {
  const index = model.index(clusterId);
  const drain = model.drain(model.nodeId(clusterId, node.name));
  const entry = model.clusterEntry(clusterId);
  const failover = entry === undefined ? null : failoverOf(model, entry, model.nodeId(clusterId, node.name));
  const formatTime =
    failover?.isStartKnown === true ? treeTooltipMessages.approximateTime : treeTooltipMessages.latestTime;
  const deadlineText = (milestone: CountdownMilestone | null | undefined): string | undefined =>
    milestone == null ? undefined : formatTime({ time: formatTimeWithSeconds(milestone.atMs) });
  return [
    [treeTooltipMessages.fencing(), deadlineText(failover?.fence)],
    [treeTooltipMessages.earliestRecovery(), deadlineText(failover?.recovery)],
    [haFieldMessages.lrm(), lrmText(node.lrm)],
    [haFieldMessages.watchdog(), watchdogState(node.lrm?.watchdog).explanation],
    [
      treeTooltipMessages.maintenance(),
      drain === undefined
        ? undefined
        : (drainStatusText(drain, node.name, index.activeGuestCountOn(node.name)) ?? undefined),
    ],
    [clusterLabelMessages.haResources(), index.resourcesOn(node.name).size],
    [commonMessages.guests(), guestCountCell(model, clusterId, node.name).text],
    [commonMessages.cpu(), node.cpuRatio === null ? null : formatPercent(node.cpuRatio)],
    [commonMessages.memory(), memoryText(node.memoryBytes, node.maxMemoryBytes)],
    [clusterLabelMessages.votes(), node.votes],
    [treeTooltipMessages.address(), node.ip],
  ];
}

/** Returns the LRM status text from Proxmox without its timestamp, which is in the node's time zone. */
function lrmText(lrm: ClusterNode['lrm']): string | null {
  const text = lrm?.rawStatus ?? null;
  return /^[^(]*\((.+), \w{3} \w{3} +\d+ [\d:]+ \d{4}\)$/.exec(text ?? '')?.[1] ?? text;
}

function resourceLines(
  model: FleetModel,
  resource: HaResource,
  clusterId: string,
  nowMs: number,
): FactLine[] {
  const rules = model.rulesReferencing(clusterId, resource.sid).map(({ name }) => name);
  const { requestState, maxRestart, maxRelocate, failback } = resourceConfigCells(model, clusterId, resource);
  return [
    [haFieldMessages.requestState(), requestState.text],
    [treeTooltipMessages.crmState(), crmState(resource, { nowMs }).label],
    [commonMessages.node(), resource.node],
    [haFieldMessages.group(), resource.group ?? undefined],
    [clusterLabelMessages.rules(), rules.length === 0 ? undefined : rules.join(', ')],
    [haFieldMessages.maxRestart(), maxRestart.text],
    [haFieldMessages.maxRelocate(), maxRelocate.text],
    [haFieldMessages.failback(), failback.text],
    [commonMessages.comment(), resource.comment ?? undefined],
  ];
}

function memoryText(used: number | null, max: number | null): string | null {
  if (used === null)
    return max === null ? null : treeTooltipMessages.memoryUsageUnknown({ total: formatBytes(max) });
  return max === null
    ? formatBytes(used)
    : commonMessages.usedOfTotal({ used: formatBytes(used), total: formatBytes(max) });
}

function connectionTooltip(model: FleetModel, row: TreeRow, nowMs: number): string {
  const connection = model.connection(row.id.slice('connection:'.length));
  if (connection === undefined) return '';
  const { state } = connection.connection;
  const lines = [heading(connection.name, connectionStateView(state, nowMs).label)];
  if (state.kind === 'waiting' || state.kind === 'halted') {
    const text = explainFleetError(state.error, { connectionName: connection.name, nowMs });
    lines.push(
      escapeMarkdown(capitalize(joinSentences(text.summary, text.cause)), 600),
      nextStepLine(text.nextStep),
    );
  } else if (state.kind === 'live') lines.push(treeTooltipMessages.serverHasNoClusters());
  else lines.push(escapeMarkdown(connectionStateView(state, nowMs).explanation));
  if (connection.tls !== null)
    lines.push(facts([[clusterLabelMessages.tls(), tlsState(connection.tls).label]]));
  return lines.join('\n\n');
}

/** Returns the tooltip of a category or placeholder row, including the reason why its list is incomplete. */
function branchTooltip(model: FleetModel, id: string, row: TreeRow): string {
  const match = /^(?:cat|row):(.*?)\/(nodes|groups|rules|resources|guests|storages)(?:\/|$)/su.exec(id);
  const cluster = match?.[1] === undefined ? undefined : model.cluster(`cluster:${match[1]}`);
  const name = categoryNames.find((candidate) => candidate === match?.[2]);
  const lines = [heading(row.label, row.fullDescription === '' ? null : row.fullDescription)];
  if (cluster === undefined || name === undefined) return lines.join('\n\n');
  const section = cluster.sections[categories[name].section];
  if (section.state !== 'read' && section.state !== 'notLoaded')
    lines.push(escapeMarkdown(sectionStateView(section, availabilityNotes[name] ?? '').explanation));
  if (section.error !== null) {
    const text = explainFleetError(section.error, {
      connectionName: cluster.name,
      clusterName: cluster.name,
    });
    lines.push(escapeMarkdown(joinSentences(text.cause, text.nextStep), 600));
  }
  if (section.droppedRows > 0) lines.push(treeTooltipMessages.droppedRows({ count: section.droppedRows }));
  return lines.join('\n\n');
}

const availabilityNotes: Readonly<Record<string, string>> = {
  groups: treeTooltipMessages.groupsAvailability(),
  rules: treeTooltipMessages.rulesAvailability(),
};
