// Records the sixth sample store of releases since 0.7.0: job operations, a recovery, a drill, requests for volumes,
// the guests of a reinstalled host, and ignored mount points and warnings.
import assert from 'node:assert/strict';
import type { Simulator } from '../../src/simulator/simulator.ts';
import { waitUntil } from '../support/processes.ts';
import {
  byId,
  controlSimulator,
  createCheckedClient,
  type RunningStore,
  readStore,
  type StoreLocation,
  startWithStore,
} from './runningStore.ts';

const deadlineMs = 300_000;
const requests = '/intent/deletion-requests';

/** The image that is deleted on `pve1`, and whose request is still pending on `pve3`. */
export const image = {
  volume: 'local:iso/virtio-win-0.1.271.iso',
  target: { action: 'delete_volumes', storage: 'local' },
};
/** The VM of `prod` that is recovered in `lab`. */
export const recovered = { vmid: 1064, new_vmid: 320 };

/** The data that later versions must find in a recorded remedy store. */
export type RemedyRecording = Awaited<ReturnType<typeof recordRemedyStore>>;

/** Starts an aggregator with three clusters. `prepare` can modify the simulation before it is first read. */
export function startRemedies(
  location: StoreLocation,
  prepare?: (simulator: Simulator) => Promise<void>,
): Promise<RunningStore> {
  return startWithStore(location, {
    simulation: { clusters: ['lab', 'prod', 'edge'], healthy: true },
    settings: {
      history: { retentionDays: 3650, readAlways: true },
      pollIntervalMs: 2000,
    },
    prepare,
  });
}

/** Returns all stored data that later versions must still serve while the clusters are down. */
export async function readRemedyStore(running: RunningStore, keys: Record<string, string>) {
  const get = (route: string) => createCheckedClient(running, keys)('asker', 'GET', route);
  const reports: Record<string, object> = {};
  for (const id of ['recovery', 'drill']) {
    const { summary: _wording, guests, ...report } = await get(`/operate/recoveries/${id}`);
    reports[id] = { ...report, guests: byId(guests, 'vmid', ['status_text']) };
  }
  return {
    ...(await readStore(running, keys)),
    reports,
    'volume requests': [await get(`${requests}/1`), await get(`${requests}/2`)].map(({ state, volumes }) => ({
      state,
      volumes,
    })),
    ignored: await get('/fleet/clusters/lab/intentionally-off'),
  };
}

/** Returns the VMIDs and names in the recovery plan of the reinstalled host. */
export async function readVanishedGuests(
  running: RunningStore,
  keys: Record<string, string>,
): Promise<string[]> {
  const choices = { source: 'edge', target: 'edge' };
  const { guests } = await createCheckedClient(running, keys)('asker', 'POST', '/operate/recovery-plan', {
    choices,
  });
  return guests.map(({ vmid, name }: { vmid: number; name: string }) => `${vmid} ${name}`).sort();
}

/** Fills a new store through the API, and reads it after a restart during an outage. */
export async function recordRemedyStore(location: StoreLocation) {
  const running = await startRemedies(location);
  const filled = await fillRemedyStore(running).finally(() => running.stop());
  const restarted = await startRemedies(location, (simulator) => simulator.close());
  const contents = await readRemedyStore(restarted, filled.keys).finally(() => restarted.stop());
  return { ...filled, contents };
}

