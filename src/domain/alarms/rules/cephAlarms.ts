import { joinSentences } from '../../../base/text.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import type { Ceph, CephStorage } from '../../../contract/model/storage/ceph.ts';
import type { ActionButton } from '../../../contract/pages/pageElements.ts';
import type { StateView } from '../../../contract/stateView.ts';
import { categoryOf } from '../../../ha/ceph/cephChecks.ts';
import { cephIoOf } from '../../../ha/ceph/cephIo.ts';
import { isBlockExpected } from '../../../ha/ceph/ioVerdict.ts';
import { countPgs } from '../../../ha/ceph/pgStates.ts';
import { formatNames } from '../../../ha/checks/formatNames.ts';
import { isStarting } from '../../model/nodeRejoin.ts';
import { cephStateMessages as messages } from '../../states/cephStateMessages.ts';
import {
  blockedState,
  degradedState,
  externalState,
  healthCheckState,
  internalCephStorages,
  isSecurityProblem,
  securityState,
  unknownState,
} from '../../states/cephStates.ts';
import { diskStorages } from '../../states/guestConditions.ts';
import { inactiveStatusOf } from '../../states/guestStates.ts';
import { isMaintenanceRequested } from '../../states/nodeStates.ts';
import { stateView } from '../../states/states.ts';
import {
  type Alarm,
  type AlarmDetails,
  type AlarmGuest,
  clusterAlarm,
  fieldsFromState,
  labelMessage,
} from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { alarmIdOf } from '../alarmIds.ts';
import type { AlarmKind } from '../alarmKinds.ts';
import { alarmMessages } from '../alarmMessages.ts';
import { toAlarmGuests } from '../guestNames.ts';
import { capacityAlarmMessages } from './capacityAlarmMessages.ts';
import { startServiceButtons } from './startServiceButtons.ts';

/** Returns the alarms about a cluster's Ceph. While Ceph does not respond, its last known problems stay raised. */
export function cephAlarms(input: AlarmContext): Alarm[] {
  const { source, entry } = input;
  const { ceph } = entry.record;
  if (ceph === null) return [];
  const blocked = blockedState(ceph, source.offlineNodes(entry.id));
  const security = securityState(ceph);
  return [
    ...(blocked === null ? [] : [blockedAlarm(input, ceph, blocked.state, blocked.storages)]),
    ...(blocked === null ? [...degradedAlarms(input, ceph), ...noRedundancyAlarms(input, ceph)] : []),
    ...healthCheckAlarms(input, ceph, blocked !== null),
    ...(security === null ? [] : [cephAlarm(input, 'cephWarning', security, 'AUTH_INSECURE')]),
    ...(cephIoOf(ceph).hasLostMonitorQuorum(new Set(source.offlineNodes(entry.id)))
      ? []
      : unknownHealthAlarms(input, ceph)),
    ...ceph.storages
      .filter(({ isExternal }) => isExternal === true)
      .map((storage) => cephAlarm(input, 'cephNotice', externalState(storage), `external:${storage.name}`)),
  ];
}

/** @param topic distinguishes several alarms of one kind. */
function cephAlarm(
  { entry }: AlarmContext,
  kind: AlarmKind,
  state: StateView,
  topic: string | null,
  details: Partial<AlarmDetails> = {},
): Alarm {
  return clusterAlarm(entry, {
    ...fieldsFromState(state),
    ...(topic === null ? {} : { id: alarmIdOf(kind, entry.id, topic) }),
    kind,
    subject: messages.subject(),
    condition: labelMessage(state),
    ...details,
  });
}

function blockedAlarm(
  input: AlarmContext,
  ceph: Ceph,
  state: StateView,
  storages: readonly CephStorage[],
): Alarm {
  const { guests, unknownCount } = guestsOn(input, storages);
  const count = guests.length + unknownCount;
  const format = unknownCount === 0 ? messages.guestsFrozen : messages.maxGuestsFrozen;
  // `PG_AVAILABILITY` counts only the groups that have been inactive for a minute, which contradicts our count.
  const causes =
    ceph.status?.checks.filter(
      (check) => categoryOf(check) === 'blocking' && check.code !== 'PG_AVAILABILITY',
    ) ?? [];
  return cephAlarm(input, 'cephBlocked', state, null, {
    impact: count === 0 ? null : format.message({ count }),
    explanation: joinSentences(state.explanation, ...causes.map((check) => messages.checkExplanation(check))),
    guests,
    actions: startOsdButtons(input, ceph),
  });
}

/** Returns the buttons that start the first OSD that is down on a running node. The next one follows once it is up. */
function startOsdButtons(input: AlarmContext, { osds }: Ceph): ActionButton[] {
  for (const { node: name, downIds = [], outIds = [] } of osds ?? []) {
    const nodeId = input.source.nodeId(input.entry.id, name ?? '');
    const node = input.source.node(nodeId);
    const [id] = [...downIds, ...outIds];
    if (id !== undefined && node?.online === true && !isRebooting(input, node))
      return startServiceButtons(nodeId, `osd.${id}`);
  }
  return [];
}

