import { formatTimeWithSeconds } from '../../base/formatTime.ts';
import { redactData } from '../../base/redact.ts';
import { plainText } from '../../base/text.ts';
import { fleetRecordSchema } from '../../contract/model/fleet.ts';
import { toWire } from '../../contract/wireNames.ts';
import { alarmHeadline } from '../../domain/alarms/alarmText.ts';
import { displayedState, displayedTally } from '../../domain/effective/displayedState.ts';
import { problemIds } from '../../domain/effective/problemIds.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { formatVoteCounts } from '../../domain/states/quorumStates.ts';
import { stateMessages } from '../../domain/states/stateMessages.ts';
import { stateText } from '../../domain/states/states.ts';
import { clusterState } from '../../domain/summary/clusterState.ts';
import { guestLabel, nameText, resourceLabel } from '../../domain/text/labels.ts';
import { nodesText, tallyText } from '../haStatus/haCards.ts';
import { clusterLabelMessages } from '../text/clusterLabelMessages.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { escapeCopiedMarkdown } from '../text/markdown.ts';
import { treeTooltipMessages } from './treeTooltipMessages.ts';

/** The texts that the tree's copy commands put on the clipboard. */

/**
 * Returns the readable id of a row's object, such as "prod/vm:105" or "prod/pve4", or `null` for rows without a
 * record.
 */
export function idForClipboard(model: FleetModel, id: string): string | null {
  const entry = model.entryOf(id);
  if (entry === undefined) return null;
  return plainText(
    id === entry.id ? entry.record.name : `${entry.record.name}/${id.slice(id.lastIndexOf('/') + 1)}`,
  );
}

/** Returns the name of a row's object. */
export function nameForClipboard(model: FleetModel, id: string): string | null {
  const record = model.record(id);
  const name = record === undefined ? null : (record.name ?? ('sid' in record ? record.sid : null));
  // Remove line breaks, which would run the following text as a command when pasted into a shell.
  return name === null ? null : plainText(name);
}

/** Returns an object and its state as Markdown for a ticket, or `null` for rows without a record. */
export function markdownForClipboard(model: FleetModel, id: string, nowMs: number): string | null {
  const entry = model.entryOf(id);
  const context = entry === undefined ? undefined : model.context(entry.id, nowMs);
  if (entry === undefined || context === undefined) return null;
  if (id === entry.id) return clusterSummary(model, id, nowMs);
  const state = displayedState(model, id);
  if (state === undefined) return null;
  const resource = model.resource(id);
  const guest = model.guest(id);
  const label =
    resource !== undefined
      ? resourceLabel(resource)
      : guest !== undefined
        ? guestLabel(guest)
        : nameText(id.slice(id.lastIndexOf('/') + 1));
  const node = resource?.node ?? guest?.node ?? null;
  return [
    `**${escapeCopiedMarkdown(label)}** (${escapeCopiedMarkdown(clusterDisplayName(model, entry))}${node === null ? '' : `/${escapeCopiedMarkdown(nameText(node))}`}): ${escapeCopiedMarkdown(stateText(state, nowMs))}`,
    '',
    escapeCopiedMarkdown(state.explanation, 600),
    ...(state.nextStep === null
      ? []
      : [commonMessages.nextStep({ step: escapeCopiedMarkdown(state.nextStep) })]),
    '',
    lastReadLine(context.readAtMs, context.cluster.quorum.respondingNode),
  ].join('\n');
}

/** Returns a cluster summary as Markdown for a ticket: quorum, votes, manager, HA stack, counts and alarms. */
export function clusterSummary(model: FleetModel, clusterId: string, nowMs: number): string | null {
  const entry = model.clusterEntry(clusterId);
  const context = model.context(clusterId, nowMs);
  if (entry === undefined || context === undefined) return null;
  const problems = problemIds(model, clusterId);
  const alarms = model.alarms.forCluster(clusterId);
  const state = clusterState(model, context, clusterId);
  const isStandalone = context.cluster.quorum.state === 'standalone';
  const lines = [
    `**${escapeCopiedMarkdown(clusterDisplayName(model, entry))}**: ${escapeCopiedMarkdown(context.quorum.label)}`,
    '',
    `- ${treeTooltipMessages.data()}: ${stateText(context.freshness, nowMs)}`,
    ...(isStandalone
      ? []
      : [`- ${clusterLabelMessages.votes()}: ${formatVoteCounts(context.cluster.quorum)}`]),
    `- ${clusterLabelMessages.manager()}: ${escapeCopiedMarkdown(context.master.label)}`,
    `- ${clusterLabelMessages.haStack()}: ${escapeCopiedMarkdown(stateText(context.fencing, nowMs))}`,
    `- ${commonMessages.nodes()}: ${nodesText(model, clusterId, context)}`,
    `- ${clusterLabelMessages.haResources()}: ${tallyText(displayedTally(model, clusterId, 'ha'), context)}`,
    `- ${treeTooltipMessages.proxmoxVersion()}: ${escapeCopiedMarkdown(entry.record.pveVersion ?? commonMessages.unknown())}`,
  ];
  if (alarms.length > 0)
    lines.push(
      '',
      `${clusterLabelMessages.alarms()}:`,
      ...alarms.map(
        (alarm) =>
          `- ${escapeCopiedMarkdown(alarmHeadline(alarm, nowMs))}: ${escapeCopiedMarkdown(alarm.explanation, 600)}`,
      ),
    );
  const listed = [...problems].slice(0, 20).flatMap((id) => {
    const problemState = displayedState(model, id);
    return problemState === undefined
      ? []
      : [
          `- ${escapeCopiedMarkdown(idForClipboard(model, id) ?? id)}: ${escapeCopiedMarkdown(stateText(problemState, nowMs))}`,
        ];
  });
  if (listed.length > 0) lines.push('', `${treeTooltipMessages.affectedObjects()}:`, ...listed);
  if (problems.size > 20) lines.push(`- ${commonMessages.andMore({ count: problems.size - 20 })}`);
  if (state.nextStep !== null)
    lines.push('', commonMessages.nextStep({ step: escapeCopiedMarkdown(state.nextStep) }));
  lines.push('', lastReadLine(context.readAtMs, context.cluster.quorum.respondingNode));
  return lines.join('\n');
}

/**
 * Returns a row's record as the API sends it, with secrets redacted, or `null` for rows without a record. An HA resource includes
 * its `guest`.
 */
export function jsonForClipboard(model: FleetModel, id: string): string | null {
  const record = model.record(id);
  if (record === undefined) return null;
  const json = toWire(fleetRecordSchema, { ...record, guest: toWire(fleetRecordSchema, model.guestOf(id)) });
  return JSON.stringify(redactData(json), null, 2);
}

function lastReadLine(readAtMs: number | null, respondingNode: string | null): string {
  if (readAtMs === null) return stateMessages.notLoadedExplanation();
  const time = treeTooltipMessages.utcAndLocalTime({
    utc: new Date(readAtMs).toISOString(),
    local: formatTimeWithSeconds(readAtMs),
  });
  return respondingNode === null
    ? treeTooltipMessages.updatedAt({ time })
    : treeTooltipMessages.updatedAtFromNode({ time, node: escapeCopiedMarkdown(nameText(respondingNode)) });
}
