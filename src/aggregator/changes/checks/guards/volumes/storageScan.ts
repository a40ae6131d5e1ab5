import { formatNameList } from '../../../../../base/format.ts';
import { groupBy } from '../../../../../base/groupBy.ts';
import type { RequestVolume } from '../../../../../contract/intent/reclaimableSpace.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import type { PveVolume, StorageRecord } from '../../../../../pve/storageRecords.ts';
import { volumeLocations } from '../../../../../pve/volumeLocations.ts';
import type { VolumeReference } from '../../../../../pve/volumeReferences.ts';
import { BackupOwners } from '../../../facts/backupOwners/backupOwners.ts';
import { ChangeRejectedError } from '../../../facts/changeRejectedError.ts';
import type { ClusterFacts, GuestFacts, StorageFacts } from '../../../facts/cluster/clusterFacts.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { readTaskHistory, type TaskHistory } from '../../../facts/cluster/taskHistory.ts';
import { listsAllGuests, mayBeShared, readGuests } from '../../../facts/cluster/volumeUse.ts';
import type { IntentCluster } from '../../../facts/clusterAccess.ts';
import { clusterUnreadable } from '../../../facts/clusterUnreadable.ts';
import { spaceScanMessages as messages } from './spaceScanMessages.ts';

/** Reads a storage, and what is needed to judge its volumes. */

export interface StorageAddress {
  readonly storage: string;
  /** Needed if several nodes have a local storage of this name. */
  readonly node?: string | undefined;
}

/** A reference to a volume, with its guest and all of its addresses. */
export interface GuestReference extends VolumeReference {
  readonly guest: GuestFacts;
  readonly locations: readonly string[];
}

/** The state of a storage at one time. It must not outlive one decision. */
export interface StorageScan {
  readonly probe: ClusterProbe;
  readonly facts: ClusterFacts;
  readonly node: string;
  readonly storage: StorageFacts;
  readonly configs: readonly StorageRecord[];
  readonly isShared: boolean;
  readonly seesAllGuests: boolean;
  readonly volumes: readonly PveVolume[];
  readonly tasks: TaskHistory;
  readonly owners: BackupOwners;
  readonly nowMs: number;
  /** The volumes of the request that is being checked, if any. */
  readonly requested?: readonly Pick<RequestVolume, 'volume' | 'kept_count'>[];
  /** Reads the references of all guests, once. */
  references(): ReturnType<typeof readReferences>;
  /** Lists another storage or node, once; `null` if that fails. */
  volumesOn(node: string, storage: string): Promise<readonly PveVolume[] | null>;
}

/** Scans a storage and evaluates the result. Rejects with `ChangeRejectedError`, also if a read of `evaluate` fails. */
export async function scanStorage<Result>(
  cluster: IntentCluster,
  address: StorageAddress,
  nowMs: number,
  evaluate: (scan: StorageScan) => Promise<Result>,
): Promise<Result> {
  try {
    return await evaluate(await readScan(cluster, address, nowMs));
  } catch (error) {
    throw error instanceof HttpFailure ? clusterUnreadable(cluster.key, error) : error;
  }
}

async function readScan(
  { api, key }: IntentCluster,
  address: StorageAddress,
  nowMs: number,
): Promise<StorageScan> {
  const first = new ClusterProbe(api);
  const storage = locate(await first.facts(), address, key);
  const { node } = storage;
  // In this order, a task that has created a listed volume is still running, or its guest already refers to the volume.
  const volumes = await pveApi.storageContent.readAll(api, { node, storage: storage.storage });
  const tasks = await readTaskHistory(first);
  const probe = new ClusterProbe(api);
  const [facts, configs, seesAllGuests] = await Promise.all([
    probe.facts(),
    pveApi.storages.readAll(api),
    listsAllGuests(probe),
  ]);
  if (facts.quorate !== true)
    throw new ChangeRejectedError(409, 'not_quorate', messages.notQuorate({ cluster: key }));
  let references: ReturnType<typeof readReferences> | undefined;
  const listings = new Map<string, ReturnType<StorageScan['volumesOn']>>();
  return {
    probe,
    facts,
    node,
    storage,
    configs,
    seesAllGuests,
    volumes,
    tasks,
    owners: new BackupOwners(probe, node, tasks),
    nowMs,
    isShared: mayBeShared(storage.storage, facts, configs),
    references() {
      references ??= readReferences(probe, facts, configs);
      return references;
    },
    volumesOn(otherNode, name) {
      const id = `${otherNode}/${name}`;
      const listing =
        listings.get(id) ?? orNull(pveApi.storageContent.readAll(api, { node: otherNode, storage: name }));
      listings.set(id, listing);
      return listing;
    },
  };
}

function locate(facts: ClusterFacts, { storage, node }: StorageAddress, cluster: string): StorageFacts {
  const rows = facts.storages
    .filter((row) => row.storage === storage && (node === undefined || row.node === node))
    .sort((a, b) => a.node.localeCompare(b.node));
  if (rows.length === 0)
    throw new ChangeRejectedError(
      404,
      'storage_unknown',
      messages.storageUnknown({ storage, place: node ?? cluster }),
    );
  if (rows.length > 1 && rows.some(({ shared }) => !shared))
    throw new ChangeRejectedError(
      422,
      'node_required',
      messages.nodeRequired({
        storage,
        nodes: formatNameList(
          rows.map((row) => row.node),
          5,
        ),
      }),
    );
  const found = rows.find((row) => row.available && isOnline(facts, row.node));
  if (found === undefined)
    throw new ChangeRejectedError(409, 'storage_unavailable', messages.storageOffline({ storage }));
  return found;
}

function isOnline({ nodes }: ClusterFacts, node: string | null): boolean {
  return nodes.some(({ name, online }) => name === node && online === true);
}

async function readReferences(probe: ClusterProbe, facts: ClusterFacts, configs: readonly StorageRecord[]) {
  const guests = [...facts.guests.values()];
  const found = await readGuests(
    probe,
    guests.filter(({ node }) => isOnline(facts, node)),
  );
  const all = [...found].flatMap(([guest, { references }]) =>
    references.map(
      (reference): GuestReference => ({
        ...reference,
        guest,
        locations: volumeLocations(reference.volume, configs),
      }),
    ),
  );
  const parts = all.flatMap((reference) =>
    [...new Set([reference.volume, ...reference.locations].flatMap(partsOf))].map((part) => ({
      part,
      reference,
    })),
  );
  const byPart = groupBy(parts, ({ part }) => part);
  return {
    all,
    /** The disks in a format that can have a backing file. */
    overlays: all.filter(({ volume }) => /^[^/]+:.*\.(?:qcow2|vmdk)$/.test(volume)),
    /** Returns the references that have a volume's file name in an address, which every reference to it has. */
    naming: (volume: string): GuestReference[] =>
      byPart.get(partsOf(volume).at(-1) ?? '')?.map(({ reference }) => reference) ?? [],
    // The scan is out of date for a guest that has just moved.
    unreadable: guests.filter((guest) => found.get(guest)?.node !== guest.node),
  };
}

/** Splits a volume ID or a path. Btrfs omits the extension in a path. */
export function partsOf(address: string): string[] {
  return address.split(/[:/]/).map((part) => part.replace(/\.raw$/, ''));
}