function degradedAlarms(input: AlarmContext, ceph: Ceph): Alarm[] {
  const { source, entry, nowMs } = input;
  const offline = source.offlineNodes(entry.id);
  const degraded = degradedState(ceph, offline);
  if (degraded === null) return [];
  const { state, hosts } = degraded;
  const nodes = [...source.index(entry.id).ids.node].flatMap((id) => source.node(id) ?? []);
  const sinceMs =
    ceph.degradedSinceMs === undefined
      ? nowMs
      : source.toLocalTime(entry.connection.id, ceph.degradedSinceMs);
  // A reboot does not excuse a degradation that began before it.
  const possibleCauses = nodes.filter(
    (node) => (leftAtMs(input, node) ?? sinceMs) - shutdownLeadMs <= sinceMs,
  );
  const planned = possibleCauses
    .filter((node) => isRebooting(input, node) || (node.online === true && isMaintenanceRequested(node)))
    .map(({ name }) => name);
  const requiredNodes = nodes
    .map(({ name }) => name)
    .filter((name) => !offline.includes(name) && cephIoOf(ceph).dependsOnNodes([name, ...offline]))
    .sort();
  const isExpected =
    hosts.length === 0
      ? offline.length === 0 &&
        possibleCauses.some(({ name }) => source.recentRejoin(source.nodeId(entry.id, name)) !== undefined)
      : hosts.every((host) => planned.includes(host ?? ''));
  const isExplained =
    hosts.length > 0 &&
    hosts.every(
      (host) =>
        [...offline, ...planned].includes(host ?? '') && possibleCauses.some(({ name }) => name === host),
    );
  const canLoseAnotherNode =
    requiredNodes.length === 0 && ceph.osds !== null && ceph.pools?.every(({ rule }) => rule !== null);
  // Skip the alarm if a node's alarm explains the degradation and Ceph can tolerate another node failure.
  if ((isExplained || isExpected) && canLoseAnotherNode === true) return [];
  return [
    cephAlarm(input, isExpected ? 'cephNotice' : 'cephDegraded', state, isExpected ? 'degraded' : null, {
      ...guestsAtRiskDetails(input, internalCephStorages(ceph)),
      explanation: joinSentences(
        state.explanation,
        requiredNodes.length === 0
          ? null
          : messages.requiredNodesWarning({ nodes: formatNames(requiredNodes, 'or') }),
      ),
      actions: [
        { label: alarmMessages.whatIf(), action: { kind: 'whatIf', id: entry.id } },
        ...(isExpected ? [] : startOsdButtons(input, ceph)),
      ],
    }),
  ];
}

/**
 * Returns a warning if the failure of one node would block Ceph I/O for HA guests, although Ceph reports itself as
 * healthy. While Ceph is degraded, the `cephDegraded` alarm names those nodes instead.
 */
function noRedundancyAlarms(input: AlarmContext, ceph: Ceph): Alarm[] {
  const { source, entry } = input;
  const io = cephIoOf(ceph);
  const nodes = [...source.index(entry.id).ids.node]
    .flatMap((id) => source.node(id)?.name ?? [])
    .filter((name) => io.dependsOnNodes([name]))
    .sort();
  if (nodes.length === 0 || degradedState(ceph, []) !== null) return [];
  const atRiskStorages = internalCephStorages(ceph).flatMap((storage) => {
    const verdict = nodes.map((name) => io.afterFailure(storage, new Set([name]))).find(isBlockExpected);
    return verdict === undefined ? [] : { storage, reason: verdict.reason };
  });
  const risk = guestsAtRiskDetails(
    input,
    atRiskStorages.map(({ storage }) => storage),
  );
  // A pool without redundancy may be intended for guests that HA does not protect.
  if (!risk.guests?.some(({ id }) => source.guest(id)?.haManaged === 'managed')) return [];
  const explanation = joinSentences(
    messages.requiredNodesWarning({ nodes: formatNames(nodes, 'or') }),
    atRiskStorages[0]?.reason ?? null,
  );
  const state = stateView(
    messages.noRedundancy,
    'warn',
    'database',
    explanation,
    messages.noRedundancyNextStep(),
  );
  return [
    cephAlarm(input, 'cephNoRedundancy', state, null, {
      ...risk,
      actions: [{ label: alarmMessages.whatIf(), action: { kind: 'whatIf', id: entry.id } }],
    }),
  ];
}

