import type * as z from 'zod';
import type { pveStorageConfig } from './storageRecords.ts';

/** Finds the backup that a restore task has read, and the VMID that a clone took. The tasks' own IDs are the other end. */

type StorageConfig = z.infer<typeof pveStorageConfig>;

/** Returns the volume ID of the backup in a restore's log, or `null` if it is on none of these storages. */
export function findRestoredVolume(
  log: readonly string[],
  storages: readonly StorageConfig[],
): string | null {
  for (const line of log) {
    const volume =
      /^(?:restoring|recovering backed-up configuration from) '([^':/]+:backup\/[^']+)'/.exec(line)?.[1] ??
      findSnapshot(line, storages) ??
      findFile(line, storages);
    if (volume !== null) return volume;
  }
  return null;
}

/** A backup as a log names it, on whichever storage. */
export interface RestoredArchive {
  /** Without a directory or an extension. */
  readonly name: string;
  readonly vmid: number;
  /** The time in the name, read as UTC. That of a file is in the time zone of the node that wrote it. */
  readonly namedSeconds: number;
}

/** Returns the backup in a restore's log, or `null` if the log has no standard name of one. */
export function findRestoredArchive(log: string): RestoredArchive | null {
  const match = /\b(?:vzdump-(?:qemu|lxc)|vm|ct)[-/](\d+)[-/](\d{4}.\d\d.\d\d)[-T](\d\d.\d\d.\d\d)/.exec(log);
  if (match === null) return null;
  const [name, vmid, day = '', time = ''] = match;
  const namedSeconds = Date.parse(`${day.replaceAll('_', '-')}T${time.replaceAll('_', ':')}Z`) / 1000;
  return { name, vmid: Number(vmid), namedSeconds };
}

/** Returns the VMID that a clone took. Its log names that since Proxmox VE 9.2. */
export function findCloneTarget(log: string): number | null {
  const vmid = /^creating a clone of (?:VM|container) \d+ with ID (\d+)$/m.exec(log)?.[1];
  return vmid === undefined ? null : Number(vmid);
}

/** Returns a storage's name, and those of the others that lead to the same namespace of a backup server. */
export function storageAliases(storage: string, storages: readonly StorageConfig[]): string[] {
  const own = storages.find(({ name }) => name === storage);
  if (own?.datastore == null) return [storage];
  const keys = ['server', 'port', 'datastore', 'namespace'] as const;
  return storages.filter((row) => keys.every((key) => row[key] === own[key])).map(({ name }) => name);
}

function findSnapshot(line: string, storages: readonly StorageConfig[]): string | null {
  const snapshot = / ((?:vm|ct)\/\d+\/[\dT:-]+Z) /.exec(line)?.[1];
  const repository = /--repository \S+@\[?([^\s@\]]+?)\]?(?::(\d+))?:([\w.-]+)(?:[' ]|$)/.exec(line);
  if (snapshot === undefined || repository === null) return null;
  const [, server, port = '8007', datastore] = repository;
  const namespace = /--ns ([\w./-]+)/.exec(line)?.[1] ?? '';
  const storage = storages.find(
    (row) =>
      row.server === server &&
      (row.port ?? 8007) === Number(port) &&
      row.datastore === datastore &&
      (row.namespace ?? '') === namespace,
  );
  return storage === undefined ? null : `${storage.name}:backup/${snapshot}`;
}

function findFile(line: string, storages: readonly StorageConfig[]): string | null {
  const [, directory, file] = /[' ](\/[^' ]*)\/dump\/(vzdump-[\w.-]+)/.exec(line) ?? [];
  if (directory === undefined) return null;
  const storage = storages.find(
    ({ path, content }) => path?.replace(/\/+$/, '') === directory && content?.includes('backup'),
  );
  return storage === undefined ? null : `${storage.name}:backup/${file}`;
}
