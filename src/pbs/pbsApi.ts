import * as z from 'zod';
import { internJson, internText } from '../base/interner.ts';
import { defineListReader, defineReader } from '../pve/api/reader.ts';
import { pveFlag, pveNumber, pveText, type RawRow, readNumber, readObject, readText } from '../pve/values.ts';

/** One reader per endpoint of Proxmox Backup Server. Times are epoch seconds on the server's clock. */

const name = z.string().min(1);
/** The root namespace is omitted or empty. */
const namespace = z
  .string()
  .nullish()
  .transform((text) => text ?? '');

const jobSchema = z.object({
  id: name,
  store: name,
  ns: namespace,
  schedule: pveText,
  disable: pveFlag,
  'next-run': pveNumber,
  /** A running job has a UPID, but no state. */
  'last-run-upid': pveText,
  'last-run-state': pveText,
  'last-run-endtime': pveNumber,
});
export type PbsJob = z.infer<typeof jobSchema>;

const pruneJobSchema = jobSchema.extend({
  /** Absent for all levels. */
  'max-depth': pveNumber,
  'keep-last': pveNumber,
  'keep-hourly': pveNumber,
  'keep-daily': pveNumber,
  'keep-weekly': pveNumber,
  'keep-monthly': pveNumber,
  'keep-yearly': pveNumber,
});

const syncJobSchema = jobSchema.extend({
  /** Absent if both datastores are on this server. */
  remote: pveText,
  'remote-store': name,
  'remote-ns': namespace,
  'sync-direction': pveText,
  /** Absent for all levels. */
  'max-depth': pveNumber,
  'group-filter': z.array(z.string()).default([]),
  'verified-only': pveFlag,
  'encrypted-only': pveFlag,
  'remove-vanished': pveFlag,
});
export type PbsSyncJob = z.infer<typeof syncJobSchema>;

const groupSchema = z.object({
  'backup-type': name,
  'backup-id': name,
  /** An unfinished snapshot sets it if there is no other. */
  'last-backup': z.number(),
  'backup-count': z.number(),
  owner: pveText,
  files: z.array(z.string()).catch([]),
});
export type PbsGroup = z.infer<typeof groupSchema>;

/** One backup of a guest. */
export interface PbsSnapshot {
  readonly time: number;
  /** The logical size in bytes; `null` until the backup is finished. */
  readonly size: number | null;
  /** The fingerprint of the key that encrypts or signs it, `1` if that is unknown, or `null` without a key. */
  readonly key: string | null;
  /** Whether all of its data is encrypted, and not only signed. */
  readonly isEncrypted: boolean;
  /** The disks of a finished VM backup, such as `scsi0`. A container has one archive for all of its volumes. */
  readonly diskKeys?: readonly string[] | undefined;
  readonly verification: { readonly state: string; readonly upid: string } | null;
}

function readSnapshot(row: RawRow): PbsSnapshot | null {
  const time = readNumber(row['backup-time']);
  if (time === null) return null;
  const size = readNumber(row.size);
  const files = (Array.isArray(row.files) ? row.files : []).map(readObject);
  const names = files.map((file) => readText(file?.filename) ?? '');
  const modes = files
    .filter((file) => file?.filename !== 'index.json.blob' && file?.filename !== 'client.log.blob')
    .map((file) => file?.['crypt-mode']);
  const key = readText(row.fingerprint) ?? (modes.includes('encrypt') ? '1' : null);
  const verification = readObject(row.verification);
  return {
    time,
    size,
    diskKeys: size !== null && names.includes('qemu-server.conf.blob') ? toDiskKeys(names) : undefined,
    key: key === null ? null : internText(key),
    isEncrypted: modes.length > 0 && modes.every((mode) => mode === 'encrypt'),
    verification: verification && {
      state: internText(readText(verification.state) ?? 'unknown'),
      upid: internText(readText(verification.upid) ?? ''),
    },
  };
}

function toDiskKeys(fileNames: readonly string[]): readonly string[] {
  return internJson(
    fileNames.flatMap((file) => /^drive-(\w+)(?:-backup)?\.img\.fidx$/.exec(file)?.[1] ?? []),
  );
}

