import { groupBy } from '../../base/groupBy.ts';
import { PveError, parameterError } from '../pveError.ts';
import { extractConfig } from '../world/backups.ts';
import { isAtLeast } from '../world/release.ts';
import { parseRetention, prunedBackups, pruneError, removalError } from '../world/retention.ts';
import { isOnNode, type SimStorage, takesContent, totalBytesOn } from '../world/storage.ts';
import { templateCatalog } from '../world/templateCatalog.ts';
import { StorageError, type Volume } from '../world/volumes.ts';
import { usedBytes } from './clusterResources.ts';
import { diskAttributes } from './diskAttributes.ts';
import { enumParameter, get, nodeFromPath, type Route, type RouteContext, reply } from './route.ts';
import { storageSeries, timeframes } from './rrd.ts';

type Row = Record<string, unknown>;

/** Routes for a node's storages: list, status, content, and the configuration in a backup. */
export const storageRoutes: readonly Route[] = [
  get('/nodes/{node}/storage', null, (context) => {
    const node = nodeFromPath(context).name;
    const { query, view } = context;
    const content = query.get('content')?.split(',') ?? null;
    const storageFilter = query.get('storage');
    return reply(
      view.cluster.storages
        .filter((storage) => isOnNode(storage, node))
        .filter(
          (storage) =>
            canView(context, storage) && (storageFilter === null || storageFilter === storage.storage),
        )
        .filter((storage) => content?.every((kind) => listsContent(storage, kind)) ?? true)
        .map((storage) => {
          const row = statusRow(storage, node);
          return {
            storage: storage.storage,
            ...row,
            ...(row.total > 0 && { used_fraction: row.used / row.total }),
          };
        }),
    );
  }),
  get('/nodes/{node}/storage/{storage}', null, (context) => {
    storageFromPath(context);
    return reply(['content', 'status', 'rrddata', 'upload'].map((subdir) => ({ subdir })));
  }),
  get('/nodes/{node}/storage/{storage}/status', null, (context) =>
    reply(statusRow(storageFromPath(context), nodeFromPath(context).name)),
  ),
  get('/nodes/{node}/storage/{storage}/rrddata', null, (context) => {
    const { total, used } = statusRow(storageFromPath(context), nodeFromPath(context).name);
    const timeframe = enumParameter(context.query, 'timeframe', timeframes) ?? 'hour';
    // Guest disks on Ceph grow quickly, so that the demo has a forecast to show.
    const dailyGrowthRatio = storageFromPath(context).type === 'rbd' ? 0.014 : 0.001;
    const { formerMount: former } = storageFromPath(context);
    const wasMounted = (time = 0): boolean =>
      former?.node === nodeFromPath(context).name && time * 1000 < former.untilMs;
    return reply(
      storageSeries(used, total, dailyGrowthRatio, timeframe, context.view).map((point) =>
        former && wasMounted(point.time) ? { ...point, total: former.total, used: former.used } : point,
      ),
    );
  }),
  get('/nodes/{node}/storage/{storage}/content', null, (context) => {
    const storage = storageFromPath(context);
    const { query, view } = context;
    const content = enumParameter(query, 'content', [
      'images',
      'rootdir',
      'iso',
      'vztmpl',
      'backup',
      'snippets',
      'import',
    ]);
    if (storage.isUnreachable) throw new PveError(500, `storage '${storage.storage}' is not online\n`);
    const vmid = query.get('vmid');
    const volumes = view.cluster.volumes
      .listByStorage(nodeFromPath(context).name, storage.storage)
      .filter((volume) => volume.isUnlisted !== true)
      .filter((volume) => content === null || volume.content === content)
      .filter((volume) => canViewVolume(context, volume))
      .filter((volume) => vmid === null || String(volume.vmid) === vmid);
    return reply(
      volumes.sort((a, b) => (a.volid < b.volid ? -1 : 1)).map((volume) => contentRow(volume, storage)),
    );
  }),
  get('/nodes/{node}/storage/{storage}/content/{volume}', null, (context) => reply(diskAttributes(context))),
  get('/nodes/{node}/storage/{storage}/prunebackups', null, (context) => {
    requirePruning(context);
    const target = storageFromPath(context);
    const { storage, configuration } = target;
    const isServer = target.type === 'pbs';
    const { query, view } = context;
    const rules = query.get('prune-backups') ?? configuration['prune-backups'];
    if (rules === undefined)
      throw new PveError(500, `no prune-backups options configured for storage '${storage}'\n`);
    const retention = parseRetention(String(rules));
    const backups = view.cluster.volumes
      .listByStorage(nodeFromPath(context).name, storage)
      .filter(
        ({ vmid, backup }) =>
          backup &&
          Number(query.get('vmid') ?? vmid) === vmid &&
          (query.get('type') ?? backup.type) === backup.type,
      )
      .sort((a, b) => b.ctime - a.ctime);
    const isGroupMissing = isServer && query.has('vmid') && query.has('type') && backups.length === 0;
    if (isGroupMissing || backups.some(({ vmid }) => removalError(target, vmid) !== null))
      throw new PveError(500, `${pruneError}\n`);
    const groups = groupBy(backups, ({ vmid, backup }) => `${backup?.type}/${vmid}`);
    const removed = new Set([...groups.values()].flatMap((group) => prunedBackups(group, retention)));
    return reply(
      backups.map((volume) => {
        const { volid, vmid, ctime, backup } = volume;
        const mark = removed.has(volume) ? 'remove' : backup?.isProtected ? 'protected' : 'keep';
        return { volid, vmid: isServer ? String(vmid) : vmid, ctime, type: backup?.type, mark };
      }),
    );
  }),
  get('/nodes/{node}/aplinfo', null, () => reply(templateCatalog)),
  get('/nodes/{node}/vzdump/defaults', null, (context) => {
    const storage = context.query.get('storage') ?? 'local';
    const { configuration } = storageFromPath({ ...context, parameters: { storage } });
    return reply({
      storage,
      mode: 'snapshot',
      remove: nodeFromPath(context).backupRemove ?? 1,
      compress: nodeFromPath(context).backupCompression ?? '0',
      'prune-backups': configuration['prune-backups'] ?? 'keep-all=1',
    });
  }),
  get('/nodes/{node}/vzdump/extractconfig', null, (context) => {
    const { cluster } = context.view;
    const node = nodeFromPath(context).name;
    const volid = context.query.get('volume') ?? '';
    const volume = cluster.volumes.find(node, volid);
    if (
      volume !== undefined &&
      !(canViewVolume(context, volume) && context.hasPrivilege(`/vms/${volume.vmid}`, 'VM.Backup'))
    )
      throw new PveError(403, `Permission check failed (/vms/${volume.vmid}, VM.Backup)\n`);
    try {
      return reply(extractConfig(cluster, node, volid));
    } catch (error) {
      throw error instanceof StorageError ? new PveError(500, `${error.message}\n`) : error;
    }
  }),
];

