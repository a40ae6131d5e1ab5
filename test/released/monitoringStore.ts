// Records the second sample store of releases since 0.3.0: cluster-scoped keys, alarm history, silences, an unsent
// notification, a paused rolling update and a pending overwrite. It is separate because a rolling update needs a
// healthy cluster without other work in progress.
import type { Simulator } from '../../src/simulator/simulator.ts';
import type { Volume } from '../../src/simulator/world/volumes.ts';
import {
  startWebhookReceiver,
  type WebhookBody,
  type WebhookReceiver,
} from '../support/notifications/webhookReceiver.ts';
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

export const rollingRoute = '/rolling-updates/paused-update';
const deadlineMs = 120_000;
const distantFutureMs = Date.UTC(2050, 0, 1);

/** An aggregator of the clusters `lab` and `prod`, with the receivers of its two channels. */
export interface MonitoringStore extends RunningStore {
  readonly webhook: WebhookReceiver;
  readonly alertmanager: WebhookReceiver;
}

/** The data that later versions must find in a recorded monitoring store. */
export type MonitoringRecording = Awaited<ReturnType<typeof recordMonitoringStore>>;

/** Starts the aggregator. `prepare` can modify the simulated clusters before they are first read. */
export async function startMonitoring(
  location: StoreLocation,
  prepare?: (simulator: Simulator) => Promise<void>,
): Promise<MonitoringStore> {
  const [webhook, alertmanager] = await Promise.all([startWebhookReceiver(), startWebhookReceiver()]);
  const channels = [
    { name: 'team', type: 'webhook', url: webhook.origin },
    { name: 'pager', type: 'alertmanager', url: alertmanager.origin },
  ];
  const running = await startWithStore(location, {
    prepare,
    simulation: { clusters: ['lab', 'prod'], healthy: true, speed: 20 },
    settings: { notifications: { channels } },
  });
  return {
    ...running,
    webhook,
    alertmanager,
    async stop() {
      await running.stop();
      await Promise.all([webhook.close(), alertmanager.close()]);
    },
  };
}

/** Waits for a webhook message about an alarm whose ID starts with `alarmId`. */
export function waitForMessage(
  { webhook }: MonitoringStore,
  status: string,
  alarmId: string,
): Promise<WebhookBody> {
  const isMatch = (body: WebhookBody): boolean =>
    body.status === status && body.alarms.some(({ id }) => id.startsWith(alarmId));
  return waitUntil(`the ${status} message of ${alarmId}`, () => webhook.bodies().find(isMatch), deadlineMs);
}

/** Powers a node of `prod` on or off, and returns the webhook message about it. */
export async function switchNode(running: MonitoringStore, node: string, on: boolean): Promise<WebhookBody> {
  await controlSimulator(running, `/clusters/prod/nodes/${node}/power`, { on });
  return waitForMessage(running, on ? 'resolved' : 'firing', `nodeLost node:prod/${node}`);
}

/** Returns the stored data, without texts that are generated from a message code. */
export async function readMonitoringStore(running: RunningStore, keys: Record<string, string>) {
  const get = async (route: string) =>
    JSON.parse((await running.request(keys.asker ?? '', 'GET', route)).text, function (name, value) {
      return name === 'leftovers' || (name === 'text' && 'code' in this) ? undefined : value;
    });
  const { alarms } = await get('/fleet/alarms/history');
  return {
    ...(await readStore(running, keys)),
    silences: await get('/fleet/clusters/lab/silences'),
    'intentionally off': await get('/fleet/clusters/lab/intentionally-off'),
    acknowledgements: await get('/fleet/clusters/lab/acknowledgements'),
    'rolling update': await get(rollingRoute),
    'ended alarms': byId(
      (alarms as { id: string; sinceMs: number; endedMs: number | null }[])
        .filter(({ endedMs }) => endedMs !== null)
        .map((alarm) => ({ ...alarm, occurrence: `${alarm.id} ${alarm.sinceMs}` })),
      'occurrence',
    ),
  };
}

