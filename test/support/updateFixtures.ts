import type { NodeUpdates } from '../../src/contract/model/updateStatus.ts';
import { type RollingPreview, rollingPreviewSchema } from '../../src/contract/rolling/rollingPreview.ts';
import { type RollingUpdate, rollingUpdateSchema } from '../../src/contract/rolling/rollingUpdate.ts';
import { builtAtMs } from './fleetBuilders.ts';

/** Replies about updates and rolling updates, for a cluster named prod with the nodes pve1 to pve3. */

const nowSeconds = builtAtMs / 1000;

/** Builds the status of a node that is up to date. */
export function buildNodeUpdates(node: string, fields: Partial<NodeUpdates> = {}): NodeUpdates {
  return {
    node,
    readAtMs: builtAtMs,
    error: null,
    managerVersion: '9.1.4',
    systemDiskFreeBytes: null,
    bootedAtMs: builtAtMs - 864e5,
    runningKernel: '6.17.2-1-pve',
    newestKernel: '6.17.2-1-pve',
    reboot: 'notNeeded',
    pendingScope: 'all',
    pending: [],
    pendingError: null,
    incompletePackages: [],
    refreshedAtMs: builtAtMs - 7_200_000,
    hasRefreshFailed: false,
    ...fields,
  };
}

export const pendingUpdate = { name: 'qemu-server', installedVersion: '9.1.3', candidateVersion: '9.1.4' };

export const serverMessage = (text: string) => ({ code: 'test', params: {}, text });

const stepKinds = [
  'check',
  'drain',
  'set_noout',
  'update',
  'reboot',
  'recover',
  'clear_noout',
  'return_guests',
];
const steps = stepKinds.map((kind) => ({ kind, is_manual: kind === 'update' }));
const liveMigration = (vmid: number, name: string, target: string) => ({
  vmid,
  name,
  target,
  kind: 'qemu',
  action: 'migrate',
  downtime: 'none',
});
const guestsByNode = {
  pve2: [
    liveMigration(101, 'web-1', 'pve1'),
    { ...liveMigration(200, 'dns', 'pve3'), kind: 'lxc', downtime: 'restart' },
  ],
  pve3: [
    liveMigration(102, '<b>db</b>', 'pve2'),
    {
      vmid: 103,
      name: 'render',
      kind: 'qemu',
      action: 'shutdown',
      downtime: 'reboot',
      reason: 'It uses a local PCI device.',
    },
  ],
  pve1: [],
};

export function buildPreview(fields: Record<string, unknown> = {}): RollingPreview {
  return rollingPreviewSchema.parse({
    preview_id: 'p1',
    cluster: 'prod',
    mode: 'update',
    always_reboot: false,
    shutdown_policy: 'conditional',
    can_start: true,
    shutdown_vmids: [103],
    nodes: Object.entries(guestsByNode).map(([node, guests]) => ({
      node,
      steps,
      guests,
      stopped_guests: 1,
      ceph: 'available',
      pending_updates: 6,
      needs_reboot: node === 'pve3',
      quorum: { remains_quorate: true, votes_after: 2, needed_votes: 2 },
    })),
    ...fields,
  });
}

/** Builds a run that has finished pve2, and waits for the updates to be installed on pve3. */
export function buildRollingUpdate(fields: Record<string, unknown> = {}): RollingUpdate {
  const stateAt = (position: number, current: number) =>
    position < current ? 'done' : position === current ? 'active' : 'pending';
  return rollingUpdateSchema.parse({
    run_uuid: 'r1',
    cluster: 'prod',
    actor: 'tom',
    mode: 'update',
    state: 'waiting_for_user',
    created_at: nowSeconds - 700,
    current: { node: 'pve3', step: 'update', can_skip: true },
    manual_step: {
      node: 'pve3',
      step: 'update',
      command: 'apt update && apt dist-upgrade',
      needs_confirmation: true,
      instruction: serverMessage('Install the updates on pve3.'),
    },
    nodes: Object.entries(guestsByNode).map(([node, guests], index) => ({
      node,
      state: stateAt(index, 1),
      guests: guests.map((guest) => ({
        ...guest,
        state: index === 0 ? 'returned' : guest.action === 'migrate' ? 'evacuated' : 'pending',
      })),
      steps: steps.map((step, offset) => {
        const position = index * steps.length + offset;
        const state = stateAt(position, 11);
        const startSeconds = nowSeconds - 700 + position * 60;
        return {
          ...step,
          state,
          started_at: state === 'pending' ? null : startSeconds,
          ended_at: state === 'done' ? startSeconds + 60 : null,
        };
      }),
    })),
    ...fields,
  });
}

/** The fields of a run that was canceled with a flag set and a guest moved. */
export const canceledFields = {
  state: 'cancelled',
  current: null,
  manual_step: null,
  ended_at: nowSeconds,
  leftovers: [
    {
      kind: 'ceph_flag',
      message: serverMessage('The Ceph flag noout is still set.'),
      command: 'ceph osd unset noout',
    },
    {
      kind: 'guest_moved',
      node: 'pve3',
      vmid: 102,
      message: serverMessage('VM 102 is on pve2 instead of pve3.'),
    },
  ],
};
