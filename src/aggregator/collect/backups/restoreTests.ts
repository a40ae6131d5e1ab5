import { groupBy } from '../../../base/groupBy.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { GuestCoverage } from '../../../contract/model/storage/backupCoverage.ts';
import type { RestoreTest } from '../../../contract/model/storage/restoreTest.ts';
import type { RestoreTestStore } from '../../store/repositories/restoreTestRepository.ts';

/** Returns the last test restore of each guest of a cluster. A guest with another name may have reused the VMID, so it has none. */
export async function readRestoreTests(
  store: RestoreTestStore | null,
  cluster: string,
  guests: readonly Pick<FleetRecords['guests'][number], 'vmid' | 'name'>[],
): Promise<RestoreTest[]> {
  const tests = (await store?.list(cluster)) ?? [];
  if (tests.length === 0) return [];
  const names = new Map(guests.map(({ vmid, name }) => [vmid, name]));
  return tests.filter(({ vmid, name }) => names.has(vmid) && (names.get(vmid) ?? name) === name);
}

/** Adds the last test restore to each guest that has one. */
export async function addRestoreTests(
  store: RestoreTestStore | null,
  guests: readonly GuestCoverage[],
): Promise<GuestCoverage[]> {
  const tests = new Map<string, RestoreTest>();
  for (const [cluster, ofCluster] of groupBy(guests, (guest) => guest.cluster))
    for (const test of await readRestoreTests(store, cluster, ofCluster))
      tests.set(`${cluster}/${test.vmid}`, test);
  return guests.map((guest) => {
    const lastTest = tests.get(`${guest.cluster}/${guest.vmid}`);
    return lastTest === undefined ? guest : { ...guest, lastTest };
  });
}
