import { flag, integer, text } from '../parameters.ts';
import { PveError } from '../pveError.ts';
import { nodeFromPath } from '../routes/route.ts';
import { backupsOf, protectionError, removalError } from '../world/retention.ts';
import { storageOf, type Volume } from '../world/volumes.ts';
import { requireStorage } from './diskWrites.ts';
import { requirePrivileges, type WriteContext, type WriteRoute } from './writeContext.ts';

const template = '/nodes/{node}/storage/{storage}/content/{volume}';

/** `DELETE` and `PUT …/content/{volume}`: removes a volume, or changes a backup's notes and protection. */
export const storageFileRoutes: readonly WriteRoute[] = [
  { method: 'DELETE', template, rules: { delay: integer(1, 30) }, handle: removeVolume },
  { method: 'PUT', template, rules: { notes: text(), protected: flag }, handle: updateBackup },
];

function removeVolume(context: WriteContext): string {
  const { view, live, user } = context;
  const { volumes, timings } = view.cluster;
  const node = nodeFromPath(context).name;
  const volid = pathVolumeId(context);
  const volume = volumes.find(node, volid);
  requireDeletePrivilege(context, volume);
  return live.workers.start(
    {
      node,
      type: 'imgdel',
      id: volume?.vmid == null ? storageOf(volid) : `${volume.vmid}@${storageOf(volid)}`,
      user,
      lockedVmids: [],
      isLocal: true,
      durationMs: timings.secondMs,
      stages: [
        {
          fraction: 1,
          run(task) {
            const existing = volumes.find(node, volid);
            const denial = existing && removalError(volumes.storage(existing.storage), existing.vmid);
            if (denial) throw new Error(`proxmox-backup-client failed: Error: ${denial}`);
            if (existing?.backup?.isProtected === true)
              throw new Error(
                `cannot remove protected volume '${volid.slice(volid.indexOf(':') + 1)}' on '${existing.storage}'`,
              );
            if (existing !== undefined && volumes.isBaseInUse(existing))
              throw new Error(
                `base volume '${volid.slice(volid.indexOf(':') + 1)}' is still in use by linked clones`,
              );
            if (existing !== undefined) volumes.free(existing);
            task.log.push(`Removed volume '${volid}'`);
          },
        },
      ],
    },
    view.nowMs,
  ).upid;
}

function updateBackup(context: WriteContext): null {
  const { params, view } = context;
  const volume = view.cluster.volumes.find(nodeFromPath(context).name, pathVolumeId(context));
  requireModifyPrivilege(context, volume);
  if (volume?.backup === undefined) throw new PveError(500, 'volume is no backup\n');
  const storage = view.cluster.volumes.storage(volume.storage);
  if (storage?.foreignVmids?.includes(volume.vmid ?? 0)) throw new PveError(500, '400 Bad Request\n');
  if (params.protected === '1' && !volume.backup.isProtected) {
    const guest = { vmid: volume.vmid, type: volume.backup.type };
    const error = protectionError(
      storage,
      backupsOf(view.cluster, guest, nodeFromPath(context).name, volume.storage),
      context.hasPrivilege(`/storage/${volume.storage}`, 'Datastore.Allocate'),
    );
    if (error !== null) throw new PveError(500, `${error}\n`);
  }
  if (params.notes !== undefined) volume.backup.notes = params.notes === '' ? null : params.notes;
  if (params.protected !== undefined) volume.backup.isProtected = params.protected === '1';
  return null;
}

/** Returns the volume ID from the path, where the storage prefix is optional. */
function pathVolumeId(context: WriteContext): string {
  const { storage = '', volume = '' } = context.parameters;
  if (/\s/.test(volume)) throw new PveError(501, 'Method not implemented');
  requireStorage(context, storage);
  if (!volume.includes(':')) return `${storage}:${volume}`;
  if (storageOf(volume) !== storage)
    throw new PveError(500, `storage ID missmatch (${storage} != ${storageOf(volume)})\n`);
  return volume;
}

/** A guest's backup needs Datastore.AllocateSpace and VM.Backup, and any other volume Datastore.Allocate. */
function requireDeletePrivilege(context: WriteContext, volume: Volume | undefined): void {
  const owner = volume?.content === 'backup' ? volume.vmid : null;
  const privileges = [owner === null ? 'Datastore.Allocate' : 'Datastore.AllocateSpace'];
  requirePrivileges(context, { path: '/storage/{storage}', privileges });
  if (owner !== null) requirePrivileges(context, { path: `/vms/${owner}`, privileges: ['VM.Backup'] });
}

/** Requires Datastore.Allocate, or else Datastore.AllocateSpace and, for a backup, VM.Backup on its guest. */
function requireModifyPrivilege(context: WriteContext, volume: Volume | undefined): void {
  const path = `/storage/${context.parameters.storage}`;
  if (context.hasPrivilege(path, 'Datastore.Allocate')) return;
  requirePrivileges(context, { path, privileges: ['Datastore.AllocateSpace'] });
  if (volume?.content === 'backup' && volume.vmid !== null)
    requirePrivileges(context, { path: `/vms/${volume.vmid}`, privileges: ['VM.Backup'] });
}
