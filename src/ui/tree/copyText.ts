import { clockTextWithSeconds } from '../../base/clockText.ts';
import { redactData } from '../../base/redact.ts';
import { plainText } from '../../base/text.ts';
import { newsText } from '../../domain/alarms/alarmText.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { recordIdOfRow } from '../../domain/model/fleetIds.ts';
import { voteFigures } from '../../domain/states/quorumStates.ts';
import { stateText } from '../../domain/states/states.ts';
import { guestLabel, nameText, resourceLabel } from '../../domain/text/labels.ts';
import { nodesText, tallyText } from '../haStatus/haCards.ts';
import { clusterState } from '../quorum/clusterState.ts';
import { ticketText } from '../text/markdown.ts';

/** Id of the object a row shows, as people write it: "prod/vm:105", "prod/pve4"; `null` for rows without a record. */
export function copyId(model: FleetModel, rowId: string): string | null {
  const id = recordIdOfRow(rowId);
  const entry = id === null ? undefined : model.entryOf(id);
  if (id === null || entry === undefined) return null;
  return plainText(
    id === entry.id ? entry.record.name : `${entry.record.name}/${id.slice(id.lastIndexOf('/') + 1)}`,
  );
}

/** Name of the object a row shows. */
export function copyName(model: FleetModel, rowId: string): string | null {
  const id = recordIdOfRow(rowId);
  const record = id === null ? undefined : model.record(id);
  const name = record === undefined ? null : (record.name ?? ('sid' in record ? record.sid : null));
  // A line break in a name would run what follows where it is pasted into a shell.
  return name === null ? null : plainText(name);
}

/** One object with its state for a ticket; `null` for rows without a record. */
export function copyMarkdown(model: FleetModel, rowId: string, nowMs: number): string | null {
  const id = recordIdOfRow(rowId);
  const entry = id === null ? undefined : model.entryOf(id);
  const context = entry === undefined ? undefined : model.context(entry.id, nowMs);
  if (id === null || entry === undefined || context === undefined) return null;
  if (id === entry.id) return clusterSummary(model, id, nowMs);
  const state = model.state(id);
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
    `**${ticketText(label)}** (${ticketText(clusterDisplayName(model, entry))}${node === null ? '' : `/${ticketText(nameText(node))}`}): ${ticketText(stateText(state, nowMs))}`,
    '',
    ticketText(state.explanation, 600),
    ...(state.nextStep === null ? [] : [`Next: ${ticketText(state.nextStep)}`]),
    '',
    readLine(context.readAtMs, context.cluster.quorum.answeringNode),
  ].join('\n');
}

/** A cluster for a ticket: quorum, votes, manager, HA stack, counts, and what needs attention. */
export function clusterSummary(model: FleetModel, clusterId: string, nowMs: number): string | null {
  const entry = model.clusterEntry(clusterId);
  const context = model.context(clusterId, nowMs);
  if (entry === undefined || context === undefined) return null;
  const { tallies, problems } = model.index(clusterId);
  const alarms = model.alarms.of(clusterId);
  const state = clusterState(model, context, clusterId);
  const isStandalone = context.cluster.quorum.state === 'standalone';
  const lines = [
    `**${ticketText(clusterDisplayName(model, entry))}**: ${ticketText(context.quorum.label)}`,
    '',
    `- Data: ${stateText(context.freshness, nowMs)}`,
    ...(isStandalone ? [] : [`- Votes: ${voteFigures(context.cluster.quorum)}`]),
    `- Manager: ${ticketText(context.master.label)}`,
    `- HA stack: ${ticketText(stateText(context.fencing, nowMs))}`,
    `- Nodes: ${nodesText(model, clusterId, context)}`,
    `- HA resources: ${tallyText(tallies.ha, context)}`,
    `- Proxmox VE: ${ticketText(entry.record.pveVersion ?? 'not reported')}`,
  ];
  if (alarms.length > 0)
    lines.push(
      '',
      'Needs attention:',
      ...alarms.map((alarm) => `- ${ticketText(newsText(alarm, nowMs))}: ${ticketText(alarm.meaning, 600)}`),
    );
  const listed = [...problems].slice(0, 20).flatMap((id) => {
    const shown = model.state(id);
    return shown === undefined
      ? []
      : [`- ${ticketText(copyId(model, id) ?? id)}: ${ticketText(stateText(shown, nowMs))}`];
  });
  if (listed.length > 0) lines.push('', 'Objects:', ...listed);
  if (problems.size > 20) lines.push(`- and ${problems.size - 20} more`);
  if (state.nextStep !== null) lines.push('', `Next: ${ticketText(state.nextStep)}`);
  lines.push('', readLine(context.readAtMs, context.cluster.quorum.answeringNode));
  return lines.join('\n');
}

/** The record behind a row as JSON, an HA resource with its `guest`, secrets removed; `null` for rows without a record. */
export function copyJson(model: FleetModel, rowId: string): string | null {
  const id = recordIdOfRow(rowId);
  const record = id === null ? undefined : model.record(id);
  if (id === null || record === undefined) return null;
  return JSON.stringify(redactData({ ...record, guest: model.guestOf(id) }), null, 2);
}

function readLine(readAtMs: number | null, answeringNode: string | null): string {
  if (readAtMs === null) return 'Never read.';
  const by = answeringNode === null ? '' : ` from ${ticketText(nameText(answeringNode))}`;
  return `Read at ${new Date(readAtMs).toISOString()} (${clockTextWithSeconds(readAtMs)} local)${by}.`;
}