function listsContent(storage: SimStorage, type: string): boolean {
  return takesContent(storage, type) || (type === 'images' && takesContent(storage, 'vm-state'));
}

/** Since 9.3, the preview needs the privileges of pruning. */
function requirePruning({ hasPrivilege, parameters, query, view }: RouteContext): void {
  const path = `/storage/${parameters.storage}`;
  if (!isAtLeast(view.cluster.release, '9.3') || hasPrivilege(path, 'Datastore.Allocate')) return;
  const required = query.has('vmid')
    ? ([
        [path, 'Datastore.AllocateSpace'],
        [`/vms/${query.get('vmid')}`, 'VM.Backup'],
      ] as const)
    : ([[path, 'Datastore.Allocate']] as const);
  const missing = required.find(([aclPath, privilege]) => !hasPrivilege(aclPath, privilege));
  if (missing !== undefined) throw new PveError(403, `Permission check failed (${missing.join(', ')})\n`);
}

function canView({ hasPrivilege }: RouteContext, { storage }: SimStorage): boolean {
  return (
    hasPrivilege(`/storage/${storage}`, 'Datastore.Audit') ||
    hasPrivilege(`/storage/${storage}`, 'Datastore.AllocateSpace')
  );
}

/** Guest disks are visible only to callers who may change them, and backups to those who may restore them. */
function canViewVolume({ hasPrivilege }: RouteContext, { storage, content, vmid }: Volume): boolean {
  const aclPath = `/storage/${storage}`;
  if (hasPrivilege(aclPath, 'Datastore.Allocate')) return true;
  if (content === 'images' || content === 'rootdir') return hasPrivilege(`/vms/${vmid}`, 'VM.Config.Disk');
  if (content !== 'backup') return content !== 'snippets';
  return hasPrivilege(aclPath, 'Datastore.AllocateSpace') && hasPrivilege(`/vms/${vmid}`, 'VM.Backup');
}

function storageFromPath(context: RouteContext): SimStorage {
  const name = context.parameters.storage ?? '';
  const storage = context.view.cluster.volumes.storage(name);
  if (storage === undefined) throw parameterError({ storage: 'No such storage.' });
  if (!canView(context, storage))
    throw new PveError(
      403,
      `Permission check failed (/storage/${name}, Datastore.Audit|Datastore.AllocateSpace)\n`,
    );
  return storage;
}

function statusRow(
  storage: SimStorage,
  node: string,
): Row & { readonly used: number; readonly total: number } {
  const used = usedBytes(storage, node);
  const total = totalBytesOn(storage, node);
  return {
    type: storage.type,
    content: storage.content,
    enabled: storage.configuration.disable ? 0 : 1,
    active: storage.configuration.disable || storage.isUnreachable ? 0 : 1,
    shared: storage.shared ? 1 : 0,
    total,
    used,
    avail: Math.max(0, total - used - (storage.reservedBytes ?? 0)),
  };
}

function contentRow(volume: Volume, { type: storageType }: SimStorage): Row {
  const row: Row = {
    volid: volume.volid,
    content: volume.content,
    format: volume.format,
    size: volume.sizeBytes,
    ...(storageType !== 'zfspool' && storageType !== 'rbd' && { ctime: volume.ctime }),
  };
  if (volume.vmid !== null) row.vmid = volume.vmid;
  if (volume.parent !== null) row.parent = volume.parent.slice(volume.parent.indexOf(':') + 1);
  if (volume.backup !== undefined) {
    const { type, notes, isProtected, verification } = volume.backup;
    row.subtype = type;
    if (notes !== null) row.notes = notes;
    if (verification !== undefined) row.verification = { state: verification };
    if (isProtected) row.protected = 1;
  }
  if (volume.format === 'qcow2') row.used = volume.allocatedBytes;
  return row;
}
