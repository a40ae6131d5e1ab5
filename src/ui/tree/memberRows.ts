import { guestTitle } from '../../contract/guestName.ts';
import type { StateView, Tone } from '../../contract/stateView.ts';
import { displayedState, isOnOfflineNode } from '../../domain/effective/displayedState.ts';
import { downGuestMessages, quorumLossMessages } from '../../domain/effective/displayedStateMessages.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { guestStateMessages } from '../../domain/states/guestStateMessages.ts';
import { haManagedState } from '../../domain/states/guestStates.ts';
import { haResourceStateMessages } from '../../domain/states/haResourceStateMessages.ts';
import { differsFromRequested, requestedStateOf } from '../../domain/states/haResourceStates.ts';
import { nodeStateMessages } from '../../domain/states/nodeStateMessages.ts';
import { describeGroup, describeRule } from '../../domain/states/placementStates.ts';
import { stateText } from '../../domain/states/states.ts';
import { formatFreeSpace } from '../../domain/states/storageStates.ts';
import { nameText, resourceTitle } from '../../domain/text/labels.ts';
import { disabledTags } from '../operations/disabledOperations.ts';
import { guestTreeTags, hiddenTreeTags } from '../operations/hiddenOperations.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { guestKindLabel } from '../text/rowFormatting.ts';
import { storageTitle } from '../text/storageTitle.ts';
import { additionalGuestState, guestInRow, primaryRecord } from './guestPairs.ts';
import type { RowFact } from './rowDescription.ts';
import { stateFact } from './shortLabels.ts';
import { treeMessages } from './treeMessages.ts';
import { type RenderedRow, toRow } from './treeRowParts.ts';

/** Renders the tree rows of HA resources, guests, storages, HA rules and HA groups. */

/** The context in which a row is rendered. */
export interface MemberRowContext {
  readonly clusterId: string;
  readonly nowMs: number;
  /** Whether guests are listed in one category. Otherwise, they are listed under their nodes. */
  readonly hasCombinedGuestList: boolean;
}

/** Renders the row of a record. Returns `undefined` if the record no longer exists. */
export function memberRow(
  model: FleetModel,
  id: string,
  rowContext: MemberRowContext,
): RenderedRow | undefined {
  switch (id.slice(0, id.indexOf(':'))) {
    case 'ha':
      return resourceRow(model, id, id, rowContext);
    case 'guest': {
      const resourceId = model.resourceIdOf(id);
      return resourceId === undefined
        ? guestRow(model, id, rowContext)
        : resourceRow(model, id, resourceId, rowContext);
    }
    case 'storage':
      return storageRow(model, id, rowContext);
    case 'rule':
      return ruleRow(model, id, rowContext);
    case 'group':
      return groupRow(model, id, rowContext);
    default:
      return undefined;
  }
}

const runningCodes: ReadonlySet<string> = new Set([
  guestStateMessages.running.code,
  haResourceStateMessages.started.code,
  nodeStateMessages.online.code,
]);

/** Outage states. They apply to the guest itself, so a row shows them without the "HA" prefix. */
const outageCodes: ReadonlySet<string> = new Set([
  downGuestMessages.nodeOffline.code,
  downGuestMessages.down.code,
  guestStateMessages.frozen.code,
  guestStateMessages.mayBeFrozen.code,
  quorumLossMessages.downOnNode.code,
  quorumLossMessages.mayBeDown.code,
]);

/** Returns the tone of a row's icon, which is green for a running guest and an online node. */
function rowTone({ tone, code }: StateView): Tone {
  return tone === 'neutral' && runningCodes.has(code) ? 'ok' : tone;
}

/** Shortens the state of a guest on an offline node, so that it fits next to the guest's name. */
function outageFact(model: FleetModel, guestId: string, state: StateView): RowFact {
  const { code, label } = state;
  if (code === downGuestMessages.nodeOffline.code)
    return { text: downGuestMessages.down(), accessibleText: label };
  if (code === quorumLossMessages.downOnNode.code)
    return { text: treeMessages.notRunning(), accessibleText: label };
  if (isOnOfflineNode(model, guestId, state) && model.transitionOf(guestId)?.status === 'stopped')
    return { text: commonMessages.wasStopped(), accessibleText: label };
  return null;
}