async function createKeys(running: RunningStore): Promise<Record<string, string>> {
  const keys: Record<string, string> = { admin: await running.keys('bootstrap', '--actor', 'lena') };
  const call = createCheckedClient(running, keys);
  for (const key of [
    {
      actor: 'asker',
      permissions: [
        'view',
        'intent_delete_vm',
        'authorize_deletion_request',
        'operate_guests',
        'operate_nodes',
        'manage_ha',
      ],
    },
    { actor: 'decider', permissions: ['view', 'authorize_deletion_request'], clusters: ['lab'] },
    { actor: 'tenant', permissions: ['view', 'admin'], clusters: ['prod'] },
  ])
    keys[key.actor] = (await call('admin', 'POST', '/auth/keys', key)).raw_key;
  await call('admin', 'PATCH', '/intent/settings', {
    netbox_to_proxmox_enabled: true,
    netbox_to_proxmox_typed_confirmation: 'allow-edit-and-add-actions',
    endpoints: [{ cluster: 'lab', allow_writes: true }],
  });
  return keys;
}

/** Fills a new store through the API, and stops its aggregator while the webhook is failing. */
export async function recordMonitoringStore(location: StoreLocation) {
  const running = await startMonitoring(location);
  try {
    const keys = await createKeys(running);
    const call = createCheckedClient(running, keys);
    const get = (route: string) => call('asker', 'GET', route);
    const post = (route: string, body: object) => call('asker', 'POST', route, body);

    const volume: string = (await get('/operate/clusters/lab/backups?vmid=150')).backups[0].volume;
    const finishedRestore = {
      run_uuid: 'restore',
      cluster: 'lab',
      steps: [{ verb: 'restore', vmid: 320, node: 'pve1', options: { backup: volume } }],
    };
    await post('/operate', finishedRestore);
    await waitUntil(
      'the restore',
      async () => (await get('/intent/runs/restore')).state === 'done',
      deadlineMs,
    );
    const target = { action: 'restore', backup: volume, vmid: 150, node: 'pve1', kind: 'qemu' };
    const id: number = (await post('/intent/deletion-requests', { ...target, cluster: 'lab' })).id;
    const backup = running.simulator.world.cluster('lab').world.volumes.find('pve1', volume) as Volume;
    await waitForMessage(running, 'firing', 'approvalWaiting');

    await switchNode(running, 'px-03', false);
    await switchNode(running, 'px-03', true);
    await post('/fleet/clusters/lab/silences', { vmid: 103, comment: 'ümlaut 木' });
    await post('/fleet/clusters/lab/silences', {
      node: 'pve3',
      kind: 'nodeLost',
      startsAtMs: distantFutureMs - 60_000,
      expiresAtMs: distantFutureMs,
    });
    await post('/fleet/clusters/lab/intentionally-off', {
      type: 'storage',
      name: 'pbs',
      comment: 'weekends only',
    });

    const { preview_id } = await post('/rolling-updates/preview', {
      cluster: 'lab',
      mode: 'update',
      always_reboot: true,
      nodes: ['pve2'],
    });
    await post('/rolling-updates', { run_uuid: 'paused-update', cluster: 'lab', preview_id });
    await waitUntil('the drain', async () => (await get(rollingRoute)).manual_step ?? undefined, deadlineMs);
    await post(`${rollingRoute}/pause`, {});
    const { alarm } = await waitForMessage(running, 'firing', 'rollingUpdatePaused');
    await post('/fleet/clusters/lab/acknowledgements', { alarm: alarm.id, expiresAtMs: distantFutureMs });

    running.webhook.respond = (response) => response.writeHead(503).end();
    const { text: _text, ...unsent } = await switchNode(running, 'px-05', false);
    const contents = await readMonitoringStore(running, keys);
    return { keys, finishedRestore, overwrite: { id, target, backup }, unsent, contents };
  } finally {
    await running.stop();
  }
}
