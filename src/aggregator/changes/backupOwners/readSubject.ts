import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { GuestIdentity } from '../../../pve/guestIdentity.ts';
import { readBackupSubject } from '../../collect/backups/backupEvidence.ts';
import type { BackupSubject } from '../../collect/backups/judgeBackups.ts';
import type { GuestFacts } from '../probe/clusterFacts.ts';
import type { ClusterProbe } from '../probe/clusterProbe.ts';

/** A guest that has a VMID, or is about to get it. */
export interface VmidHolder extends Pick<GuestFacts, 'vmid' | 'kind' | 'node'> {
  /** The identity in its backup, if it is yet to be restored. */
  readonly restoredIdentity?: GuestIdentity;
}

/** Describes a guest for the comparison with backups. One on an offline node is described by its last inspection. */
export async function readSubject(probe: ClusterProbe, guest: VmidHolder): Promise<BackupSubject | null> {
  const { api } = probe;
  const { node, kind, vmid, restoredIdentity: identity } = guest;
  if (identity !== undefined)
    return { identity, disks: [], origin: { type: 'restore', at: Number.POSITIVE_INFINITY } };
  if (
    node === null ||
    (await probe.facts()).nodes.some(({ name, online }) => name === node && online === false)
  )
    return (await api.storedEvidence?.inspections())?.find((row) => row.vmid === vmid)?.subject ?? null;
  const config = await orNull(pveApi.guestConfig.read(api, { node, kind, vmid, current: 1 }));
  return (
    config && readBackupSubject(api, { node, kind, vmid }, config, await api.storedEvidence?.idChanges(vmid))
  );
}
