// Fills a new store with sample data through the API. write.ts records the result as the store of a release.
import { waitUntil } from '../support/processes.ts';
import { createCheckedClient, type RunningStore } from './runningStore.ts';

const writePermissions =
  'view,intent_create_vm,intent_update_vm,intent_delete_vm,intent_create_lxc,intent_update_lxc,intent_delete_lxc,authorize_deletion_request';
/** This guest exists in every simulated `lab`, so its approved request can be executed there. */
const portableGuest = 901;

export interface FilledStore {
  /** API keys by role. */
  readonly keys: Record<string, string>;
  /** Deletion request IDs by state. */
  readonly requests: Record<'pending' | 'approved' | 'executable' | 'rejected' | 'destroyed', number>;
}

export async function fillStore(running: RunningStore): Promise<FilledStore> {
  const keys: Record<string, string> = {};
  const call = createCheckedClient(running, keys);
  keys.admin = await running.keys('bootstrap', '--actor', 'lena', '--label', 'first key');
  keys.asker = await running.keys('create', '--actor', 'nils', '--permissions', writePermissions);
  keys.decider = await running.keys(
    'create',
    '--actor',
    'zoe',
    '--permissions',
    writePermissions,
    '--label',
    'Zoë · 木',
  );
  keys.reader = await running.keys('create', '--actor', 'wall', '--permissions', 'view');
  const revokedKey = await call('admin', 'POST', '/auth/keys', {
    actor: 'left',
    permissions: ['view', 'admin'],
  });
  keys.revoked = revokedKey.raw_key;
  await call('admin', 'DELETE', `/auth/keys/${revokedKey.id}`);
  const robot = await call('admin', 'POST', '/auth/keys', { actor: 'robot', permissions: ['view'] });
  keys.beforeRotation = robot.raw_key;
  keys.rotated = (await call('admin', 'POST', `/auth/keys/${robot.id}/rotate`)).raw_key;

  await call('admin', 'PATCH', '/intent/settings', {
    netbox_to_proxmox_enabled: true,
    netbox_to_proxmox_typed_confirmation: 'allow-edit-and-add-actions',
    intent_deletion_request_ttl_days: 365,
    endpoints: [{ cluster: 'lab', allow_writes: true }],
  });

  const create = (vmid: number, name: string) => ({
    op: 'create',
    kind: 'qemu',
    payload: { vmid, node: 'pve1', name, cores: 1, memory_mib: 256, tags: ['kept'] },
  });
  const apply = (run_uuid: string, diffs: unknown[]) =>
    call('asker', 'POST', '/intent/apply?cluster=lab', { run_uuid, diffs });
  await apply(
    'run-that-succeeded',
    [181, 182, 183, 184].map((vmid) => create(vmid, `guest-${vmid}`)),
  );
  await apply('run-that-partly-failed', [
    { op: 'update', kind: 'qemu', payload: { vmid: 181, node: 'pve1', tags: ['kept', 'changed'] } },
    create(101, 'number-is-taken'),
  ]);

  const target = (vmid: number) => ({ vmid, node: 'pve1', kind: 'qemu' });
  const requestDeletion = async (vmid: number, reason: string): Promise<number> =>
    (await call('asker', 'POST', '/intent/deletion-requests', { ...target(vmid), cluster: 'lab', reason }))
      .id;
  const requests = {
    pending: await requestDeletion(181, 'waits'),
    approved: await requestDeletion(182, 'was approved'),
    rejected: await requestDeletion(183, 'is still needed'),
    destroyed: await requestDeletion(184, 'weg damit — 木'),
    executable: await requestDeletion(portableGuest, 'approved before the upgrade, executed after it'),
  };
  const decide = (id: number, decision: string, body: unknown) =>
    call('decider', 'POST', `/intent/deletion-requests/${id}/${decision}`, body);
  await decide(requests.approved, 'approve', target(182));
  await decide(requests.rejected, 'reject', { reason: 'still in use' });
  await decide(requests.destroyed, 'approve', target(184));
  await decide(requests.destroyed, 'execute', target(184));
  await decide(requests.executable, 'approve', target(portableGuest));
  await waitUntil(
    'the guest to be destroyed',
    async () =>
      (await call('asker', 'GET', `/intent/deletion-requests/${requests.destroyed}`)).state === 'succeeded',
    120_000,
  );
  return { keys, requests };
}
