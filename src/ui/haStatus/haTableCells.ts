import { formatBytes } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import { levelsOf } from '../../contract/model/usageLevel.ts';
import type { Cell } from '../../contract/pages/pageElements.ts';
import { type StateView, toneRank } from '../../contract/stateView.ts';
import { failoverMilestones, failoverOf } from '../../domain/alarms/rules/failover.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { latestReportSeconds } from '../../domain/model/recordHealth.ts';
import { isRecoverable } from '../../domain/states/haResourceStates.ts';
import { lrmState, watchdogState } from '../../domain/states/haStackStates.ts';
import { isNodeOffline, nodeRowLabel } from '../../domain/states/nodeStates.ts';
import { describeRule, formatNodePriorities } from '../../domain/states/placementStates.ts';
import { lastKnownState, withLabel } from '../../domain/states/states.ts';
import { nameText, resourceLabel } from '../../domain/text/labels.ts';
import { isFailingOutcome } from '../../ha/prediction/failingOutcomes.ts';
import { isInMaintenance } from '../../ha/prediction/maintenanceState.ts';
import { nodeMemoryTone } from '../pages/usageSpans.ts';
import { guestNameCell } from '../table/guestNameCells.ts';
import {
  flagCell,
  healthCell,
  listText,
  ratioCell,
  stateCell,
  unknownCell,
  withTone,
} from '../table/tableCells.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { failoverMessages } from './failoverMessages.ts';
import { guestCountCell } from './guestCountCell.ts';
import type { HaRecordTableId } from './haTableIds.ts';
import { haTableMessages } from './haTableMessages.ts';
import { resourceConfigCells } from './resourceConfigCells.ts';

/** Builds the cells of the tables on the HA tab. */

/** The cells of a row in a table of the HA tab, by column id. */
export type Cells = Record<string, Cell>;

/** Builds the cells of one record. Returns `undefined` if the record no longer exists. */
export function cellsOf(
  model: FleetModel,
  table: HaRecordTableId,
  id: string,
  entry: ClusterEntry,
  state: StateView,
): Cells | undefined {
  switch (table) {
    case 'nodes':
      return nodeCells(model, id, entry, state);
    case 'resources':
      return resourceCells(model, id, entry, state);
    case 'rules':
      return ruleCells(model, id, state);
    case 'groups':
      return groupCells(model, id, state);
  }
}

function nodeCells(model: FleetModel, id: string, entry: ClusterEntry, state: StateView): Cells | undefined {
  const node = model.node(id);
  if (node === undefined) return undefined;
  const index = model.index(entry.id);
  const resources = index.resourcesOn(node.name).size;
  const clockOffsetMs = model.clockOffsetMs(entry.connection.id);
  const isStale = model.staleReason(entry.id) !== null;
  const failover = failoverOf(model, entry, id);
  const isLrmStale = isStale || entry.record.sections.haStatus.state === 'failed';
  const lrm = lrmState(node.lrm, {
    latestReportSeconds: latestReportSeconds(model, entry.id, node),
    clockOffsetMs,
    pendingResources: isInMaintenance(node) === true ? index.pendingResourcesOn(node.name) : null,
    isOnline: node.online,
    isHaInUse: entry.record.master.state !== 'neverUsed',
  });
  const isOffline = isNodeOffline(node) === true;
  // The LRM of an offline node still looks healthy until Proxmox reports it as dead, so show it as last known.
  const isLrmOutdated = isLrmStale || (isOffline && toneRank[lrm.tone] === 0);
  // The watchdog state of an offline node is unknown, whatever was last reported.
  const watchdog = isOffline ? null : watchdogState(node.lrm?.watchdog);
  const isMaster = entry.record.master.node === node.name && entry.record.master.state === 'active';
  const label = nodeRowLabel(node, state);
  return {
    node: { text: nameText(node.name), action: { kind: 'open', id } },
    state: {
      ...healthCell({
        ...withLabel(state, isMaster && !isStale ? haTableMessages.masterState({ state: label }) : label),
        sinceMs: null,
      }),
      ...(failover === null ? {} : { milestones: failoverMilestones(failover) }),
    },
    lrm: stateCell(isLrmOutdated ? lastKnownState(lrm) : lrm),
    ha: { text: String(resources), sort: resources },
    cpu: ratioCell(node.cpuRatio, levelsOf(node, 'cpu', entry.record.thresholds), null),
    memory: withTone(
      ratioCell(
        node.memoryBytes === null || node.maxMemoryBytes === null || node.maxMemoryBytes === 0
          ? null
          : node.memoryBytes / node.maxMemoryBytes,
        null,
        node.maxMemoryBytes === null
          ? null
          : haTableMessages.totalMemory({ size: formatBytes(node.maxMemoryBytes) }),
      ),
      nodeMemoryTone([node], levelsOf(node, 'memory', entry.record.thresholds)),
    ),
    watchdog:
      watchdog === null
        ? unknownCell(haTableMessages.nodeOffline())
        : stateCell(isLrmStale ? lastKnownState(watchdog) : watchdog),
    guests: isOffline
      ? { ...unknownCell(haTableMessages.nodeOffline()), sort: index.guestsOn(node.name).size }
      : guestCountCell(model, entry.id, node.name),
  };
}

