import * as z from 'zod';
import { type StorageSite, storageSiteSchema } from '../../../contract/model/storage/backupCopy.ts';
import { isNetworkMount } from '../../../domain/hardware/nodePools.ts';
import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import type { StorageRecord } from '../../../pve/storageRecords.ts';

/** Reads where the storages of a cluster keep their data. */

/** A storage, with what identifies it to its backup server. */
export const storageConfigSchema = storageSiteSchema.extend({
  username: z.string().nullable(),
  instanceId: z.string().nullable(),
  /** What else is needed to add it again. Versions before 0.8.0 did not save it. */
  options: z.record(z.string(), z.string().nullable()).optional(),
});
export type StorageConfig = z.infer<typeof storageConfigSchema>;

/** These types are shared whether or not their configuration says so. */
const networkTypes = [
  'pbs',
  'nfs',
  'cifs',
  'glusterfs',
  'rbd',
  'cephfs',
  'iscsi',
  'iscsidirect',
  'nvmeof',
  'zfs',
  'drbd',
];

/** Shortens the fingerprint of an encryption key to the eight bytes that all tools show. */
export function shortKey(fingerprint: string): string {
  return fingerprint.slice(0, 23).toLowerCase();
}

/**
 * Reads a cluster's storages. Rejects with `HttpFailure`.
 *
 * @param node the node that reports the IDs of backup servers, or `null` if they are not needed.
 */
export async function readStorageConfigs(
  get: PveGet,
  node: string | null,
  previous: readonly StorageConfig[],
): Promise<StorageConfig[]> {
  const configs = (await pveApi.storages.readAll(get)).map(toStorageConfig);
  for (const config of configs.filter(({ type }) => type === 'pbs')) {
    const known = previous.find(
      ({ address, port, fingerprint }) =>
        address === config.address && port === config.port && fingerprint === config.fingerprint,
    );
    // The node starts a process for this request, so it is sent only once per server.
    config.instanceId = known?.instanceId ?? null;
    if (config.instanceId === null && node !== null)
      config.instanceId =
        (await orNull(pveApi.storageIdentity.read(get, { node, storage: config.name })))?.id ?? null;
  }
  return configs;
}

/** Converts a storage's configuration to its location. */
export function toStorageConfig(record: StorageRecord): StorageConfig {
  const { name, type, content, port, datastore, namespace, fingerprint, username } = record;
  const key = record['encryption-key'];
  const address = record.server ?? record.portal ?? record.monhost;
  const isShared = record.shared === true || networkTypes.includes(type ?? '');
  return {
    name,
    type,
    isShared,
    holdsBackups: content?.split(',').includes('backup') === true,
    holdsDisks: /images|rootdir/.test(content ?? 'images'),
    nodes: record.nodes?.split(',').sort() ?? null,
    pool: type === 'zfspool' ? (record.pool?.split('/')[0] ?? null) : record.vgname,
    path: mountPathOf(record),
    exportPath: record.export,
    share: record.share,
    subdirectory: record.subdir,
    base: record.base?.split(':')[0] ?? null,
    hardware: hardwareOf(type, address, isShared),
    address,
    port,
    datastore,
    namespace: type === 'pbs' ? (namespace ?? '') : null,
    fingerprint,
    key: key === null ? null : shortKey(key),
    server: null,
    username,
    instanceId: null,
    options: {
      content: record.configuredContent?.split(',').sort().join() ?? null,
      pool: record.pool,
      thinpool: record.thinpool,
      is_mountpoint: record.is_mountpoint,
      options: type === 'nfs' ? record.options : null,
      domain: record.domain,
      smbversion: record.smbversion,
      'content-dirs': record['content-dirs'],
      sparse: record.sparse ? '1' : null,
      disable: record.disable ? '1' : null,
      'snapshot-as-volume-chain': record['snapshot-as-volume-chain'] ? '1' : null,
    },
  };
}

function mountPathOf({ name, type, path, pool, mountpoint }: StorageRecord): string | null {
  if (type === 'zfspool') return mountpoint ?? (pool && `/${pool}`);
  return path ?? (isNetworkMount({ type }) ? `/mnt/pve/${name}` : null);
}

function hardwareOf(type: string | null, address: string | null, isShared: boolean): StorageSite['hardware'] {
  if (address !== null) return 'remote';
  if (type === 'rbd' || type === 'cephfs' || type === 'drbd') return 'cluster';
  return isShared ? 'unknown' : 'node';
}
