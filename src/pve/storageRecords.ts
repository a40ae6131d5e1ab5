import * as z from 'zod';
import { withDiskContents } from './storageContent.ts';
import { pveFlag, pveFlagDefaultFalse, pveNumber, pveText } from './values.ts';

/** Schemas for storages and their content. */

const pveKey = z
  .union([z.string().min(1), z.literal(1).transform(String)])
  .nullable()
  .catch(null)
  .default(null);

/** A sorted list such as `backup=nightly,iso=cds`. Before 9.3, Proxmox returns an object. */
const pveContentDirectories = z
  .union([
    z.string().transform((text) => text.split(',')),
    z
      .record(z.string(), z.string())
      .transform((pairs) => Object.entries(pairs).map((pair) => pair.join('='))),
  ])
  .transform((pairs) => pairs.sort().join() || null)
  .catch(null)
  .default(null);

/** Row of `/storage`. */
export const pveStorageConfig = z
  .object({
    storage: z.string().min(1),
    /** A row without it is malformed, because the type decides what its other fields mean. */
    type: z.string().min(1),
    content: pveText,
    nodes: pveText,
    path: pveText,
    server: pveText,
    export: pveText,
    share: pveText,
    pool: pveText,
    datastore: pveText,
    namespace: pveText,
    port: pveNumber,
    username: pveText,
    fingerprint: pveText,
    portal: pveText,
    monhost: pveText,
    subdir: pveText,
    mountpoint: pveText,
    is_mountpoint: pveText,
    /** Mount options. Those of CIFS can contain a password. */
    options: pveText,
    domain: pveText,
    smbversion: pveText,
    'content-dirs': pveContentDirectories,
    preallocation: pveText,
    format: pveText,
    'prune-backups': pveText,
    'max-protected-backups': pveNumber,
    'encryption-key': pveKey,
    base: pveText,
    vgname: pveText,
    thinpool: pveText,
    sparse: pveFlagDefaultFalse,
    'snapshot-as-volume-chain': pveFlagDefaultFalse,
    'data-pool': pveText,
    'fs-name': pveText,
    shared: pveFlagDefaultFalse,
    disable: pveFlagDefaultFalse,
  })
  .transform(({ storage, content, ...rest }) => ({
    name: storage,
    content: withDiskContents(content),
    /** The content types as `pvesm` takes them. */
    configuredContent: content,
    ...rest,
  }));

/** A storage as configured (`/storage`). */
export type StorageRecord = z.infer<typeof pveStorageConfig>;

/** Body of `/nodes/{node}/storage/{storage}/identity`. */
export const pveStorageIdentity = z.object({ id: z.string().min(1) });

/** An LVM thin pool (`/nodes/{node}/disks/lvmthin`). Sizes are bytes. */
export const pveThinPool = z.object({
  vg: z.string(),
  lv: z.string(),
  lv_size: pveNumber,
  used: pveNumber,
  metadata_size: pveNumber,
  metadata_used: pveNumber,
  lv_state: pveText,
});

/** LVM prints no usage for a failed pool, which Proxmox reports as zero. Even an empty pool uses some metadata. */
export function hasThinPoolFailed({ lv_state, used, metadata_used }: PveThinPool): boolean {
  return lv_state === 'a' && used === 0 && metadata_used === 0;
}

/**
 * A storage's usage on a node (`/nodes/{node}/storage/{storage}/status`), or a point of its `rrddata`. Sizes are
 * bytes.
 */
export const pveStorageUsage = z.object({ time: pveNumber, used: pveNumber, total: pveNumber });

export type PveThinPool = z.infer<typeof pveThinPool>;

/** Row of `/nodes/{node}/storage`. Sizes are bytes. */
export const pveNodeStorage = z.object({
  storage: z.string(),
  active: pveFlag,
  total: pveNumber,
  used: pveNumber,
  avail: pveNumber,
});
export type PveNodeStorage = z.infer<typeof pveNodeStorage>;

/** A disk, backup or other file on a storage (`/nodes/{node}/storage/{storage}/content`). */
export const pveVolume = z.object({
  volid: z.string().min(1),
  /** The owner. ISO images, templates and renamed backup files have none. */
  vmid: pveNumber,
  /** Epoch seconds. */
  ctime: pveNumber,
  /** Bytes. */
  size: pveNumber,
  /** Bytes. Only some storage types report it. */
  used: z.number().optional().catch(undefined),
  content: z.string().optional().catch(undefined),
  /** The backing file of an image, as an absolute or relative path. On ZFS and RBD, a clone's `volume@snapshot`. */
  parent: z.string().optional().catch(undefined),
  format: pveText,
  subtype: pveText,
  protected: pveFlag,
  notes: pveText,
  /** The fingerprint of the key that encrypts or signs a backup, or `1`. */
  encrypted: pveKey,
  verification: z.object({ state: pveText, upid: pveText }).nullable().catch(null).default(null),
});
export type PveVolume = z.infer<typeof pveVolume>;

/** The attributes of one volume. The size is in bytes. */
export const pveVolumeAttributes = z.object({ size: z.number() });
