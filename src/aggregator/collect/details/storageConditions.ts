import {
  type GuestConditions,
  guestConditions,
  normalConditions,
} from '../../../domain/states/guestConditions.ts';
import type { FleetCollector } from '../collector.ts';

const maxAgeMs = 10_000;
const timeoutMs = 1_500;

/** Returns the storage problems that a cluster's alarms report. An outage of Ceph is read again, because it may be over. */
export async function readStorageConditions(
  collector: Pick<FleetCollector, 'records' | 'ensureFresh' | 'ensureLocalResources'>,
  key: string,
): Promise<GuestConditions> {
  const evaluate = (): GuestConditions => {
    const records = collector.records(key);
    return records === null
      ? normalConditions
      : guestConditions(records.clusters[0], records.nodes, records.storages);
  };
  const known = evaluate();
  if (known.blockedStorages.length + known.unresponsiveStorages.length === 0) return known;
  await collector.ensureFresh(maxAgeMs, timeoutMs, key);
  await collector.ensureLocalResources(key, [], timeoutMs, []);
  return evaluate();
}
