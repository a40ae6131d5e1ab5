import type { Guest } from '../../contract/model/guests/guest.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { HaGroup, HaResource, HaRule } from '../../contract/model/placement.ts';
import type { ClusterStorage } from '../../contract/model/storage/storage.ts';
import { defaultThresholds } from '../../contract/model/usageLevel.ts';
import { isInMaintenance } from '../../ha/prediction/maintenanceState.ts';
import { blockedStorageNames } from '../states/cephStates.ts';
import { frozenState } from '../states/guestConditions.ts';
import { inactiveStatusOf, unexpectedStopReason, unexpectedStopStates } from '../states/guestStates.ts';
import { isHaltedStatus } from '../states/haltedStates.ts';
import { isDownState } from '../states/haResourceStates.ts';
import { isIntentionallyOffState } from '../states/intentionallyOffStates.ts';
import { ownStatusOf } from '../states/ownStatuses.ts';
import { withStopCause } from '../states/stopCauses.ts';
import { parseFleetId } from './fleetIds.ts';
import { type GuestTransition, mayBeTransient } from './guestTransitions.ts';
import {
  evaluateGroup,
  evaluateGuest,
  evaluateNode,
  evaluateResource,
  evaluateRule,
  evaluateStorage,
  type Health,
} from './health.ts';
import { isNodeIntentionallyOff, isStorageIntentionallyOff } from './intentionallyOff.ts';
import type { NodeOutage } from './nodeOutages.ts';
import { isStarting } from './nodeRejoin.ts';
import type { RelatedRecordLookup } from './relatedRecordLookup.ts';
import { isStorageUnused } from './unusedStorage.ts';

/** Gathers the related records that are needed to evaluate a record's health. */

/** Gathers the related records of a node from the model and evaluates its health. */
export function nodeHealth(
  model: RelatedRecordLookup,
  id: string,
  clusterId: string,
  node: ClusterNode,
  outage: NodeOutage | undefined,
  nowMs: number,
): Health {
  const wasAffected = (guestId: string): boolean =>
    !model.guest(guestId)?.isReplaced &&
    (outage?.runningGuests.has(guestId) === true || outage?.stoppedGuests.has(guestId) === false);
  const cluster = model.cluster(clusterId);
  return evaluateNode(node, {
    resources: model.index(clusterId).resourcesOn(node.name).size,
    // Counted only in maintenance mode, because an active node has many resources.
    pendingResources:
      isInMaintenance(node) === true ? model.index(clusterId).pendingResourcesOn(node.name) : null,
    runningGuests: isInMaintenance(node) === true ? model.index(clusterId).activeGuestCountOn(node.name) : 0,
    isIntentionallyOff: isNodeIntentionallyOff(model, clusterId, node.name, outage),
    drain: model.drain(id) ?? null,
    shutdown: model.shutdownMode(clusterId, node.name),
    isStarting: isStarting(model.recentRejoin(id), nowMs),
    unmanaged:
      outage === undefined
        ? 0
        : model.index(clusterId).unmanagedGuestsOn(node.name).filter(wasAffected).length,
    clockOffsetMs: clockOffsetOf(model, id),
    latestReportSeconds: latestReportSeconds(model, clusterId, node),
    isHaInUse: cluster?.master.state !== 'neverUsed',
    isLrmReported: cluster?.sections.haStatus.state !== 'unsupported',
  });
}

/**
 * Returns the newest report of any LRM or the master in a node's cluster, in epoch seconds, ignoring those with clock
 * drift. It is computed only for a node in maintenance mode, because Proxmox itself flags outdated reports of other
 * nodes.
 */
export function latestReportSeconds(
  model: RelatedRecordLookup,
  clusterId: string,
  { lrm }: ClusterNode,
): number | null {
  if (lrm?.state !== 'maintenance') return null;
  const reports = [...model.index(clusterId).ids.node].flatMap((id) => model.node(id)?.lrm ?? []);
  const times = [...reports, model.cluster(clusterId)?.master].flatMap((report) =>
    report === undefined || report.state === 'clockDrift' ? [] : (report.timestampSeconds ?? []),
  );
  return times.length === 0 ? null : times.reduce((newest, time) => Math.max(newest, time));
}

/** A lock that no task holds has its own alarm. */
function isHeldByTask(
  guest: Guest | undefined,
  transition: GuestTransition | undefined,
  nowMs: number,
): boolean {
  return isHaltedStatus(guest?.status) && (guest.lock !== null || mayBeTransient(transition, nowMs));
}

/** The uptime after which a node that has not reported a storage is considered unable to reach it. */
const storageGraceSeconds = 10 * 60;

