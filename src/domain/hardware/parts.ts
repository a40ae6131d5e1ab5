/** The IDs of the things that hold data. They are unique within a cluster, and are saved. */
export const part = {
  /** Hardware that nothing else is known to depend on. */
  elsewhere: 'elsewhere',
  /** The cluster's own distributed storage, which outlives a node but not the cluster. */
  distributed: (type: string): string => `distributed:${type}`,
  node: (node: string): string => `node:${node}`,
  disk: (node: string, path: string): string => `disk:${node}/${path}`,
  /** A block device whose disk is not known. */
  device: (node: string, name: string): string => `device:${node}/${name}`,
  /** A ZFS pool, a volume group, or a file system on devices of its own. */
  pool: (node: string, type: 'zfs' | 'lvm' | 'own', name: string): string => `pool:${node}/${type}:${name}`,
  /** The file system with a node's operating system and its copy of `/etc/pve`. */
  root: (node: string): string => `root:${node}`,
  /** A machine that serves storages, whether physical or virtual. */
  host: (name: string): string => `host:${name}`,
  storage: (name: string, node: string | null): string => `storage:${name}${node === null ? '' : `@${node}`}`,
  datastore: (server: string, name: string): string => `datastore:${server}/${name}`,
} as const;

/** The parts that something may be stored on. With more than one, it is not known which of them holds it. */
export type Places = readonly string[];

/** Returns the node that contains a pool, a disk or a device, or `null` for any other part. */
export function nodeOfPart(id: string): string | null {
  return /^(?:pool|disk|device):([^/]+)\//.exec(id)?.[1] ?? null;
}

/** Returns whether a part is a pool, which is on all of its places instead of one of them. */
export function isPool(id: string): boolean {
  return id.startsWith('pool:');
}
