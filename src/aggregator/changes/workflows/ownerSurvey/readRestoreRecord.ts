import { findRestoredVolume } from '../../../../pve/restoreLog.ts';
import { readLogLines } from '../../../../pve/taskLog.ts';
import { readSavedContent } from '../../../collect/backups/backupEvidence.ts';
import { parseBackupName } from '../../../collect/backups/backupListing.ts';
import { hasNewIds, toRestoreRecord } from '../../../collect/backups/guestRegistry.ts';
import type { RestoreRecord } from '../../../collect/backups/ownership.ts';
import { isUnbrokenSince } from '../../../collect/vmids/vmidTimeline.ts';
import type { ClusterTask } from '../../../store/records/historyStore.ts';
import { readCurrentIdentity } from '../../facts/backupOwners/clusterGuests.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { readTaskHistory } from '../../facts/cluster/taskHistory.ts';

/** A restore names its archive before it reports progress. */
const maxLogLines = 200;

/** Returns `null` if a restore kept its guest's VMID and IDs, or if its backup is gone. Rejects with `HttpFailure`. */
export async function readRestoreRecord(
  probe: ClusterProbe,
  task: ClusterTask,
): Promise<RestoreRecord | null> {
  const { api } = probe;
  const guest = (await probe.facts()).guests.get(task.vmid ?? 0);
  const log = await readLogLines(api, task.upid, maxLogLines);
  const volume = findRestoredVolume(log, (await probe.storageConfigs()) ?? []) ?? '';
  const source = parseBackupName(volume);
  if (guest === undefined || source?.kind !== guest.kind || task.node === null) return null;
  const saved = await readSavedContent(api, task.node, guest.kind, volume);
  const identity = await readCurrentIdentity(probe, guest);
  if (typeof saved !== 'object' || identity === null) return null;
  const from = { vmid: source.vmid, identity: saved.identity };
  const to = { vmid: guest.vmid, identity };
  const record = { kind: guest.kind, from, to, atSeconds: task.startMs / 1000 };
  // New IDs are those of the restored guest only if no other guest can have taken its place since.
  const mayBeReplaced = async () =>
    !isUnbrokenSince((await readTaskHistory(probe)).timelines.of(guest.vmid), record.atSeconds + 0.5);
  if (hasNewIds(record) && (await mayBeReplaced())) return null;
  return toRestoreRecord(record);
}