/** Gathers the related records of any other record and evaluates its health. Returns `undefined` if it was removed. */
export function recordHealth(
  model: RelatedRecordLookup,
  id: string,
  clusterId: string,
  nowMs: number,
): Health | undefined {
  const record = model.record(id);
  if (record === undefined) return undefined;
  const withCause = (health: Health): Health => {
    const state = withStopCause(health.state, record as Guest | HaResource, model.cluster(clusterId));
    return state === health.state ? health : { ...health, state };
  };
  const { conditions } = model.index(clusterId);
  if (id.startsWith('ha:')) {
    const resource = record as HaResource;
    const guest = conditions.staleNodes.includes(resource.node ?? '') ? undefined : model.guestOf(id);
    const isNodeOffline = model.isOffline(clusterId, resource.node);
    const outcome = isNodeOffline
      ? model.recoveryPrediction(clusterId)?.outcomes.get(resource.sid)
      : undefined;
    const isHeld = isHeldByTask(
      guest,
      model.transitionOf(model.guestId(clusterId, resource.vmid ?? 0)),
      nowMs,
    );
    const health = evaluateResource(resource, {
      isHeld,
      nowMs,
      clockOffsetMs: clockOffsetOf(model, id),
      isNodeOffline,
      nodeShutdown: model.shutdownMode(clusterId, resource.node),
      inactiveStatus: inactiveStatusOf(guest),
      frozen: frozenState(guest, conditions),
      wasDown: isDownState(model.index(clusterId).health(id)?.state),
      noNodeReason: outcome?.outcome === 'stuck' ? outcome.reason : null,
    });
    return withCause(isHeld ? { ...health, isTimeDependent: true } : health);
  }
  if (id.startsWith('guest:')) {
    const guest = record as Guest;
    const cluster = model.cluster(clusterId);
    const stopReason = cluster === undefined ? null : unexpectedStopReason(guest, cluster);
    // Right after a boot, Proxmox can still list the status that the node reported on its way down.
    const isUnconfirmed =
      (stopReason === 'notStarted' || stopReason === 'haRecovery') &&
      mayBeTransient(model.transitionOf(id), nowMs);
    const isHeld = isHeldByTask(guest, model.transitionOf(id), nowMs);
    const health = evaluateGuest(guest, {
      isHeld,
      isNodeOffline: model.isOffline(clusterId, guest.node),
      ownStatus: ownStatusOf(guest, conditions.ownStatuses),
      isStatusStale: conditions.staleNodes.includes(guest.node ?? ''),
      frozen: frozenState(guest, conditions),
      stopReason: isUnconfirmed ? null : stopReason,
    });
    // After a failed stop, the guest still runs, but HA no longer protects it.
    if (cluster?.onlyMyGuests && guest.haState === 'error' && guest.status === 'running')
      return { ...health, state: unexpectedStopStates.haError };
    return withCause(isUnconfirmed || isHeld ? { ...health, isTimeDependent: true } : health);
  }
  if (id.startsWith('storage:')) {
    const storage = record as ClusterStorage;
    const nodesWhere = (matches: (node: ClusterNode | undefined, name: string) => boolean): Set<string> =>
      new Set(storage.nodes.filter((name) => matches(model.node(model.nodeId(clusterId, name)), name)));
    return evaluateStorage(storage, {
      offlineNodes: nodesWhere(
        (_node, name) => model.isOffline(clusterId, name) || conditions.staleNodes.includes(name),
      ),
      startingNodes: nodesWhere(
        (node) => node?.uptimeSeconds == null || node.uptimeSeconds < storageGraceSeconds,
      ),
      thresholds: model.cluster(clusterId)?.thresholds ?? defaultThresholds,
      isBlocked: blockedStorageNames(model.cluster(clusterId) ?? { ceph: null }).includes(storage.name),
      isIntentionallyOff: isStorageIntentionallyOff(model, clusterId, storage),
      isUnused:
        storage.unresponsiveNodes.length > 0 &&
        !model.isOffline(clusterId, storage.node) &&
        isStorageUnused(model, clusterId, storage),
      areNodesIntentionallyOff:
        storage.nodes.length > 0 &&
        storage.nodes.every((name) =>
          isIntentionallyOffState(model.index(clusterId).health(model.nodeId(clusterId, name))?.state),
        ),
    });
  }
  if (id.startsWith('rule:')) {
    const rule = record as HaRule;
    const members = rule.resources.map((sid) => {
      const resource = model.resource(model.resourceId(clusterId, sid));
      return { sid, node: resource?.node ?? null, started: resource?.state === 'started' };
    });
    return evaluateRule(rule, members);
  }
  return evaluateGroup(record as HaGroup, model.cluster(clusterId)?.placementModel === 'both');
}

/** Returns the clock offset of the server that reports a record. */
export function clockOffsetOf(model: RelatedRecordLookup, id: string): number {
  return model.clockOffsetMs(parseFleetId(id)?.connectionId ?? '');
}
