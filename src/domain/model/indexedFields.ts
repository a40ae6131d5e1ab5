import { deepEqual } from '../../base/deepEqual.ts';
import type { FleetRecord } from '../../contract/model/fleet.ts';
import type { FleetListName } from '../../contract/model/fleetLists.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { HaResource, HaRule } from '../../contract/model/placement.ts';
import type { ClusterStorage } from '../../contract/model/storage/storage.ts';
import { isActive } from '../../ha/prediction/maintenanceState.ts';
import { inactiveStatusOf } from '../states/guestStates.ts';
import type { IndexedFields } from './clusterIndex.ts';
import type { RecordKind } from './fleetIds.ts';
import type { MemberKind } from './health.ts';

/** Extracts the fields of a record that the cluster index uses. */

/** Maps each kind of record to the store list that holds it. */
export const listNameByKind: Readonly<Record<string, FleetListName | undefined>> = {
  cluster: 'clusters',
  node: 'nodes',
  group: 'groups',
  rule: 'rules',
  ha: 'resources',
  storage: 'storages',
  guest: 'guests',
} satisfies Record<RecordKind, FleetListName>;

const noSids: readonly string[] = [];

/** Extracts the indexed fields of a record. */
export function indexedFieldsOf(kind: MemberKind, record: FleetRecord): IndexedFields {
  const guest = kind === 'guest' ? (record as Guest) : null;
  return {
    kind,
    node:
      kind === 'ha' || kind === 'storage'
        ? (record as HaResource | ClusterStorage).node
        : (guest?.node ?? null),
    sids: kind === 'rule' ? (record as HaRule).resources : noSids,
    pool: guest?.pool ?? null,
    blocksDrain: kind === 'ha' ? isActive(record as HaResource) : false,
    haManaged: guest?.haManaged ?? null,
    template: guest?.template ?? false,
    status: guest?.status ?? null,
    inactiveStatus: inactiveStatusOf(guest),
  };
}

/**
 * Whether a record is a guest and only its load has changed, as in most updates. Comparing the fields explicitly is
 * much faster than a deep comparison.
 */
export function differsOnlyInLoad(before: FleetRecord | undefined, after: FleetRecord): boolean {
  return (
    hasSameIndexedFields(before, after) &&
    deepEqual((before as Guest).backup, (after as Guest).backup) &&
    deepEqual((before as Guest).localResources, (after as Guest).localResources)
  );
}

/** Whether a record is a guest whose label has changed. A VM can be replaced by a container between two polls. */
export function isRenamedGuest(before: FleetRecord | undefined, after: FleetRecord): boolean {
  if (before === undefined || !('haManaged' in before) || !('haManaged' in after)) return false;
  return before.name !== after.name || before.kind !== after.kind;
}

/** Whether a record is a guest and only its load, backups or local resources have changed. No index uses those fields. */
export function hasSameIndexedFields(before: FleetRecord | undefined, after: FleetRecord): boolean {
  if (before === undefined || before === after || !('haManaged' in after)) return false;
  const earlier = before as Guest;
  return (
    earlier.id === after.id &&
    earlier.cluster === after.cluster &&
    earlier.vmid === after.vmid &&
    earlier.kind === after.kind &&
    earlier.name === after.name &&
    earlier.node === after.node &&
    earlier.status === after.status &&
    earlier.haManaged === after.haManaged &&
    earlier.haState === after.haState &&
    earlier.template === after.template &&
    earlier.lock === after.lock &&
    earlier.isReplaced === after.isReplaced &&
    earlier.isCopyInUse === after.isCopyInUse &&
    earlier.pool === after.pool &&
    earlier.maxCpu === after.maxCpu &&
    earlier.maxMemoryBytes === after.maxMemoryBytes &&
    earlier.maxDiskBytes === after.maxDiskBytes &&
    deepEqual(earlier.intended, after.intended) &&
    deepEqual(earlier.tags, after.tags)
  );
}
