import type { IntentionallyOffMark } from '../../contract/model/alarms/acknowledgement.ts';
import type { Cluster } from '../../contract/model/cluster.ts';
import type { ClusterStorage } from '../../contract/model/storage/storage.ts';
import { inactiveStatusOf } from '../states/guestStates.ts';
import { isRecoverable } from '../states/haResourceStates.ts';
import type { NodeOutage } from './nodeOutages.ts';
import type { RelatedRecordLookup } from './relatedRecordLookup.ts';

/** Decides whether a node or storage counts as intentionally off: the user marked it, and no guest is affected. */

/** Returns the mark of a node or a storage, whether or not the object is off. */
export function intentionallyOffMarkOf(
  cluster: Pick<Cluster, 'intentionallyOff'> | undefined,
  type: IntentionallyOffMark['type'],
  name: string,
): IntentionallyOffMark | undefined {
  return cluster?.intentionallyOff.find((mark) => mark.type === type && mark.name === name);
}

/** Whether an offline node is marked as intentionally off and has no guests that should be running. */
export function isNodeIntentionallyOff(
  model: RelatedRecordLookup,
  clusterId: string,
  name: string,
  outage: NodeOutage | undefined,
): boolean {
  if (outage === undefined || intentionallyOffMarkOf(model.cluster(clusterId), 'node', name) === undefined)
    return false;
  const index = model.index(clusterId);
  const resources = [...index.resourcesOn(name)].flatMap((id) => model.resource(id) ?? []);
  return (
    !resources.some(isRecoverable) &&
    ![...index.guestsOn(name)].some((id) => outage.runningGuests.has(id) && !model.guest(id)?.isReplaced)
  );
}

/**
 * Whether a storage is marked as intentionally off. The mark is ignored if an online node cannot reach the storage and
 * runs a guest with a disk on it.
 */
export function isStorageIntentionallyOff(
  model: RelatedRecordLookup,
  clusterId: string,
  storage: ClusterStorage,
): boolean {
  if (intentionallyOffMarkOf(model.cluster(clusterId), 'storage', storage.name) === undefined) return false;
  return !storage.unresponsiveNodes
    .filter((node) => !model.isOffline(clusterId, node))
    .flatMap((node) => [...model.index(clusterId).guestsOn(node)].flatMap((id) => model.guest(id) ?? []))
    .some(
      (guest) =>
        !guest.template &&
        inactiveStatusOf(guest) !== 'stopped' &&
        guest.localResources?.storages.some(({ name, use }) => use === 'disk' && name === storage.name) ===
          true,
    );
}
