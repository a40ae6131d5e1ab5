import { forEachBounded } from '../../../base/forEachBounded.ts';
import { internJson } from '../../../base/interner.ts';
import { parsePropertyString } from '../../../base/propertyString.ts';
import { compareNatural } from '../../../base/text.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { type PbsGroup, type PbsSnapshot, pbsApi } from '../../../pbs/pbsApi.ts';
import { hasPbsPrivilege, type PbsPermissions } from '../../../pbs/pbsPermissions.ts';
import { parsePbsUpid } from '../../../pbs/pbsUpid.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import { backupServerMessages as messages } from './backupServerMessages.ts';
import { estimateFullTime } from './estimateFullTime.ts';
import { readBackends } from './readIdentity.ts';
import {
  type DatastoreBackend,
  type DatastoreState,
  type Group,
  joinPath,
  namesDatastore,
  type Snapshot,
  splitGroupPath,
} from './serverState.ts';

/** Reads a backup server's datastores. Snapshots are listed only for the groups that have changed. */

export interface DatastoreReadContext {
  readonly get: PveGet;
  readonly permissions: PbsPermissions;
  readonly node: string | null;
  /** Otherwise, the backends are read only when a datastore is new. */
  readonly areBackendsDue: boolean;
  readonly now: () => number;
  /** Returns whether a group may have been verified since its snapshots were listed. */
  readonly wasVerified: (store: string, path: string) => boolean;
}

/** A datastore on hard disks can take long to list. */
const listTimeoutMs = 120_000;
const maxConcurrency = 2;

/** Reads all datastores. One that cannot be listed keeps its last content. Rejects if the list itself fails. */
export async function readDatastores(
  context: DatastoreReadContext,
  previous: readonly DatastoreState[],
): Promise<DatastoreState[]> {
  const { get, permissions } = context;
  const rows = await pbsApi.datastores.readAll(get);
  // One hanging file system blocks the usage of all datastores.
  const usages = await pbsApi.usage.readAll(get).catch(() => null);
  const hasNew = rows.some(({ store }) => !previous.some(({ name }) => name === store));
  const backends = context.areBackendsDue || hasNew ? await readBackends(get) : null;
  const result: DatastoreState[] = [];
  for (const { store: name, maintenance, 'mount-status': mount, 'backend-type': type } of rows) {
    const before = previous.find((datastore) => datastore.name === name);
    const usage = usages?.find(({ store }) => store === name);
    const backend = mergeBackend(type, backends?.get(name), before?.backend ?? null);
    const { total = null, used = null, avail = null, error = null } = usage ?? {};
    const { head, pairs } = parsePropertyString(maintenance ?? '');
    const mode = maintenance === null ? null : (head ?? pairs.get('type') ?? 'offline');
    const datastore: DatastoreState = {
      usedRatio: null,
      totalBytes: null,
      fullAtMs: null,
      listedAtMs: null,
      visibleNamespaces: null,
      fileSystem: null,
      ...before,
      name,
      backend,
      ...(total !== null &&
        total > 0 &&
        avail !== null && {
          fileSystem: { totalBytes: total, usedBytes: used ?? total - avail, availableBytes: avail },
        }),
      groups: markVerified(context, name, before?.groups ?? {}),
      state: mode === 'read-only' ? 'readOnly' : 'ok',
      reason: null,
      isRemovable: mount === 'mounted' || mount === 'notmounted',
      // The sizes of an S3 datastore are those of its local cache.
      ...(used !== null &&
        avail !== null &&
        used + avail > 0 &&
        backend?.type !== 's3' && {
          usedRatio: Math.floor((used / (used + avail)) * 100) / 100,
          totalBytes: used + avail,
          fullAtMs: usage === undefined ? null : estimateFullTime(usage, context.now()),
        }),
    };
    if (mount === 'notmounted' || mode === 'unmount') result.push({ ...datastore, state: 'unplugged' });
    else if (mode !== null && mode !== 'read-only')
      result.push({ ...datastore, state: 'maintenance', reason: error });
    else result.push(await listDatastore(context, datastore, before));
  }
  const hidden = previous.filter(
    ({ name }) =>
      !rows.some(({ store }) => store === name) &&
      !hasPbsPrivilege(permissions, `/datastore/${name}`, 'Datastore.Audit'),
  );
  for (const datastore of hidden)
    result.push({ ...datastore, state: 'unknown', reason: messages.datastoreHidden() });
  return result.sort((a, b) => compareNatural(a.name, b.name));
}

/** @param type from the list of datastores, which has it since version 4.1.7, also for a limited token. */
function mergeBackend(
  type: string | null,
  read: DatastoreBackend | undefined,
  known: DatastoreBackend | null,
): DatastoreBackend | null {
  if (read !== undefined) {
    const knownHost = known?.bucket === read.bucket ? known.endpointHost : null;
    return { ...read, endpointHost: read.endpointHost ?? knownHost };
  }
  if (type === null || type === known?.type) return known;
  return { type, path: null, bucket: null, endpointHost: null };
}