/** Returns the parts that all rows have, for a row that shows the state of the given record. */
export function commonRowParts(
  model: FleetModel,
  rowId: string,
  recordId: string,
  { clusterId }: MemberRowContext,
  state = displayedState(model, recordId),
) {
  const entry = model.clusterEntry(clusterId);
  if (state === undefined || entry === undefined) return undefined;
  return {
    state,
    demoTag: entry.connection.kind === 'demo' ? '+demo' : '',
    parts: {
      id: rowId,
      icon: state.icon === 'blank' ? null : state.icon,
      tone: rowTone(state),
      isStale: state.tone === 'unknown' && model.isStale(recordId),
      collapsible: 'none',
      clusterName: clusterDisplayName(model, entry),
    } as const,
    entry,
  };
}

/** Omits "Started" from the description, because the icon shows it and the node name needs the space. */
function resourceStateFact(state: StateView, hasNode: boolean): RowFact {
  return hasNode && state.code === haResourceStateMessages.started.code && rowTone(state) === 'ok'
    ? { text: '', accessibleText: state.label }
    : stateFact(state);
}

/** Renders an HA resource together with its guest. `rowId` is the id of either. */
function resourceRow(
  model: FleetModel,
  rowId: string,
  id: string,
  rowContext: MemberRowContext,
): RenderedRow | undefined {
  const resource = model.resource(id);
  const state = displayedState(model, id);
  const pairedGuestId = guestInRow(model, rowId);
  const additionalState =
    pairedGuestId === undefined ? undefined : additionalGuestState(model, id, pairedGuestId);
  // HA reports a paused or crashed guest as started, so that state alone does not make a row green.
  const isUnconfirmed =
    pairedGuestId !== undefined &&
    model.isStale(pairedGuestId) &&
    state !== undefined &&
    rowTone(state) === 'ok';
  const worseId = additionalState === undefined ? id : primaryRecord(model, id, pairedGuestId);
  const primaryId = isUnconfirmed ? pairedGuestId : worseId;
  const base = commonRowParts(model, rowId, primaryId, rowContext, primaryId === id ? state : undefined);
  if (resource === undefined || state === undefined || base === undefined) return undefined;
  const requested = requestedStateOf(resource);
  const differsFromRequest =
    differsFromRequested(resource) === true && state.tone !== 'busy' && requested !== null;
  const labelIncludesNode = resource.state === 'migrate' || resource.state === 'relocate';
  const guestId =
    pairedGuestId ?? (resource.vmid === null ? null : model.guestId(rowContext.clusterId, resource.vmid));
  const guest = guestId === null ? undefined : model.guest(guestId);
  const isUnderNode = rowId !== id;
  const isInGuestList = isUnderNode || rowContext.hasCombinedGuestList;
  const displayedGuest = isInGuestList && pairedGuestId !== undefined ? guest : undefined;
  const ha =
    displayedGuest === undefined
      ? resourceStateFact(state, resource.node !== null)
      : stateFact(state, treeMessages.haState({ state: state.label }));
  const secondState = isUnconfirmed ? base.state : additionalState;
  const additionalFact = secondState === undefined ? null : stateFact(secondState);
  const isHealthy = displayedGuest !== undefined && base.parts.tone === 'ok' && additionalFact === null;
  const guestState = isHealthy ? displayedState(model, guestId ?? '') : undefined;
  const isRunning = guestState !== undefined && rowTone(guestState) === 'ok';
  const isDown = displayedGuest !== undefined && outageCodes.has(state.code);
  const haFacts = isDown
    ? [outageFact(model, guestId ?? '', state) ?? stateFact(state), treeMessages.haManaged()]
    : [ha];
  const stateFacts = primaryId === id ? [...haFacts, additionalFact] : [additionalFact, ...haFacts];
  return {
    isTimeDependent: state.sinceMs !== null,
    row: toRow({
      ...base.parts,
      icon: isRunning ? guestState.icon : base.parts.icon,
      label: displayedGuest === undefined ? resourceTitle(resource) : guestTitle(displayedGuest),
      guest,
      facts: [
        ...(isRunning ? [guestState.label, treeMessages.haManaged()] : stateFacts),
        isUnderNode || resource.node === null || (labelIncludesNode && state.tone === 'busy')
          ? null
          : nameText(resource.node),
        differsFromRequest ? treeMessages.requestedState({ state: nameText(requested) }) : null,
      ],
      contextValue: `ha${resource.state === 'error' ? '+error' : ''}${guest?.lock == null ? '' : '+locked'}${base.demoTag}${guestTreeTags(model, id)}`,
      kindLabel:
        displayedGuest === undefined ? treeMessages.haResource() : guestKindLabel(displayedGuest.kind),
      open: guestId === null ? null : { kind: 'guest', guestId },
    }),
  };
}