const taskSchema = z.object({
  upid: name,
  worker_type: name,
  worker_id: pveText,
  starttime: z.number(),
  endtime: pveNumber,
  status: pveText,
});
export type PbsTask = z.infer<typeof taskSchema>;

const nodeStatusSchema = z.object({
  info: z.object({ fingerprint: name }),
  uptime: pveNumber,
  /** Such as `Linux 6.14.8-2-pve #1 SMP …`, as on a Proxmox VE node. */
  kversion: pveText,
  cpuinfo: z.object({ model: pveText, cpus: pveNumber }).optional().catch(undefined),
  memory: z.object({ total: pveNumber }).optional().catch(undefined),
});

/** The readers. A list silently omits the rows that the token may not see. */
export const pbsApi = {
  version: defineReader('/version', z.object({ version: z.string(), release: pveText })),
  /** Since version 4.1.10. */
  identity: defineReader('/nodes/localhost/identity', z.object({ 'pbs-instance-id': name })),
  /** Needs Sys.Audit on /system/status. */
  nodeStatus: defineReader('/nodes/localhost/status', nodeStatusSchema),
  /** Needs Sys.Audit on /system/network/interfaces. It reads the configuration, so it lacks addresses from DHCP. */
  network: defineListReader('/nodes/localhost/network', z.object({ cidr: pveText, cidr6: pveText })),
  /** Omits a datastore of which the token may audit only namespaces. `backend` is a property string. */
  datastoreConfigs: defineListReader(
    '/config/datastore',
    z.object({ name, path: pveText, backend: pveText }),
  ),
  /** Since version 4.0. `endpoint` can contain `{{bucket}}` and `{{region}}`. */
  s3Endpoints: defineListReader('/config/s3', z.object({ id: name, endpoint: name, region: pveText })),
  /** Maps paths to privileges, and those to whether they propagate. Paths without any privilege are omitted. */
  permissions: defineReader('/access/permissions', z.record(z.string(), z.record(z.string(), z.boolean()))),
  datastores: defineListReader(
    '/admin/datastore',
    z.object({ store: name, maintenance: pveText, 'mount-status': pveText, 'backend-type': pveText }),
  ),
  usage: defineListReader(
    '/status/datastore-usage',
    z.object({
      store: name,
      total: pveNumber,
      used: pveNumber,
      avail: pveNumber,
      /** The usage of the last month from 0 to 1. */
      history: z.array(z.number().nullable()).catch([]),
      'history-start': pveNumber,
      'history-delta': pveNumber,
      'estimated-full-date': pveNumber,
      error: pveText,
    }),
  ),
  /** Includes all levels. */
  namespaces: defineListReader('/admin/datastore/{store}/namespace', z.object({ ns: z.string() })),
  groups: defineListReader('/admin/datastore/{store}/groups', groupSchema, ['ns']),
  /** The server reads one manifest per snapshot, and has no paging. */
  snapshots: defineListReader('/admin/datastore/{store}/snapshots', readSnapshot, [
    'ns',
    'backup-type',
    'backup-id',
  ]),
  /** Omits push jobs unless the direction is `all`. Versions before 3.3 refuse that parameter. */
  syncJobs: defineListReader('/admin/sync', syncJobSchema, ['sync-direction']),
  verifyJobs: defineListReader('/admin/verify', jobSchema),
  pruneJobs: defineListReader('/admin/prune', pruneJobSchema),
  /** Since version 3.2. `upid` is that of the last success, and without one the result is omitted too. */
  garbageCollections: defineListReader('/admin/gc', jobSchema.omit({ id: true }).extend({ upid: pveText })),
  /** Newest first, including running tasks. `typefilter` matches a substring, and `since` the start time. `errors` omits only successes. */
  tasks: defineListReader('/nodes/localhost/tasks', taskSchema, [
    'typefilter',
    'store',
    'since',
    'limit',
    'running',
    'errors',
  ]),
  /** Any token sees its own user. `expire` is 0 or absent without an expiration date. */
  users: defineListReader(
    '/access/users',
    z.object({
      userid: name,
      expire: z.number().optional(),
      tokens: z.array(z.object({ tokenid: name, expire: z.number().optional() })).optional(),
    }),
    ['include_tokens'],
  ),
  remotes: defineListReader(
    '/config/remote',
    z.object({ name, host: name, port: pveNumber, fingerprint: pveText }),
  ),
};
