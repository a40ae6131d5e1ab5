import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { ClusterStorage } from '../../../contract/model/storage/storage.ts';
import {
  fullnessOf,
  guestsAtRiskWhenFull,
  hasFailedPool,
} from '../../../contract/model/storage/storageRisk.ts';
import { Dependencies, lostMountsOf } from '../../model/dependencies.ts';
import type { ClusterEntry } from '../../model/fleetRecordLookup.ts';
import { internalCephStorages } from '../../states/cephStates.ts';
import type { Alarm } from '../alarm.ts';
import type { AlarmSource } from '../alarmSource.ts';
import { groupFullStorages } from '../rules/fullPools.ts';

/** An alarm that says that a storage takes no writes on some nodes. */
export interface StorageFault {
  readonly alarm: Alarm;
  readonly storage: ClusterStorage;
  readonly nodes: readonly string[];
  /** A full storage can still be read. */
  readonly isFull: boolean;
}

/** A storage above its critical threshold can have terabytes left, so only a fuller one explains a failure. */
const exhaustedRatio = 0.98;

/** Finds the alarm about a storage that a guest, a backup or a replica needs. */
export class StorageFaults {
  readonly all: readonly StorageFault[];
  readonly dependencies: Dependencies;

  constructor(source: AlarmSource, entry: ClusterEntry, alarms: readonly Alarm[]) {
    const { ids } = source.index(entry.id);
    const storages = [...ids.storage].flatMap((id) => source.storage(id) ?? []);
    this.all = alarms.flatMap((alarm) => faultsOf(source, entry, storages, alarm));
    // This runs after every change, and a cluster can have a thousand guests.
    const guests = this.all.length === 0 ? [] : [...ids.guest].flatMap((id) => source.guest(id) ?? []);
    this.dependencies = new Dependencies({ cluster: entry.record, guests, storages });
  }

  /** Returns the fault of a storage on a node. */
  ofStorage(name: string | null | undefined, node: string | null | undefined): StorageFault | undefined {
    return this.all.find(({ storage, nodes }) => storage.name === name && nodes.includes(node ?? ''));
  }

  /** Returns a fault that keeps a guest from writing to its disks, on its own node or on that of a replica. */
  ofGuest(guest: Guest, node = guest.node): StorageFault | undefined {
    return this.dependencies
      .storagesOf(guest)
      .flatMap(({ name }) => this.ofStorage(name, node) ?? [])
      .find(({ storage, isFull }) => {
        const atRisk = isFull ? guestsAtRiskWhenFull(storage) : 'all';
        return atRisk === 'all' || (atRisk === 'containers' && guest.kind === 'lxc');
      });
  }
}

function faultsOf(
  source: AlarmSource,
  { id: clusterId, record }: ClusterEntry,
  storages: readonly ClusterStorage[],
  alarm: Alarm,
): StorageFault[] {
  const fault = (storage: ClusterStorage | undefined, nodes = storage?.nodes ?? []): StorageFault[] =>
    storage === undefined ? [] : [{ alarm, storage, nodes, isFull: alarm.kind === 'storageFull' }];
  const own = source.storage(alarm.recordId);
  switch (alarm.kind) {
    case 'storageFull':
      return (groupFullStorages(source, clusterId).find(([first]) => first.id === alarm.recordId) ?? [])
        .filter(({ storage }) => (fullnessOf(storage) ?? 0) >= exhaustedRatio)
        .flatMap(({ storage }) => fault(storage));
    case 'storageUnavailable':
      return fault(own, own?.hasThinPoolFailed ? own.nodes : own?.unresponsiveNodes);
    case 'storageNotMounted':
      return fault(
        own,
        lostMountsOf(record, own?.name, own?.node ?? null).map(({ node }) => node),
      );
    case 'zfsPoolUnhealthy':
      return storages
        .filter(
          (storage) =>
            hasFailedPool(storage) &&
            storage.node === source.node(alarm.recordId)?.name &&
            storage.zfsPool === alarm.id.split(' ')[2],
        )
        .flatMap((storage) => fault(storage));
    case 'cephBlocked': {
      const names = record.ceph === null ? [] : internalCephStorages(record.ceph).map(({ name }) => name);
      return storages.filter(({ name }) => names.includes(name)).flatMap((storage) => fault(storage));
    }
    default:
      return [];
  }
}