async function fillRemedyStore(running: RunningStore) {
  const keys: Record<string, string> = { admin: await running.keys('bootstrap', '--actor', 'admin') };
  keys.asker = await running.keys(
    'create',
    '--actor',
    'asker',
    '--roles',
    'operator,job_manager,storage_manager',
  );
  keys.decider = await running.keys('create', '--actor', 'decider', '--roles', 'approver');
  const call = createCheckedClient(running, keys);
  const get = (route: string) => call('asker', 'GET', route);
  const post = (route: string, body: object) => call('asker', 'POST', route, body);
  const run = async (route: string, id: string, body: object) => {
    await post(route, { run_uuid: id, ...body });
    await waitUntil(id, async () => (await get(`/intent/runs/${id}`)).state === 'done', deadlineMs);
    const { overall, results } = await get(`/intent/runs/${id}`);
    assert.equal(overall, 'succeeded', JSON.stringify(results));
  };
  const worldOf = (cluster: string) => running.simulator.world.cluster(cluster).world;
  await call('admin', 'PATCH', '/intent/settings', {
    netbox_to_proxmox_enabled: true,
    netbox_to_proxmox_typed_confirmation: 'allow-edit-and-add-actions',
    endpoints: [{ cluster: 'lab', allow_writes: true }],
  });

  const requestImage = (node: string) =>
    post(`${requests}/volumes`, { cluster: 'lab', storage: 'local', node, volumes: [image.volume] });
  const executed = `${requests}/${(await requestImage('pve1')).id}`;
  await call('decider', 'POST', `${executed}/approve`, image.target);
  await post(`${executed}/execute`, image.target);
  await waitUntil('the deletion', async () => (await get(executed)).state === 'succeeded', deadlineMs);
  const pending = {
    id: Number((await requestImage('pve3')).id),
    volume: worldOf('lab').volumes.find('pve3', image.volume) ?? assert.fail(),
  };

  await run('/operate', 'jobs', {
    cluster: 'lab',
    steps: [
      { verb: 'replicate', vmid: 251, options: { target: 'pve3' } },
      { verb: 'schedule_replication', vmid: 111, options: { target: 'pve2', schedule: '*/30' } },
      {
        verb: 'create_backup_job',
        vmid: 250,
        options: { storage: 'nas', schedule: 'sun 03:00', job: 'weekly' },
      },
      { verb: 'add_to_backup_job', vmid: 202, options: { job: 'weekly' }, depends_on: [2] },
    ],
  });
  for (const [type, name] of Object.entries({ mount: '103:/srv/ü 木', warning: 'a harmless warning' }))
    await post('/fleet/clusters/lab/intentionally-off', { type, name });

  for (const cluster of ['edge', 'prod'])
    await waitUntil(
      `the recovery list of ${cluster}`,
      async () =>
        (await get(`/fleet/clusters/${cluster}/data-loss`)).guests.every(
          ({ profile }: { profile?: object }) => profile != null,
        ),
      deadlineMs,
    );
  await controlSimulator(running, '/clusters/edge/reinstall', {});
  await controlSimulator(running, '/clusters/lab/attach-backups', { from: 'prod', storage: 'pbs' });
  await waitUntil(
    'the backups',
    async () => JSON.stringify(await get('/fleet')).includes('old-pbs'),
    deadlineMs,
  );
  for (const [id, guest] of Object.entries({
    recovery: { ...recovered, start: true },
    drill: { vmid: 2020 },
  }))
    await run('/operate/recoveries', id, {
      drill: id === 'drill',
      choices: {
        source: 'prod',
        target: 'lab',
        only: [guest.vmid],
        storage: 'local-zfs',
        guests: [{ node: 'pve1', ...guest }],
      },
    });
  await waitUntil(
    'the request for the copy',
    async () => (await get('/operate/recoveries/drill')).deletion_request_id !== null,
    deadlineMs,
  );

  const vanished = await readVanishedGuests(running, keys);
  assert.notEqual(vanished.length, 0);
  const identityOf = (cluster: string, vmid: number) =>
    [...(worldOf(cluster).guests.get(vmid)?.config ?? [])].filter(([key]) =>
      /^(smbios1|vmgenid|meta|net0)$/.test(key),
    );
  const identities = {
    original: identityOf('prod', recovered.vmid),
    copy: identityOf('lab', recovered.new_vmid),
  };
  return { keys, pending, vanished, identities };
}