function guestRow(model: FleetModel, id: string, rowContext: MemberRowContext): RenderedRow | undefined {
  const guest = model.guest(id);
  const base = commonRowParts(model, id, id, rowContext);
  if (guest === undefined || base === undefined) return undefined;
  const { state } = base;
  const managed = guest.template || guest.haManaged === 'notManaged' ? null : haManagedState(guest).label;
  const node = guest.node === null || !rowContext.hasCombinedGuestList ? null : nameText(guest.node);
  const tag =
    guest.haManaged === 'managed' ? '+managed' : guest.haManaged === 'notManaged' ? '' : '+haUnknown';
  return {
    isTimeDependent: state.sinceMs !== null,
    row: toRow({
      ...base.parts,
      label: guestTitle(guest),
      guest,
      facts: [
        outageFact(model, id, state) ?? stateFact(state, stateText(state, rowContext.nowMs)),
        node,
        managed,
      ],
      contextValue: `guest${tag}${guest.template ? '+template' : ''}${guest.lock === null ? '' : '+locked'}${base.demoTag}${guestTreeTags(model, id)}`,
      kindLabel: guestKindLabel(guest.kind),
      open: { kind: 'guest', guestId: id },
    }),
  };
}

function storageRow(model: FleetModel, id: string, rowContext: MemberRowContext): RenderedRow | undefined {
  const storage = model.storage(id);
  const base = commonRowParts(model, id, id, rowContext);
  if (storage === undefined || base === undefined) return undefined;
  return {
    isTimeDependent: false,
    row: toRow({
      ...base.parts,
      label: storageTitle(model, id, storage),
      facts: [
        stateFact(base.state),
        { text: '', accessibleText: formatFreeSpace(storage) ?? '' },
        storage.node === null ? treeMessages.shared() : null,
      ],
      contextValue: `storage${base.demoTag}`,
      kindLabel: commonMessages.storage(),
      open: { kind: 'command', command: 'proxbox.cluster.capacity', argument: id },
    }),
  };
}

function nodeCountText({ nodes }: { readonly nodes: readonly unknown[] }): string {
  return treeMessages.nodeCount({ count: nodes.length });
}

function ruleRow(model: FleetModel, id: string, rowContext: MemberRowContext): RenderedRow | undefined {
  const rule = model.rule(id);
  const base = commonRowParts(model, id, id, rowContext);
  if (rule === undefined || base === undefined) return undefined;
  const isNormal = base.state.tone === 'neutral' && base.state.icon === 'law';
  return {
    isTimeDependent: false,
    row: toRow({
      ...base.parts,
      label: nameText(rule.name),
      facts: [
        isNormal ? null : stateFact(base.state),
        { text: describeRule(rule), shorterTexts: [describeRule(rule, nodeCountText(rule))] },
        treeMessages.resourceCount({ count: rule.resources.length }),
      ],
      contextValue: `rule${base.state.tone === 'warn' ? '+warn' : ''}${base.demoTag}${hiddenTreeTags(disabledTags(model, id))}`,
      kindLabel: treeMessages.haRule(),
      open: { kind: 'command', command: 'proxbox.cluster.openHaStatus', argument: rowContext.clusterId },
    }),
  };
}

function groupRow(model: FleetModel, id: string, rowContext: MemberRowContext): RenderedRow | undefined {
  const group = model.group(id);
  const base = commonRowParts(model, id, id, rowContext);
  if (group === undefined || base === undefined) return undefined;
  const isNormal = base.state.tone === 'neutral' && base.state.icon === 'layers';
  return {
    isTimeDependent: false,
    row: toRow({
      ...base.parts,
      label: nameText(group.name),
      facts: [
        isNormal ? null : stateFact(base.state),
        { text: describeGroup(group), shorterTexts: [describeGroup(group, nodeCountText(group))] },
        group.nofailback === null
          ? treeMessages.failbackNotReported()
          : group.nofailback
            ? treeMessages.noFailback()
            : null,
      ],
      contextValue: `group${base.demoTag}${hiddenTreeTags(disabledTags(model, id))}`,
      kindLabel: treeMessages.haGroup(),
      open: { kind: 'command', command: 'proxbox.cluster.openHaStatus', argument: rowContext.clusterId },
    }),
  };
}
