// Records the seventh sample store of releases since 0.8.0: an upload, a thinning, a pending retention, a renumbered
// guest, a dismissed lost guest, a silenced advisory, and the evidence of an outage.
import assert from 'node:assert/strict';
import type { Simulator } from '../../src/simulator/simulator.ts';
import { waitUntil } from '../support/processes.ts';
import { putBackup, putGuest } from '../support/putGuest.ts';
import {
  controlSimulator,
  createCheckedClient,
  type HttpResult,
  type RunningStore,
  readStore,
  type StoreLocation,
  startWithStore,
} from './runningStore.ts';

const deadlineMs = 300_000;
const requests = '/intent/deletion-requests';

/** The retention that waits for its approval, and the guest of its job. */
export const retention = {
  vmid: 250,
  value: 'keep-last=2',
  target: { action: 'set_retention', job: 'weekly' },
};
/** The VM that is restored with new IDs, so that only the record of the restore links it to its backup. */
export const renumbered = { from: 340, to: 341 };

/** The data that later versions must find in a recorded upkeep store. */
export type UpkeepRecording = Awaited<ReturnType<typeof recordUpkeepStore>>;

type Keys = Record<string, string>;
type Line = { atMs: number; text: string };
type Alarm = { id: string; kind: string; sinceMs: number; guests: { label: string }[] };

/** Starts an aggregator with two clusters. `prepare` can modify the simulation before it is first read. */
export function startUpkeep(
  location: StoreLocation,
  prepare?: (simulator: Simulator) => Promise<void>,
): Promise<RunningStore> {
  return startWithStore(location, {
    simulation: { clusters: ['lab', 'edge'], healthy: true },
    settings: {
      history: { retentionDays: 3650, readAlways: true },
      pollIntervalMs: 2000,
    },
    async prepare(simulator) {
      simulator.world.cluster('lab').world.backupJobs.push({
        id: retention.target.job,
        storage: 'nas',
        schedule: 'sun 03:00',
        nextRunMs: Date.now() + 365 * 86_400_000,
        vmids: [retention.vmid],
        settings: { 'prune-backups': 'keep-all=1' },
      });
      await prepare?.(simulator);
    },
  });
}

function createReader(running: RunningStore, keys: Keys): (route: string) => Promise<HttpResult['body']> {
  return (route) => createCheckedClient(running, keys)('asker', 'GET', route);
}

async function findAlarm(running: RunningStore, keys: Keys, kind: string): Promise<Alarm | undefined> {
  const { alarms } = await createReader(running, keys)('/fleet/alarms');
  return alarms.find((alarm: Alarm) => alarm.kind === kind);
}

/** Returns the VMIDs in the alarm about the lost guests of the reinstalled host. */
export async function readLostVmids(running: RunningStore, keys: Keys): Promise<number[]> {
  const { alarms } = await createReader(running, keys)('/fleet/alarms?cluster=edge');
  const guests: Alarm['guests'] = alarms.find(({ kind }: Alarm) => kind === 'guestsLost')?.guests ?? [];
  return guests.map(({ label }) => Number(/\b(?:VM|CT) (\d+)/.exec(label)?.[1])).sort();
}

/** Returns the VMIDs that the renumbered guest had before, or `undefined` while none is known. */
export async function readFormerVmids(running: RunningStore, keys: Keys): Promise<number[] | undefined> {
  const { guests } = await createReader(running, keys)('/fleet/backups?cluster=lab');
  return guests.find(({ vmid }: { vmid: number }) => vmid === renumbered.to)?.formerVmids;
}

/** Returns the log lines in an alarm's evidence. */
export async function readQuotedLines(running: RunningStore, keys: Keys, route: string): Promise<Line[]> {
  const { subjects } = (await createReader(running, keys)(route)).alarm.evidence;
  return subjects.flatMap(({ logs }: { logs: { lines: Line[] }[] }) => logs.flatMap(({ lines }) => lines));
}

/** Returns all stored data that later versions must still serve while the clusters are down. */
export async function readUpkeepStore(running: RunningStore, keys: Keys, evidenceRoute: string) {
  return {
    ...(await readStore(running, keys)),
    silences: await createReader(running, keys)('/fleet/clusters/lab/silences'),
    'times of the quoted lines': (await readQuotedLines(running, keys, evidenceRoute)).map(
      ({ atMs }) => atMs,
    ),
  };
}

/** Fills a new store through the API, and reads it after a restart during an outage. */
export async function recordUpkeepStore(location: StoreLocation) {
  const running = await startUpkeep(location);
  const filled = await fillUpkeepStore(running).finally(() => running.stop());
  const restarted = await startUpkeep(location, (simulator) => simulator.close());
  const contents = await readUpkeepStore(restarted, filled.keys, filled.evidenceRoute).finally(() =>
    restarted.stop(),
  );
  return { ...filled, contents };
}

async function fillUpkeepStore(running: RunningStore) {
  const keys: Keys = { admin: await running.keys('bootstrap', '--actor', 'admin') };
  for (const [actor, roles] of Object.entries({
    asker: 'operator,job_manager,storage_manager',
    decider: 'approver',
  }))
    keys[actor] = await running.keys('create', '--actor', actor, '--roles', roles);
  const call = createCheckedClient(running, keys);
  await call('admin', 'PATCH', '/intent/settings', {
    netbox_to_proxmox_enabled: true,
    netbox_to_proxmox_typed_confirmation: 'allow-edit-and-add-actions',
    endpoints: [{ cluster: 'lab', allow_writes: true }],
  });
  await upload(running, keys);
  await thinOut(running, keys);
  const { id } = await call('asker', 'POST', `${requests}/retention`, {
    cluster: 'lab',
    change: { job: retention.target.job, retention: retention.value },
  });
  await call('asker', 'POST', '/fleet/clusters/lab/silences', { storage: 'nas', kind: 'jobKeepsAll' });
  return {
    keys,
    pendingId: Number(id),
    restored: await renumber(running, keys),
    lostVmids: await dismissLostGuest(running, keys),
    evidenceRoute: await failNode(running, keys),
  };
}

