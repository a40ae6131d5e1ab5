import { formatPercent } from '../../base/format.ts';
import {
  type Failover,
  failoverCountdowns,
  failoverMarks,
  failoverOf,
  isCountdownActive,
} from '../../domain/alarms/failover.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { offMarkOf } from '../../domain/model/intentionallyOff.ts';
import { haManagedState } from '../../domain/states/guestStates.ts';
import { differsFromRequested, requestedStateOf } from '../../domain/states/haResourceStates.ts';
import { lrmState } from '../../domain/states/haStackStates.ts';
import { nodeStateMessages } from '../../domain/states/nodeStateMessages.ts';
import { isNodeOffline, nodeRowLabel } from '../../domain/states/nodeStates.ts';
import { describeGroup, describeRule } from '../../domain/states/placementStates.ts';
import { stateText } from '../../domain/states/states.ts';
import { formatFreeSpace } from '../../domain/states/storageStates.ts';
import { guestLabel, nameText, resourceLabel, storageLabel } from '../../domain/text/labels.ts';
import { isInMaintenance } from '../../ha/prediction/maintenanceState.ts';
import { disabledTags } from '../operations/disabledOperations.ts';
import {
  hiddenGuestOperations,
  hiddenResourceOperations,
  hiddenTreeTags,
} from '../operations/hiddenOperations.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { guestKindLabel } from '../text/rowFormatting.ts';
import { additionalGuestState, guestInRow, primaryRecord } from './guestPairs.ts';
import { treeMessages } from './treeMessages.ts';
import { type RenderedRow, type RowFact, toRow } from './treeRowParts.ts';

/** Renders the tree rows of nodes, HA resources, guests, storages, HA rules and HA groups. */

/** Where a row appears: in its category, or as a link under "Needs Attention". */
export interface MemberLocation {
  readonly rowId: string;
  readonly clusterId: string;
  readonly nowMs: number;
  /** Whether the row is in a combined list of guests with and without HA, where both are labeled as guests. */
  readonly isInGuestList: boolean;
}

/** Renders the row of a record. Returns `undefined` if the record no longer exists. */
export function memberRow(
  model: FleetModel,
  recordId: string,
  location: MemberLocation,
): RenderedRow | undefined {
  switch (recordId.slice(0, recordId.indexOf(':'))) {
    case 'node':
      return nodeRow(model, recordId, location);
    case 'ha':
      return resourceRow(model, recordId, location);
    case 'guest':
      return guestRow(model, recordId, location);
    case 'storage':
      return storageRow(model, recordId, location);
    case 'rule':
      return ruleRow(model, recordId, location);
    case 'group':
      return groupRow(model, recordId, location);
    default:
      return undefined;
  }
}

function memberBase(model: FleetModel, recordId: string, { rowId, clusterId }: MemberLocation) {
  const state = model.state(recordId);
  const entry = model.clusterEntry(clusterId);
  if (state === undefined || entry === undefined) return undefined;
  return {
    state,
    demo: entry.connection.kind === 'demo' ? '+demo' : '',
    parts: {
      id: rowId,
      icon: state.icon === 'blank' ? null : state.icon,
      tone: state.tone,
      isStale: state.tone === 'unknown' && model.isStale(recordId),
      collapsible: 'none',
      clusterName: clusterDisplayName(model, entry),
    } as const,
    entry,
  };
}

/** Returns the context tag of a node or storage that is marked as intentionally off. */
function markTag({ record }: Pick<ClusterEntry, 'record'>, type: 'node' | 'storage', name: string): string {
  return offMarkOf(record, type, name) === undefined ? '' : '+markedOff';
}

