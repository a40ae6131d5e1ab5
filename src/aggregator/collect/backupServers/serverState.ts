import * as z from 'zod';
import type { BackupServerConfig } from '../../../contract/config/backupServerConfig.ts';
import { certificateSchema } from '../../../contract/model/fleetError.ts';
import type { PbsClient } from '../../../pbs/pbsClient.ts';
import { parsePbsUpid } from '../../../pbs/pbsUpid.ts';

/** What is known about a backup server. It is saved, so its types are schemas. Times in milliseconds are on our clock. */

/** A configured backup server. */
export interface BackupServerAccess
  extends Pick<BackupServerConfig, 'name' | 'url' | 'mayBeOff' | 'maxCopyLagDays' | 'storages'> {
  readonly host: string;
  readonly port: number;
  readonly tokenId: string;
  readonly fingerprint: string | null;
  /** @throws HttpFailure if the CA file cannot be read. */
  readonly connect: () => Pick<PbsClient, 'get' | 'dispose' | 'clockOffsetMs'>;
}

const text = z.string().nullable();
const number = z.number().nullable();

const snapshotSchema = z.object({
  time: z.number(),
  size: number,
  key: text,
  isEncrypted: z.boolean(),
  diskKeys: z.array(z.string()).readonly().optional(),
  verification: z.object({ state: z.string(), upid: z.string() }).nullable(),
  /** When it was first listed as finished, in epoch seconds on our clock. */
  seenAt: z.number(),
});
export type Snapshot = z.infer<typeof snapshotSchema>;

const groupSchema = z.object({
  owner: text,
  /** What the list of groups said when the snapshots were read. Empty if they must be read again. */
  signature: z.string(),
  count: z.number(),
  /** Newest first. */
  snapshots: z.array(snapshotSchema),
});
export type Group = z.infer<typeof groupSchema>;

const backendSchema = z.object({
  type: z.string(),
  /** The directory. For S3 it is the local cache, and for a removable datastore it is relative to the device. */
  path: text,
  bucket: text,
  /** The host name or address of the S3 service. */
  endpointHost: text,
});
/** Where a datastore keeps its data. The known types are `filesystem` and `s3`. */
export type DatastoreBackend = z.infer<typeof backendSchema>;

const remotesSchema = z.array(
  z.object({ name: z.string(), host: z.string(), port: number, fingerprint: text }),
);

const machineSchema = z.object({
  cpuModel: text,
  cpuCount: number,
  memoryBytes: number,
  /** In the format of a Proxmox VE node's `kversion`. */
  kernel: text,
  bootedAtMs: number,
});

const datastoreSchema = z.object({
  name: z.string(),
  backend: backendSchema.nullable().default(null),
  /** The sizes of the file system that contains its directory, as the server reports them. */
  fileSystem: z
    .object({ totalBytes: z.number(), usedBytes: z.number(), availableBytes: z.number() })
    .nullable()
    .default(null),
  state: z.enum(['ok', 'readOnly', 'maintenance', 'unplugged', 'failed', 'unknown']),
  reason: text,
  isRemovable: z.boolean(),
  usedRatio: number,
  totalBytes: number,
  fullAtMs: number,
  /** When the last complete listing started. */
  listedAtMs: number,
  /** The namespaces that the token may audit, or `null` for all. */
  visibleNamespaces: z.array(z.string()).nullable(),
  /** By path, such as `site-a/vm/100`. */
  groups: z.record(z.string(), groupSchema),
});
export type DatastoreState = z.infer<typeof datastoreSchema>;

const runSchema = z.object({ startMs: z.number(), endMs: z.number(), result: z.string() });
export type JobRun = z.infer<typeof runSchema>;

const jobSchema = z.object({
  type: z.enum(['sync', 'verify', 'prune', 'gc']),
  id: z.string(),
  store: z.string(),
  ns: z.string(),
  schedule: text,
  isDisabled: z.boolean(),
  runningSinceMs: number.default(null),
  nextRunMs: number,
  /** When a change of its schedule was noticed. */
  rescheduledAtMs: number.default(null),
  /** The earliest time at which it is known to have existed. */
  knownSinceMs: number.default(null),
  lastSuccess: runSchema.nullable().default(null),
  /** The last two finished runs that were seen, newest first. */
  runs: z.array(runSchema),
  prune: z.object({ hasRules: z.boolean(), maxDepth: number }).optional(),
  sync: z
    .object({
      remote: text,
      remoteStore: z.string(),
      remoteNs: z.string(),
      isPush: z.boolean(),
      maxDepth: number,
      groupFilters: z.array(z.string()),
      isVerifiedOnly: z.boolean(),
      isEncryptedOnly: z.boolean(),
    })
    .nullable(),
});
export type Job = z.infer<typeof jobSchema>;