function resourceCells(
  model: FleetModel,
  id: string,
  entry: ClusterEntry,
  state: StateView,
): Cells | undefined {
  const resource = model.resource(id);
  if (resource === undefined) return undefined;
  const constraints = [
    ...(resource.group === null ? [] : [resource.group]),
    ...model.rulesReferencing(entry.id, resource.sid).map(({ name }) => name),
  ];
  const config = resourceConfigCells(model, entry.id, resource);
  return {
    resource: {
      ...(resource.vmid === null
        ? { text: resourceLabel(resource) }
        : guestNameCell({ kind: resource.sid.split(':')[0], vmid: resource.vmid, name: resource.name })),
      ...(resource.vmid === null
        ? {}
        : { action: { kind: 'open', id: model.guestId(entry.id, resource.vmid) } as const }),
    },
    state: healthCell(state),
    node:
      resource.node === null
        ? unknownCell(haTableMessages.nodeNotReported())
        : {
            text: nameText(resource.node),
            action: { kind: 'open', id: model.nodeId(entry.id, resource.node) },
          },
    failoverTarget: failoverTargetCell(model, entry.id, resource),
    requestedState: config.requestState,
    constraints: { text: constraints.length === 0 ? '–' : constraints.map(nameText).join(', ') },
    maxRestart: config.maxRestart,
    maxRelocate: config.maxRelocate,
    failback: config.failback,
    comment: { text: resource.comment === null ? '' : plainText(resource.comment, 120) },
  };
}

/** Shows where HA would restart a guest if its node failed. */
function failoverTargetCell(model: FleetModel, clusterId: string, resource: HaResource): Cell {
  if (!isRecoverable(resource) || model.isOffline(clusterId, resource.node))
    return { text: '–', hint: failoverMessages.noTarget() };
  const target = model.failoverTargets(clusterId)?.get(resource.sid);
  if (target === undefined || target.from !== resource.node) return { text: commonMessages.unknown() };
  const hint = plainText(target.reason ?? '', 300);
  if (isFailingOutcome(target.outcome))
    return { text: failoverMessages.staysDown(), icon: 'warning', tone: 'warn', hint };
  if (target.to === null) return { text: commonMessages.unknown(), hint };
  const isCertain = target.isExact && target.outcome !== 'unknown';
  return { text: nameText(target.to), hint, ...(isCertain ? {} : { detail: failoverMessages.probably() }) };
}

function ruleCells(model: FleetModel, id: string, state: StateView): Cells | undefined {
  const rule = model.rule(id);
  if (rule === undefined) return undefined;
  const conflicts = Object.entries(rule.errors).map(([field, texts]) => `${field}: ${texts.join(' ')}`);
  return {
    name: { text: nameText(rule.name), action: { kind: 'reveal', id } },
    state: healthCell(state),
    description: { text: describeRule(rule) },
    members: { text: listText(rule.resources), sort: rule.resources.length },
    strict: rule.kind === 'resourceAffinity' ? { text: '–' } : flagCell(rule.strict),
    conflict: {
      text: rule.reportsConflicts === false ? commonMessages.unknown() : plainText(conflicts.join('; '), 300),
    },
    comment: { text: rule.comment === null ? '' : plainText(rule.comment, 120) },
  };
}

function groupCells(model: FleetModel, id: string, state: StateView): Cells | undefined {
  const group = model.group(id);
  if (group === undefined) return undefined;
  return {
    name: { text: nameText(group.name), action: { kind: 'reveal', id } },
    state: healthCell(state),
    nodes: { text: formatNodePriorities(group.nodes) },
    restricted: flagCell(group.restricted),
    nofailback: flagCell(group.nofailback),
    comment: { text: group.comment === null ? '' : plainText(group.comment, 120) },
  };
}