function nodeRow(model: FleetModel, id: string, location: MemberLocation): RenderedRow | undefined {
  const node = model.node(id);
  const base = memberBase(model, id, location);
  if (node === undefined || base === undefined) return undefined;
  const { state, entry } = base;
  const isOffline = isNodeOffline(node) === true;
  const resources = model.index(location.clusterId).resourcesOn(node.name).size;
  const isMaster = entry.record.master.node === node.name && entry.record.master.state === 'active';
  // In the Nodes category, show only the state. The duration and the next steps appear under "Needs Attention".
  const isInNodesCategory = location.rowId === id;
  const failover = isInNodesCategory ? null : failoverOf(model, entry, id);
  const steps = failover === null ? [] : countdownFacts(failover, location.nowMs);
  const status = isInNodesCategory
    ? nodeRowLabel(node, state)
    : {
        text: stateText(state, location.nowMs, isOffline ? 'stopwatch' : 'age'),
        accessibleText: state.label,
      };
  const lrm =
    node.lrm === null
      ? null
      : lrmState(node.lrm, { latestReportS: null, clockOffsetMs: 0, pendingResources: null, haUsed: true })
          .label;
  const haCountText =
    resources > 0 && !(isOffline && isInNodesCategory)
      ? treeMessages.haResourceCount({ count: resources })
      : null;
  const load =
    node.cpuRatio === null ? null : treeMessages.cpuUsage({ percent: formatPercent(node.cpuRatio) });
  const isNormal = state.tone === 'calm' && state.icon === 'server';
  const facts = isNormal
    ? [isMaster ? treeMessages.master() : null, lrm ?? nodeStateMessages.online(), haCountText, load]
    : [
        status,
        ...steps,
        isMaster && !isOffline && !model.isStale(id) ? treeMessages.master() : null,
        haCountText,
      ];
  const maintenanceTag = isInMaintenance(node) === true ? '+maintenance' : '';
  return {
    isTimed: !isInNodesCategory && state.sinceMs !== null,
    hasCountdown: failover !== null && isCountdownActive(failover, location.nowMs),
    row: toRow({
      ...base.parts,
      label: nameText(node.name),
      facts,
      contextValue: `node${isOffline ? '+lost' : ''}${maintenanceTag}${markTag(entry, 'node', node.name)}${base.demo}${hiddenTreeTags(disabledTags(model, id))}`,
      kindLabel: commonMessages.node(),
      open: { kind: 'haStatus', clusterId: location.clusterId },
    }),
  };
}

function countdownFacts(failover: Failover, nowMs: number): RowFact[] {
  const marks = failoverMarks(failover);
  return failoverCountdowns(failover, nowMs).map((text, index) => {
    const mark = marks[index];
    if (mark === undefined || mark.atMs <= nowMs) return text;
    return { text, accessibleText: treeMessages.accessibleCountdown({ event: mark.event }) };
  });
}

/** Renders an HA resource together with its guest. */
function resourceRow(model: FleetModel, id: string, location: MemberLocation): RenderedRow | undefined {
  const resource = model.resource(id);
  const state = model.state(id);
  const primary = primaryRecord(model, id);
  const base = memberBase(model, primary, location);
  if (resource === undefined || state === undefined || base === undefined) return undefined;
  const requested = requestedStateOf(resource);
  const differs = differsFromRequested(resource) === true && state.tone !== 'busy' && requested !== null;
  const labelIncludesNode = resource.state === 'migrate' || resource.state === 'relocate';
  const guestId = resource.vmid === null ? null : model.guestId(location.clusterId, resource.vmid);
  const guest = model.guestOf(id);
  const asGuest = location.isInGuestList && guestInRow(model, id) !== undefined ? guest : undefined;
  const label = location.rowId === id ? state.label : stateText(state, location.nowMs);
  const ha = asGuest === undefined ? label : treeMessages.haState({ state: label });
  const additionalLabel = additionalGuestState(model, id)?.label ?? null;
  const guestState = asGuest === undefined ? undefined : model.state(guestId ?? '');
  return {
    isTimed: state.sinceMs !== null,
    row: toRow({
      ...base.parts,
      ...(guestState?.tone === 'calm' && base.state.tone === 'calm' ? { icon: guestState.icon } : {}),
      label: asGuest === undefined ? resourceLabel(resource) : guestLabel(asGuest),
      facts: [
        ...(primary === id ? [ha, additionalLabel] : [additionalLabel, ha]),
        resource.node === null || (labelIncludesNode && state.tone === 'busy')
          ? null
          : nameText(resource.node),
        differs ? treeMessages.requestedState({ state: nameText(requested) }) : null,
      ],
      contextValue: `ha${resource.state === 'error' ? '+error' : ''}${guest?.lock == null ? '' : '+locked'}${base.demo}${hiddenTreeTags([...hiddenResourceOperations(resource, guest), ...disabledTags(model, id)])}`,
      kindLabel: asGuest === undefined ? treeMessages.haResource() : guestKindLabel(asGuest.kind),
      open: guestId === null ? null : { kind: 'guest', guestId },
    }),
  };
}