async function upload(running: RunningStore, keys: Keys): Promise<void> {
  const body = 'sample';
  const { upload_id } = await createCheckedClient(running, keys)('asker', 'POST', '/uploads', {
    cluster: 'lab',
    storage: 'local',
    node: 'pve1',
    filename: 'sample.iso',
    size_bytes: body.length,
  });
  const route = `/uploads/${upload_id}`;
  await fetch(`${running.url}${route}?offset=0`, {
    method: 'PUT',
    headers: { 'x-proxbox-api-key': keys.asker ?? '', 'content-type': 'application/octet-stream' },
    body,
    signal: AbortSignal.timeout(deadlineMs),
  });
  await waitForSuccess(running, keys, route);
}

function waitForSuccess(running: RunningStore, keys: Keys, route: string): Promise<unknown> {
  return waitUntil(
    route,
    async () => (await createReader(running, keys)(route)).state === 'succeeded',
    deadlineMs,
  );
}

async function thinOut(running: RunningStore, keys: Keys): Promise<void> {
  const call = createCheckedClient(running, keys);
  const { world } = running.simulator.world.cluster('lab');
  const [older] = [48, 24].map((hoursAgo) => putBackup(world, retention.vmid, { hoursAgo }));
  const target = { action: 'delete_volumes', storage: 'nas' };
  const { id } = await call('asker', 'POST', `${requests}/volumes`, {
    cluster: 'lab',
    storage: 'nas',
    volumes: [older],
    old_backups: true,
  });
  await call('decider', 'POST', `${requests}/${id}/approve`, target);
  await call('asker', 'POST', `${requests}/${id}/execute`, target);
  await waitForSuccess(running, keys, `${requests}/${id}`);
}

/** Returns the backup and the settings that a later simulation needs to show the same guest. */
async function renumber(running: RunningStore, keys: Keys) {
  const { world } = running.simulator.world.cluster('lab');
  const [{ url = '', token = '' } = {}] = running.simulator.clusters;
  const runTask = async (method: string, route: string, params: Record<string, string> = {}) => {
    const response = await fetch(`${url}/api2/json/nodes/pve1/${route}`, {
      method,
      headers: { authorization: `PVEAPIToken=${token}` },
      ...(method === 'POST' && { body: new URLSearchParams(params) }),
      signal: AbortSignal.timeout(deadlineMs),
    });
    const { data: upid } = (await response.json()) as { data: string };
    await waitUntil(route, () => world.tasks.byUpid(upid)?.status === 'OK', deadlineMs);
  };
  putGuest(world, { vmid: renumbered.from, node: 'pve1', status: 'stopped' });
  const archive = putBackup(world, renumbered.from);
  await runTask('POST', 'qemu', { vmid: String(renumbered.to), archive, storage: 'nas', unique: '1' });
  await runTask('DELETE', `qemu/${renumbered.from}`);
  await waitUntil('the former VMID', () => readFormerVmids(running, keys), deadlineMs);
  return {
    backup: world.volumes.find('pve1', archive) ?? assert.fail(),
    config: [...(world.guests.get(renumbered.to)?.config ?? [])],
  };
}

async function dismissLostGuest(running: RunningStore, keys: Keys): Promise<number[]> {
  const isSaved = async (): Promise<boolean> =>
    (await createReader(running, keys)('/fleet/clusters/edge/data-loss')).guests.every(
      ({ profile }: { profile?: object }) => profile != null,
    );
  await waitUntil('the recovery list', isSaved, deadlineMs);
  await controlSimulator(running, '/clusters/edge/reinstall', {});
  const waitForLost = (isMet: (vmids: number[]) => boolean): Promise<number[]> =>
    waitUntil(
      'the lost guests',
      async () => {
        const vmids = await readLostVmids(running, keys);
        return isMet(vmids) ? vmids : undefined;
      },
      deadlineMs,
    );
  const [dismissed = 0] = await waitForLost((vmids) => vmids.length > 1);
  await createCheckedClient(running, keys)('asker', 'POST', '/fleet/clusters/edge/lost-guests/dismissals', {
    vmids: [dismissed],
  });
  return waitForLost((vmids) => vmids.length > 0 && !vmids.includes(dismissed));
}

/** Returns the route of the outage's evidence, once it has the returned node's log. */
async function failNode(running: RunningStore, keys: Keys): Promise<string> {
  const power = (on: boolean) => controlSimulator(running, '/clusters/lab/nodes/pve3/power', { on });
  await power(false);
  const { id, sinceMs } = await waitUntil(
    'the outage',
    () => findAlarm(running, keys, 'nodeLost'),
    deadlineMs,
  );
  await power(true);
  const route = `/fleet/alarms/evidence?${new URLSearchParams({ id, at: String(sinceMs) })}`;
  await waitUntil(
    'the evidence',
    async () =>
      (await findAlarm(running, keys, 'nodeLost')) === undefined &&
      (await readQuotedLines(running, keys, route)).length > 0,
    deadlineMs,
  );
  return route;
}