function markVerified(
  { wasVerified }: DatastoreReadContext,
  store: string,
  groups: DatastoreState['groups'],
): DatastoreState['groups'] {
  const verified = Object.entries(groups).filter(
    ([path, { signature }]) => signature !== '' && wasVerified(store, path),
  );
  if (verified.length === 0) return groups;
  return {
    ...groups,
    ...Object.fromEntries(verified.map(([path, group]) => [path, { ...group, signature: '' }])),
  };
}

async function listDatastore(
  context: DatastoreReadContext,
  datastore: DatastoreState,
  before: DatastoreState | undefined,
): Promise<DatastoreState> {
  const { get, permissions } = context;
  const { name: store } = datastore;
  const mayAudit = (ns: string): boolean =>
    hasPbsPrivilege(permissions, joinPath(`/datastore/${store}`, ns), 'Datastore.Audit');
  const listedAtMs = context.now();
  const changed: Record<string, Group> = {};
  try {
    const listed = new Set<string>();
    const rows = await pbsApi.namespaces.readAll(get, { store }, listTimeoutMs);
    // With Datastore.Backup alone, a list has only the token's own groups.
    const namespaces = rows.map(({ ns }) => ns).filter(mayAudit);
    for (const ns of namespaces) {
      const groups = await pbsApi.groups.readAll(get, { store, ns: ns || undefined }, listTimeoutMs);
      await forEachBounded(groups, maxConcurrency, async (row) => {
        const path = joinPath(ns, `${row['backup-type']}/${row['backup-id']}`);
        listed.add(path);
        const known = datastore.groups[path];
        if (known?.signature !== signatureOf(row))
          changed[path] = await readGroup(context, store, ns, row, known);
      });
    }
    const kept = Object.entries(datastore.groups).filter(
      ([path]) => listed.has(path) || !mayAudit(splitGroupPath(path).ns),
    );
    const isSame = Object.keys(changed).length === 0 && kept.length === Object.keys(datastore.groups).length;
    return {
      ...datastore,
      listedAtMs,
      // The name is invalid for a namespace, so only a propagating privilege matches it.
      visibleNamespaces: mayAudit('') && mayAudit('*') ? null : namespaces,
      groups: isSame ? datastore.groups : { ...Object.fromEntries(kept), ...changed },
    };
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    // A group can be removed while it is being listed, so the first failure raises no alarm.
    const hasFailedBefore = before?.state === 'failed' || before?.state === 'unknown';
    return {
      ...datastore,
      state: hasFailedBefore && error.code !== 'forbidden' ? 'failed' : 'unknown',
      reason: error.message,
      groups: { ...datastore.groups, ...changed },
    };
  }
}

/** Increases when more is kept of a snapshot, so that saved groups are listed again. */
const listingFormat = 2;

/** A group's first backup changes only its files when it finishes. */
function signatureOf(row: PbsGroup): string {
  return [
    listingFormat,
    row['last-backup'],
    row['backup-count'],
    row.owner,
    row.files.includes('index.json.blob'),
  ].join();
}

async function readGroup(
  { get, node, now }: DatastoreReadContext,
  store: string,
  ns: string,
  row: PbsGroup,
  known: Group | undefined,
): Promise<Group> {
  const rows = await pbsApi.snapshots.readAll(get, { ...row, store, ns: ns || undefined }, listTimeoutMs);
  const previous = new Map(known?.snapshots.map((snapshot) => [snapshot.time, snapshot]));
  const snapshots = rows.map((snapshot): Snapshot => {
    const { time, size, key, isEncrypted, diskKeys, verification } = snapshot;
    const before = previous.get(time);
    const isStillDamaged = before !== undefined && hidesDamage(before, snapshot, node, store);
    return {
      time,
      size,
      key,
      isEncrypted,
      diskKeys,
      verification: isStillDamaged ? before.verification : verification && internJson(verification),
      seenAt: before?.size == null ? Math.ceil(now() / 1000) : before.seenAt,
    };
  });
  return {
    owner: row.owner,
    signature: signatureOf(row),
    count: snapshots.length,
    snapshots: snapshots.sort((a, b) => b.time - a.time),
  };
}

/** A pull replaces the failed verification of a group's newest copy with the original's, without repairing the copy. */
function hidesDamage(before: Snapshot, after: PbsSnapshot, node: string | null, store: string): boolean {
  if (before.verification?.state !== 'failed' || !namesDatastore(before, node, store)) return false;
  const startOf = ({ verification }: PbsSnapshot): number =>
    parsePbsUpid(verification?.upid)?.startSeconds ?? 0;
  return !namesDatastore(after, node, store) || startOf(after) < startOf(before);
}
