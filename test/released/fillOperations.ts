// Adds the data that releases since 0.2.0 can store: operations, drains, rollbacks, acknowledgments and plugin
// registrations.
import { waitUntil } from '../support/processes.ts';
import { registrations } from './registeredServers.ts';
import { controlSimulator, createCheckedClient, type HttpResult, type RunningStore } from './runningStore.ts';

const permissions =
  'view,operate_guests,operate_nodes,manage_ha,intent_update_vm,intent_update_lxc,authorize_deletion_request';
const deadlineMs = 120_000;

/** A rollback to a snapshot that every simulated `lab` has, so that its approved request can be executed there. */
export const portableRollback = {
  vmid: 103,
  node: 'pve1',
  kind: 'qemu',
  action: 'rollback',
  snapshot: 'nightly',
} as const;

export interface FilledOperations {
  /** Rollback requests by state. */
  readonly rollbacks: Record<'pending' | 'approved' | 'rejected' | 'done', number>;
  /** The body of a `POST /operate` whose run has ended. */
  readonly finishedRequest: { readonly run_uuid: string };
  readonly acknowledgements: readonly { alarm: string; by: string; guests: number[] }[];
}

const step = (verb: string, vmid: number, options: object = {}) => ({ verb, vmid, options });

/** Returns helpers that run operations with the key `operator`. */
function createOperatorClient(running: RunningStore, keys: Record<string, string>) {
  const call = createCheckedClient(running, keys);
  const waitForRun = (run: string, isMet: (body: HttpResult['body']) => unknown) =>
    waitUntil(
      `the run ${run}`,
      async () => {
        const body = await call('operator', 'GET', `/intent/runs/${run}`);
        return isMet(body) ? body : undefined;
      },
      deadlineMs,
    );
  const start = async (run_uuid: string, steps: readonly object[], at_once = 1) => {
    const request = { run_uuid, cluster: 'lab', steps, at_once };
    await call('operator', 'POST', '/operate', request);
    return request;
  };
  const end = (run: string) => waitForRun(run, ({ state }) => state === 'done');
  const slowDown = (task: object) =>
    controlSimulator(running, '/clusters/lab/tasks/fault', {
      kind: 'slow',
      factor: 5_000,
      times: 1,
      ...task,
    });
  return { call, runWhen: waitForRun, start, end, slowDown };
}

/** Requires a store that `fillStore` has filled, and adds its own keys to `keys`. */
export async function fillOperations(
  running: RunningStore,
  keys: Record<string, string>,
): Promise<FilledOperations> {
  keys.operator = await running.keys('create', '--actor', 'mira', '--permissions', permissions);
  keys.plugin = await running.keys('create', '--actor', 'netbox', '--permissions', 'view,netbox_plugin');
  const { call, runWhen: waitForRun, start, end, slowDown } = createOperatorClient(running, keys);

  const finishedRequest = await start('guest-operations', [
    step('snapshot', 150, { name: 'kept', description: 'ümlaut 木' }),
    step('snapshot', 150, { name: 'deleted' }),
    step('delete_snapshot', 150, { name: 'deleted' }),
    step('backup', 110, { storage: 'nas' }),
    step('clone', 900, { name: 'copy' }),
    step('reset', 110),
    step('snapshot', 110, { name: 'base' }),
    step('start', 110),
    step('stop', 999),
  ]);
  await end('guest-operations');
  await start('ha-operations', [
    step('change_ha_resource', 101, { max_restart: 3, comment: 'changed' }),
    { verb: 'create_ha_group', name: 'added', options: { nodes: [{ name: 'pve1', priority: 2 }] } },
    { verb: 'wake_node', node: 'pve3' },
  ]);
  await end('ha-operations');

  const rollback = async (target: object, ...decisions: readonly string[]): Promise<number> => {
    const { id } = await call('operator', 'POST', '/intent/deletion-requests', { ...target, cluster: 'lab' });
    const request = `/intent/deletion-requests/${id}`;
    for (const decision of decisions)
      await call(
        'decider',
        'POST',
        `${request}/${decision}`,
        decision === 'reject' ? { reason: 'too old' } : target,
      );
    const hasEnded = async () => (await call('operator', 'GET', request)).state !== 'executing';
    await waitUntil('the rollback to end', hasEnded, deadlineMs);
    return id;
  };
  const rollbackRequest = { ...portableRollback, vmid: 150, snapshot: 'kept' };
  const rollbacks = {
    done: await rollback(
      { ...portableRollback, vmid: 110, node: 'pve2', snapshot: 'base' },
      'approve',
      'execute',
    ),
    rejected: await rollback(rollbackRequest, 'reject'),
    pending: await rollback(rollbackRequest),
    approved: await rollback(portableRollback, 'approve'),
  };

  const drain = await call('operator', 'GET', '/operate/clusters/lab/nodes/pve3/drain');
  const moves = (drain.steps as { verb: string; vmid: number; target: string }[])
    .filter(({ verb }) => verb === 'migrate')
    .map(({ vmid, target }) => step('migrate', vmid, { target }));
  await start('finished-drain', [...moves, step('shutdown', 111)], 2);
  await end('finished-drain');

  await slowDown({ type: 'vzdump' });
  await start('cancelled', [
    step('backup', 110, { storage: 'nas' }),
    step('backup', 150, { storage: 'nas' }),
  ]);
  await waitForRun('cancelled', ({ results }) => results[0].proxmox_upid);
  await call('operator', 'POST', '/intent/runs/cancelled/cancel', {});
  await end('cancelled');

  const acknowledgements = [];
  for (const [role, alarm, guests] of [
    ['reader', 'node:lab/pve3 lost', [104, 111]],
    ['decider', 'storage:lab/nas full 木', []],
  ] as const) {
    const { by } = await call(role, 'POST', '/fleet/clusters/lab/acknowledgements', { alarm, guests });
    acknowledgements.push({ alarm, by, guests: [...guests] });
  }

  await call('plugin', 'POST', '/proxmox/endpoints', registrations.proxmox);
  await call('plugin', 'POST', '/netbox/endpoint', registrations.netbox);
  return { rollbacks, finishedRequest, acknowledgements };
}

/** Starts a drain and returns its run once one step has finished, one is running and one is queued. */
export async function startUnfinishedDrain(
  running: RunningStore,
  keys: Record<string, string>,
): Promise<HttpResult['body']> {
  const { runWhen: waitForRun, start, end, slowDown } = createOperatorClient(running, keys);
  // A snapshot on a local disk prevents a live migration.
  await start('before-drain', [step('delete_snapshot', 110, { name: 'base' })]);
  await end('before-drain');
  await slowDown({ type: 'qmigrate', vmid: 110 });
  await start(
    'killed-drain',
    [183, 110, 251].map((vmid) => step('migrate', vmid, { target: 'pve3' })),
  );
  return waitForRun('killed-drain', ({ results }) => results[1].proxmox_upid);
}
