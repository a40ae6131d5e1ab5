import { parsePropertyString } from '../../../../base/propertyString.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import { orNull } from '../../../../http/orNull.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import { hasPrivilege } from '../../../../pve/permissions.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { guestStepMessages } from './guestStepMessages.ts';
import type { GuestSubject } from './guestSubject.ts';
import type { StepBlocker } from './operation.ts';

/** Reads the compression and the limits that apply to a manual backup. */

/** Proxmox's limit for a token without `Datastore.Allocate`, unless the storage sets one. */
const defaultMaxProtected = 5;

/** Reads a node's `vzdump.conf`, merged with the retention of a storage. */
function readDefaults(api: ClusterApi, node: string, storage: string) {
  return orNull(pveApi.backupDefaults.read(api, { node, storage }));
}

/** Returns the node's configured compression, or else zstd. Proxmox reports `0` whether or not it was configured. */
export async function readCompression(api: ClusterApi, node: string, storage: string): Promise<string> {
  const configured = (await readDefaults(api, node, storage))?.compress;
  return !configured || configured === '0' ? 'zstd' : configured;
}

/**
 * Returns the limit that another backup would exceed. Returns `null` if there is none or it cannot be read, which is
 * safe because Proxmox also checks before it writes anything.
 */
export async function findBackupLimit(
  api: ClusterApi,
  { node, kind, vmid, name }: GuestSubject,
  storage: string,
  isProtectionRequested = false,
  ignoresRetention = false,
): Promise<StepBlocker | null> {
  const defaults = await readDefaults(api, node, storage);
  const isProtected = isProtectionRequested || defaults?.protected === true;
  if (ignoresRetention && !isProtected) return null;
  const limit = isProtected
    ? await readProtectedLimit(api, storage)
    : retentionLimit(defaults?.['prune-backups'] ?? '');
  if (limit === null) return null;
  const backups = await orNull(pveApi.storageContent.read(api, { node, storage, content: 'backup', vmid }));
  const count = backups?.rows.filter(
    (backup) => (backup.subtype ?? kind) === kind && (backup.protected === true) === isProtected,
  ).length;
  if (count === undefined || count < limit) return null;
  return isProtected
    ? {
        code: 'protected_backup_limit',
        message: guestStepMessages.protectedBackupLimit({
          guest: guestLabel({ kind, vmid, name }),
          storage,
          limit,
        }),
      }
    : {
        code: 'backup_limit',
        message: guestStepMessages.backupLimit({ guest: guestLabel({ kind, vmid, name }), storage, limit }),
      };
}

/** Whether a backup may override the retention of its storage with one that keeps everything. */
export async function mayExceedLimit(
  api: ClusterApi,
  storage: string,
  atLimit: string | undefined,
): Promise<boolean> {
  return (
    atLimit === 'exceed' &&
    (api.forRoot !== undefined ||
      new ClusterProbe(api).holdsPrivilege(`/storage/${storage}`, 'Datastore.Allocate'))
  );
}

/** Without pruning, vzdump allows as many backups as the sum of the `keep-*` values. */
function retentionLimit(retention: string): number | null {
  const { pairs } = parsePropertyString(retention);
  if (pairs.get('keep-all') === '1') return null;
  return [...pairs.values()].reduce((sum, count) => sum + Number(count), 0) || null;
}

async function readProtectedLimit(api: ClusterApi, storage: string): Promise<number | null> {
  const config = (await orNull(pveApi.storages.read(api)))?.rows.find(({ name }) => name === storage);
  if (config === undefined) return null;
  const configured = config['max-protected-backups'];
  if (configured !== null) return configured < 0 ? null : configured;
  const privileges = await new ClusterProbe(api).privileges();
  return api.forRoot ||
    privileges === null ||
    hasPrivilege(privileges, `/storage/${storage}`, 'Datastore.Allocate')
    ? null
    : defaultMaxProtected;
}
