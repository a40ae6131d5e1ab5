import type { Clock } from '../../../base/clock.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import { type ClusterLimit, canAccessCluster } from '../../../contract/access/clusterLimit.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import type { DataLoss } from '../../../contract/model/storage/dataLoss.ts';
import { copyOf } from '../../changes/checks/guards/duplicates/copyReader.ts';
import { guestRecoveryMessages as messages } from '../../changes/workflows/recovery/guestRecoveryMessages.ts';
import { lastIdentityOf } from '../../collect/backups/backupInventory.ts';
import type { FleetCollector } from '../../collect/collector.ts';
import type { BackupSources } from '../../collect/details/fleetBackups.ts';
import { isCopyIn, isOriginalIn } from '../../collect/vmids/recoveredGuests.ts';
import { originalsIn, type RecoveryStore } from '../../store/repositories/recoveryRepository.ts';

/** The list must also be available while the store is not. */
const storeTimeoutMs = 1_000;

interface Options {
  readonly recoveries: RecoveryStore | undefined;
  readonly collector: FleetCollector;
  readonly sources: BackupSources | undefined;
  readonly clock: Clock;
}

/** Marks the guests of a recovery list whose copy is listed in a cluster that the caller may view. */
export async function markRecovered(
  prediction: DataLoss,
  source: string,
  caller: ClusterLimit,
  { recoveries, collector, sources, clock }: Options,
): Promise<DataLoss> {
  if (recoveries === undefined) return prediction;
  const reading = recoveries.listGuests(source).catch(() => []);
  await waitWithTimeout(reading, clock, storeTimeoutMs);
  const originals = new Map(
    originalsIn(source, await Promise.race([reading, []])).map((row) => [row.vmid, row]),
  );
  const guests = prediction.guests.map((guest) => {
    const row = originals.get(guest.vmid);
    if (
      row === undefined ||
      row.kind !== guest.kind ||
      !isOriginalIn(row, { identity: lastIdentityOf(guest) })
    )
      return guest;
    const { cluster, vmid, kind } = copyOf(row);
    const saved = sources?.inventory.get(cluster)?.guests.get(vmid);
    const exists = collector
      .records(cluster)
      ?.guests.some(
        (copy) =>
          copy.vmid === vmid &&
          copy.kind === kind &&
          isCopyIn(row, { identity: lastIdentityOf(saved ?? copy) }),
      );
    if (!exists || !canAccessCluster(caller, cluster)) return guest;
    const text = messages.recoveredAs({ guest: guestLabel({ kind, vmid }), cluster });
    return { ...guest, recoveredAs: { cluster, vmid }, notes: [text, ...guest.notes] };
  });
  return { ...prediction, guests };
}