const taskSchema = z.object({
  upid: z.string(),
  type: z.enum(['host', 'tape']),
  store: z.string(),
  /** The group without its namespace, such as `host/files`, or the ID of the tape job. */
  id: z.string(),
  startMs: z.number(),
  endMs: number,
  result: text,
});
/** A task whose job is in no list that the token can read. */
export type WatchedTask = z.infer<typeof taskSchema>;

export const serverStateSchema = z.object({
  readAtMs: number,
  /** Since when it has responded, if it failed before that. */
  returnedAtMs: number,
  error: text,
  /** The certificate that was refused. */
  certificate: certificateSchema.optional(),
  failureCount: z.number(),
  /** Why and since when polls have failed. Only a server without a response can be off. */
  outage: z
    .object({ cause: z.enum(['noResponse', 'tokenRejected', 'other']), sinceMs: z.number() })
    .nullable()
    .default(null),
  version: text,
  /** The host name, without its domain. */
  node: text,
  /** The statically configured IP addresses, or `null` if they were never read. */
  addresses: z.array(z.string()).nullable().default(null),
  machine: machineSchema.nullable().default(null),
  instanceId: text,
  fingerprint: text,
  notChecked: z.array(z.string()),
  /** The privileges for monitoring that the token has never had. */
  neverGranted: z.array(z.string()).nullable().default(null),
  /** Whether `notChecked` is only due to a token that has always been limited to datastores or namespaces. */
  isLimited: z.boolean().default(false),
  /** Newest first. `untilMs` is when they were read. */
  watched: z
    .object({ untilMs: z.number(), tasks: z.array(taskSchema) })
    .nullable()
    .default(null),
  datastores: z.array(datastoreSchema),
  jobs: z.array(jobSchema),
  remotes: remotesSchema,
  /** The sync jobs that were removed or redirected, each with its remote. Their copies still exist. */
  formerSyncs: z.array(z.object({ job: jobSchema, remotes: remotesSchema })).default([]),
  /** The datastores of past sync tasks, which outlive their jobs. A task names neither its direction nor the remote namespace. */
  pastSyncs: z.array(z.object({ store: z.string(), ns: z.string(), remoteStore: z.string() })).default([]),
  /** The token and its user, if they expire. */
  credentials: z.array(z.object({ id: z.string(), expiresMs: z.number() })).default([]),
  /** The recent verification tasks, newest first. */
  verifications: z.array(z.object({ upid: z.string(), start: z.number(), isRunning: z.boolean() })),
});
export type ServerState = z.infer<typeof serverStateSchema>;

/** The state before the first poll. */
export const unreadServer: ServerState = {
  readAtMs: null,
  returnedAtMs: null,
  error: null,
  failureCount: 0,
  outage: null,
  version: null,
  node: null,
  addresses: null,
  machine: null,
  instanceId: null,
  fingerprint: null,
  notChecked: [],
  neverGranted: null,
  isLimited: false,
  watched: null,
  datastores: [],
  jobs: [],
  formerSyncs: [],
  pastSyncs: [],
  credentials: [],
  remotes: [],
  verifications: [],
};

/** Returns whether a run did its work, possibly with warnings. */
export function isSuccess({ result }: Pick<JobRun, 'result'>): boolean {
  return result === 'OK' || result.startsWith('WARNINGS:');
}

/** Returns the finished snapshots of a group, newest first. */
export function finishedSnapshots(group: Group | undefined): Snapshot[] {
  return group?.snapshots.filter(({ size }) => size !== null) ?? [];
}

/** Joins a namespace and what is below it. */
export function joinPath(namespace: string, rest: string): string {
  return namespace === '' || rest === '' ? namespace + rest : `${namespace}/${rest}`;
}

/** Splits the path of a group into its namespace and its name, such as `vm/100`. */
export function splitGroupPath(path: string): { readonly ns: string; readonly group: string } {
  const parts = path.split('/');
  return { ns: parts.slice(0, -2).join('/'), group: parts.slice(-2).join('/') };
}

/** Returns whether a verification names this datastore, and this node if that is known. A sync copies that of the original. */
export function namesDatastore(
  { verification }: Pick<Snapshot, 'verification'>,
  node: string | null,
  store: string,
): boolean {
  const upid = parsePbsUpid(verification?.upid);
  return upid?.datastore === store && upid.node === (node ?? upid.node);
}

/** How many snapshots of a group are saved, apart from damaged ones. */
const maxSavedSnapshots = 10;

/** Shortens a state for saving. The shortened groups are read again after a restart. */
export function toSavedState(state: ServerState): ServerState {
  const shorten = (group: Group): Group => {
    const snapshots = group.snapshots.filter(
      ({ verification }, index) => index < maxSavedSnapshots || verification?.state === 'failed',
    );
    return snapshots.length === group.snapshots.length ? group : { ...group, signature: '', snapshots };
  };
  return {
    ...state,
    datastores: state.datastores.map((datastore) => ({
      ...datastore,
      groups: Object.fromEntries(
        Object.entries(datastore.groups).map(([path, group]) => [path, shorten(group)]),
      ),
    })),
  };
}