function guestRow(model: FleetModel, id: string, location: MemberLocation): RenderedRow | undefined {
  const guest = model.guest(id);
  const base = memberBase(model, id, location);
  if (guest === undefined || base === undefined) return undefined;
  const { state } = base;
  const managed = guest.template ? null : haManagedState(guest).label;
  const tag =
    guest.haManaged === 'managed' ? '+managed' : guest.haManaged === 'notManaged' ? '' : '+haUnknown';
  return {
    isTimed: state.sinceMs !== null,
    row: toRow({
      ...base.parts,
      label: guestLabel(guest),
      facts: [stateText(state, location.nowMs), guest.node === null ? null : nameText(guest.node), managed],
      contextValue: `guest${tag}${guest.template ? '+template' : ''}${guest.lock === null ? '' : '+locked'}${base.demo}${hiddenTreeTags([...hiddenGuestOperations(guest), ...disabledTags(model, id)])}`,
      kindLabel: guestKindLabel(guest.kind),
      open: { kind: 'guest', guestId: id },
    }),
  };
}

function storageRow(model: FleetModel, id: string, location: MemberLocation): RenderedRow | undefined {
  const storage = model.storage(id);
  const base = memberBase(model, id, location);
  if (storage === undefined || base === undefined) return undefined;
  return {
    isTimed: false,
    row: toRow({
      ...base.parts,
      label: storageLabel(storage),
      facts: [
        base.state.label,
        formatFreeSpace(storage),
        storage.node === null ? treeMessages.shared() : null,
      ],
      contextValue: `storage${markTag(base.entry, 'storage', storage.name)}${base.demo}`,
      kindLabel: commonMessages.storage(),
      open: { kind: 'command', command: 'proxbox.cluster.capacity', argument: id },
    }),
  };
}

function ruleRow(model: FleetModel, id: string, location: MemberLocation): RenderedRow | undefined {
  const rule = model.rule(id);
  const base = memberBase(model, id, location);
  if (rule === undefined || base === undefined) return undefined;
  const isNormal = base.state.tone === 'calm' && base.state.icon === 'law';
  return {
    isTimed: false,
    row: toRow({
      ...base.parts,
      label: nameText(rule.name),
      facts: [
        isNormal ? null : base.state.label,
        describeRule(rule),
        treeMessages.resourceCount({ count: rule.resources.length }),
      ],
      contextValue: `rule${base.state.tone === 'warn' ? '+warn' : ''}${base.demo}${hiddenTreeTags(disabledTags(model, id))}`,
      kindLabel: treeMessages.haRule(),
      open: { kind: 'haStatus', clusterId: location.clusterId },
    }),
  };
}

function groupRow(model: FleetModel, id: string, location: MemberLocation): RenderedRow | undefined {
  const group = model.group(id);
  const base = memberBase(model, id, location);
  if (group === undefined || base === undefined) return undefined;
  const isNormal = base.state.tone === 'calm' && base.state.icon === 'layers';
  return {
    isTimed: false,
    row: toRow({
      ...base.parts,
      label: nameText(group.name),
      facts: [
        isNormal ? null : base.state.label,
        describeGroup(group),
        group.nofailback === null
          ? treeMessages.failbackNotReported()
          : group.nofailback
            ? treeMessages.noFailback()
            : null,
      ],
      contextValue: `group${base.demo}${hiddenTreeTags(disabledTags(model, id))}`,
      kindLabel: treeMessages.haGroup(),
      open: { kind: 'haStatus', clusterId: location.clusterId },
    }),
  };
}