/** Returns the sentence for the alarm about an offline node that leaves Ceph degraded, or `null` if it does not. */
export function describeCephImpactOfOutage({ entry: { record } }: AlarmContext, node: string): string | null {
  const hosts =
    record.ceph === null || blockedState(record.ceph, []) !== null
      ? undefined
      : degradedState(record.ceph, [])?.hosts;
  return hosts?.includes(node) === true ? messages.degradedByNode() : null;
}

/** A node's Ceph daemons can stop this long before its shutdown is seen. */
const shutdownLeadMs = 2 * 60_000;

/** Whether a node is shutting down, is off after a clean shutdown, or has just come back. */
function isRebooting({ source, entry, nowMs }: AlarmContext, node: ClusterNode): boolean {
  const id = source.nodeId(entry.id, node.name);
  return (
    (node.online === true && node.shutdownSinceMs !== null) ||
    source.nodeShutdown(id) !== undefined ||
    isStarting(source.recentRejoin(id), nowMs)
  );
}

/** Returns when a node's current or recent outage began, if that is known. */
function leftAtMs(
  { source, entry }: AlarmContext,
  { name, shutdownSinceMs, offlineSinceMs }: ClusterNode,
): number | undefined {
  const serverMs = shutdownSinceMs ?? offlineSinceMs;
  return serverMs === null
    ? source.recentRejoin(source.nodeId(entry.id, name))?.leftAtMs
    : source.toLocalTime(entry.connection.id, serverMs);
}

/** Returns one alarm for each health check that no other alarm covers. */
function healthCheckAlarms(input: AlarmContext, ceph: Ceph, isBlocked: boolean): Alarm[] {
  return (ceph.status?.checks ?? []).flatMap((check) => {
    if (isSecurityProblem(check)) return [];
    const category = categoryOf(check);
    if (category === 'redundancy' || category === 'manager' || (category === 'blocking' && isBlocked))
      return [];
    const state = healthCheckState(check);
    if (state.tone === 'neutral') return cephAlarm(input, 'cephNotice', state, check.code);
    const affected = internalCephStorages(ceph).filter(
      ({ pools }) => check.pools.length === 0 || (pools?.some((pool) => check.pools.includes(pool)) ?? true),
    );
    const kind = state.tone === 'fail' ? 'cephError' : 'cephWarning';
    return cephAlarm(input, kind, state, check.code, guestsAtRiskDetails(input, affected));
  });
}

function unknownHealthAlarms(input: AlarmContext, ceph: Ceph): Alarm[] {
  const storages = internalCephStorages(ceph);
  const state = unknownState(ceph);
  if (state === null || ceph.state === 'notLoaded' || (storages.length === 0 && ceph.status === null))
    return [];
  // Ceph raises a check of its own if placement groups stay in transition.
  const isTransient =
    ceph.state === 'read' && ceph.status !== null && Boolean(countPgs(ceph.status)?.inTransition);
  if (isTransient || ceph.state === 'forbidden' || ceph.state === 'notInstalled' || ceph.state === 'pending')
    return [cephAlarm(input, 'cephNotice', state, 'unknown')];
  const { source, entry } = input;
  // Ceph pauses for an election when a monitor or the manager stops or starts.
  const isElection =
    ceph.isUnresponsive !== true &&
    [...source.index(entry.id).ids.node]
      .flatMap((id) => source.node(id) ?? [])
      .some((node) => isRebooting(input, node));
  if (isElection) return [cephAlarm(input, 'cephNotice', state, 'unknown')];
  return [cephAlarm(input, 'cephUnknown', state, null, guestsAtRiskDetails(input, storages))];
}

function guestsAtRiskDetails(
  input: AlarmContext,
  storages: readonly CephStorage[],
): Pick<AlarmDetails, 'guests' | 'impact'> {
  const { guests, unknownCount } = guestsOn(input, storages);
  const count = guests.length + unknownCount;
  const format = unknownCount === 0 ? alarmMessages.guestsAtRisk : capacityAlarmMessages.maxGuestsAtRisk;
  return { guests, impact: count === 0 ? null : format.message({ count }) };
}

/** Returns the running guests with disks on these storages, and the number of those whose disks are not known yet. */
function guestsOn(
  { source, entry }: AlarmContext,
  storages: readonly CephStorage[],
): { readonly guests: readonly AlarmGuest[]; readonly unknownCount: number } {
  const names = new Set(storages.filter(({ holdsDisks }) => holdsDisks).map(({ name }) => name));
  const ids: string[] = [];
  let unknownCount = 0;
  for (const id of names.size === 0 ? [] : source.index(entry.id).ids.guest) {
    const guest = source.guest(id);
    if (guest === undefined || guest.template || inactiveStatusOf(guest) !== null) continue;
    if (source.isOffline(entry.id, guest.node)) continue;
    if (guest.localResources === null || names.has('')) unknownCount += 1;
    else if (diskStorages(guest).some((name) => names.has(name))) ids.push(id);
  }
  return { guests: toAlarmGuests(source, ids), unknownCount };
}
