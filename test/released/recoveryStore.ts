// Records the fifth sample store of releases since 0.6.0: runs with dependent steps, and the recovery list.
import assert from 'node:assert/strict';
import { waitUntil } from '../support/processes.ts';
import { putBackup } from '../support/putGuest.ts';
import {
  controlSimulator,
  createCheckedClient,
  type RunningStore,
  readStore,
  type StoreLocation,
  startWithStore,
} from './runningStore.ts';

const deadlineMs = 300_000;

/** The run that was paused after its clone, and what its remaining steps must do. */
export const pausedRun = { route: '/intent/runs/paused-clone', vmid: 313, vlan: 20 };

/** The data that later versions must find in a recorded recovery store. */
export type RecoveryRecording = Awaited<ReturnType<typeof recordRecoveryStore>>;

/** Starts an aggregator whose cluster is down. */
export function startDuringOutage(location: StoreLocation): Promise<RunningStore> {
  return startWithStore(location, { prepare: (simulator) => simulator.close() });
}

/** Returns all stored data that later versions must still serve while the cluster is down. */
export async function readRecoveryStore(running: RunningStore, keys: Record<string, string>) {
  const { guests } = await createCheckedClient(running, keys)(
    'asker',
    'GET',
    '/fleet/clusters/lab/data-loss',
  );
  const recoveryList: Record<string, object> = {};
  for (const { vmid, name, profile, setup, source } of guests)
    recoveryList[vmid] = { name, profile, setup, backup: source?.backup ?? null };
  return { ...(await readStore(running, keys)), 'recovery list': recoveryList };
}

/** Fills a new store through the API, and reads it after a restart during an outage. */
export async function recordRecoveryStore(location: StoreLocation) {
  const running = await startWithStore(location, { simulation: { healthy: true } });
  const filled = await fillRecoveryStore(running).finally(() => running.stop());
  const restarted = await startDuringOutage(location);
  const contents = await readRecoveryStore(restarted, filled.keys).finally(() => restarted.stop());
  assert.ok(111 in contents['recovery list']);
  return { ...filled, contents };
}

async function fillRecoveryStore(running: RunningStore) {
  const keys: Record<string, string> = { admin: await running.keys('bootstrap', '--actor', 'admin') };
  keys.asker = await running.keys('create', '--actor', 'asker', '--roles', 'administrator');
  const call = (method: string, route: string, body?: object) =>
    createCheckedClient(running, keys)('asker', method, route, body);
  await call('PATCH', '/intent/settings', {
    netbox_to_proxmox_enabled: true,
    netbox_to_proxmox_typed_confirmation: 'allow-edit-and-add-actions',
    endpoints: [{ cluster: 'lab', allow_writes: true }],
  });

  const submit = (id: string, steps: object[]) =>
    call('POST', '/operate', { cluster: 'lab', run_uuid: id, steps });
  const run = async (id: string, steps: object[]) => {
    await submit(id, steps);
    await waitUntil(id, async () => (await call('GET', `/intent/runs/${id}`)).state === 'done', deadlineMs);
  };
  const cloneSteps = (vmid: number) => [
    { verb: 'clone', vmid: 900, options: { name: `clone-${vmid}`, newid: String(vmid), linked: true } },
    { verb: 'configure', guest_from: 0, options: { nics: [{ key: 'net0', tag: pausedRun.vlan }] } },
    { verb: 'start', guest_from: 0, depends_on: [1] },
  ];

  await run('finished-clone', cloneSteps(312));
  const { world } = running.simulator.world.cluster('lab');
  const backup = putBackup(world, 111);
  await controlSimulator(running, '/clusters/lab/storages/nas/damage', {
    volid: backup,
    part: 'data',
  });
  await run('failed-restore', [
    { verb: 'restore', vmid: 314, node: 'pve1', options: { backup } },
    { verb: 'start', guest_from: 0 },
  ]);

  const fault = { kind: 'slow', type: 'qmclone', factor: 100, times: 1 };
  await controlSimulator(running, '/clusters/lab/tasks/fault', fault);
  await submit('paused-clone', cloneSteps(pausedRun.vmid));
  const steps = async () => (await call('GET', pausedRun.route)).results;
  await waitUntil('the clone to start', async () => (await steps())[0].proxmox_upid !== null, deadlineMs);
  await call('POST', `${pausedRun.route}/pause`, {});
  await waitUntil('the clone to end', async () => (await steps())[0].ended_at !== null, deadlineMs);
  assert.equal((await steps())[1].started_at, null);

  await waitUntil(
    'the recovery list',
    async () =>
      (await call('GET', '/fleet/clusters/lab/data-loss')).guests.every(
        ({ profile }: { profile?: object }) => profile != null,
      ),
    deadlineMs,
  );
  const clone = world.guests.get(pausedRun.vmid) ?? assert.fail();
  return { keys, cloneConfig: Object.fromEntries(clone.config) };
}
