// Records the fourth sample store of releases since 0.5.0: last known backups, test restores, changed settings, a
// dismissed item and the silence of a backup server.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import type { Simulator } from '../../src/simulator/simulator.ts';
import { waitUntil } from '../support/processes.ts';
import { putBackup, putGuest } from '../support/putGuest.ts';
import {
  byId,
  controlSimulator,
  createCheckedClient,
  type RunningStore,
  readStore,
  type StoreLocation,
  startWithStore,
} from './runningStore.ts';

const deadlineMs = 150_000;
/** Fixed, because the saved state of a backup server belongs to its address. */
const simulatorPort = 28_740;
/** Fixed, so that the tested backups have the same names in every simulation. */
const backedUpAtMs = Date.UTC(2026, 11, 30, 1, 0, 0, 500);

/** The guests whose test restores passed and failed. */
export const testedVmids = { passed: 600, failed: 601 };

/** The data that later versions must find in a recorded backup store. */
export type BackupRecording = Awaited<ReturnType<typeof recordBackupStore>>;

/** Starts an aggregator with backup servers. `prepare` can modify the simulation before it is first read. */
export function startBackups(
  location: StoreLocation,
  prepare?: (simulator: Simulator) => Promise<void>,
): Promise<RunningStore> {
  return startWithStore(location, {
    simulation: { backupServers: true, healthy: true, http: false, port: simulatorPort },
    async prepare(simulator) {
      const { world } = simulator.world.cluster('lab');
      for (const vmid of Object.values(testedVmids)) {
        putGuest(world, { vmid, node: 'pve1', type: 'lxc' });
        putBackup(world, vmid, { hoursAgo: (Date.now() - backedUpAtMs) / 3_600_000 });
      }
      await prepare?.(simulator);
    },
  });
}

/** Returns all stored data that later versions must still serve while the cluster and the backup servers are down. */
export async function readBackupStore(running: RunningStore, keys: Record<string, string>) {
  const get = (route: string) => createCheckedClient(running, keys)('admin', 'GET', route);
  const lastKnown: Record<string, object> = {};
  for (const { vmid, name, node, kind, usableMs, copies, lastTest } of (await get('/fleet/backups')).guests) {
    // A failed test did not change the verdict in 0.5.0.
    const backups = vmid === testedVmids.failed ? {} : { usableMs, copyCount: copies.length };
    lastKnown[vmid] = { name, node, kind, lastTest, ...backups };
  }
  return {
    ...(await readStore(running, keys)),
    'last known guests': lastKnown,
    'changed settings': byId(
      (await get(`/fleet/history?cluster=lab&vmid=${testedVmids.passed}`)).events.filter(isChangedSetting),
      'id',
    ),
    silences: byId((await get('/fleet/silences')).silences, 'id', ['expiresAtMs']),
  };
}

function isChangedSetting({ kind }: { readonly kind: string }): boolean {
  return kind === 'config';
}

/** Fills a new store through the API, and reads it after a restart during an outage. */
export async function recordBackupStore(location: StoreLocation) {
  const running = await startBackups(location);
  const filled = await fillBackupStore(running).finally(() => running.stop());
  const restarted = await startBackups(location, (simulator) => simulator.close());
  const contents = await readBackupStore(restarted, filled.keys).finally(() => restarted.stop());
  assert.ok(testedVmids.passed in contents['last known guests']);
  return { ...filled, contents };
}

async function fillBackupStore(running: RunningStore) {
  const keys: Record<string, string> = { admin: await running.keys('bootstrap', '--actor', 'lena') };
  keys.asker = await running.keys('create', '--actor', 'asker', '--roles', 'administrator');
  const call = (method: string, route: string, body?: object) =>
    createCheckedClient(running, keys)('asker', method, route, body);
  await call('PATCH', '/intent/settings', {
    netbox_to_proxmox_enabled: true,
    netbox_to_proxmox_typed_confirmation: 'allow-edit-and-add-actions',
    endpoints: [{ cluster: 'lab', allow_writes: true }],
  });
  await call('POST', '/fleet/silences', {
    backupServer: 'pbs',
    kind: 'datastoreFull',
    expiresAtMs: Date.now() + 86_400_000,
  });

  for (const vmid of Object.values(testedVmids)) {
    const [{ volume: backup }] = (await call('GET', `/operate/clusters/lab/backups?vmid=${vmid}`)).backups;
    if (vmid === testedVmids.failed)
      await controlSimulator(running, '/clusters/lab/storages/nas/damage', { volid: backup, part: 'data' });
    const steps = [{ verb: 'test_restore', vmid: vmid + 100, node: 'pve1', options: { backup } }];
    const { run_uuid: uuid } = await call('POST', '/operate', {
      cluster: 'lab',
      run_uuid: randomUUID(),
      steps,
    });
    await waitUntil(
      'the test to end',
      async () => (await call('GET', `/intent/runs/${uuid}`)).state === 'done',
      deadlineMs,
    );
  }

  const readHistory = () => call('GET', `/fleet/history?cluster=lab&vmid=${testedVmids.passed}`);
  await readHistory();
  running.simulator.world.cluster('lab').world.guests.get(testedVmids.passed)?.config.set('swap', '777');
  await waitUntil(
    'the changed setting',
    async () => (await readHistory()).events.some(isChangedSetting),
    deadlineMs,
  );

  const { id: dismissed } = await waitUntil(
    'an item that needs attention',
    async () => (await call('GET', '/fleet/attention')).items[0],
    deadlineMs,
  );
  await call('POST', '/fleet/clusters/lab/attention/dismissals', { id: dismissed });
  await waitUntil(
    'the off-site copies',
    async () =>
      (await call('GET', '/fleet/backups')).guests.some(
        ({ copies }: { copies: object[] }) => copies.length > 1,
      ),
    deadlineMs,
  );
  return { keys, dismissed: String(dismissed) };
}
