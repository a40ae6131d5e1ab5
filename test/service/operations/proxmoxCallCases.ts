import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { approvalRequestSchema } from '../../../src/contract/intent/approvalRequest.ts';
import type { IntentRun, RunItem } from '../../../src/contract/intent/run.ts';
import type { OperationStep } from '../../../src/contract/operate/operationRoutes.ts';
import { toWireStep } from '../../../src/contract/operate/operationRoutes.ts';
import { disksOf } from '../../../src/simulator/world/guestDisks.ts';
import type { GuestSpec } from '../../../src/simulator/world/guestSpec.ts';
import type { SimCluster, SimGuest } from '../../../src/simulator/world/model.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { putBackup, putGuest } from '../../support/putGuest.ts';
import { until } from '../harness.ts';
import type { IntentService, Person } from '../intentHarness.ts';

/** Test cases for each kind of write call to Proxmox: how to trigger it, and how to observe its actual effect. */

/**
 * The actual state of the simulated cluster after a change: unchanged, as desired, pending until the guest's next
 * start, or in between.
 */
export type ActualState = 'before' | 'wanted' | 'waiting' | 'between';

/** The result that the aggregator reports for a change. */
export type ReportedResult = Pick<RunItem, 'status' | 'outcome' | 'message'>;

/** A request to the aggregator that causes a call to Proxmox. */
export interface ChangeRequest {
  readonly person: Person;
  readonly route: string;
  readonly body: object;
  /** Returns the reported result of each step; `null` while there is none. */
  results(): Promise<readonly ReportedResult[] | null>;
}

/** The parts of the test service that the cases use. */
export type ServiceClient = Pick<IntentService, 'simulator' | 'request'>;

/** A test case for one kind of call to Proxmox. */
export interface CallCase {
  /**
   * What performs the change: a task started by the call, the call itself (which changes guest settings or other
   * configuration), or HA in a task of its own.
   */
  readonly performedBy: 'task' | 'settings' | 'note' | 'ha';
  /** Whether it changes settings after its task, which can be partly applied. */
  readonly hasSettings?: true;
  /** Whether it removes several disks in sequence, and can fail in between. */
  readonly removesDisks?: true;
  /** Whether it uses the next free VMID, so that Proxmox rejects one of two concurrent calls. */
  readonly usesNextVmid?: true;
  /** Creates the guest that the case acts on. */
  prepare(vmid: number): void | Promise<void>;
  changeRequest(vmid: number): ChangeRequest;
  /** Returns the operation as a step, for runs with several steps. */
  step?(vmid: number): OperationStep;
  actualState(vmid: number): ActualState;
}

type PutGuest = (spec: Partial<GuestSpec> & Pick<GuestSpec, 'vmid'>) => void;

const from = 'pve1';
const to = 'pve2';
const gone = { status: '', lock: null } as const;

/** Returns a case for every kind of call that targets one guest, by description. */
export function guestCallCases(service: ServiceClient): Readonly<Record<string, CallCase>> {
  const cluster = worldOf(service, 'lab');
  const findGuest = (vmid: number): SimGuest | undefined => cluster.guests.get(vmid);
  const requireGuest = (vmid: number): SimGuest => {
    const guest = findGuest(vmid);
    assert.ok(guest, String(vmid));
    return guest;
  };
  const put: PutGuest = (spec) => void putGuest(cluster, { node: from, ...spec });
  /** Returns the operation cases for one guest type. */
  const operations = (type: 'qemu' | 'lxc'): Readonly<Record<string, CallCase>> => {
    const snapshots = [{ name: 'then', description: '', hoursAgo: 1 }];
    const started = new Map<number, number | null>();
    const operation = (
      name: OperationStep['operation'],
      spec: Partial<GuestSpec>,
      options: (vmid: number) => Record<string, unknown>,
      matches: (guest: SimGuest, vmid: number) => boolean,
    ): CallCase => {
      const step = (vmid: number): OperationStep => ({ operation: name, vmid, options: options(vmid) });
      return {
        performedBy: 'task',
        prepare(vmid) {
          put({ vmid, type, ...spec });
          started.set(vmid, requireGuest(vmid).startedAtMs);
        },
        step,
        changeRequest: (vmid) => runRequest(service, [step(vmid)]),
        actualState(vmid) {
          const guest = requireGuest(vmid);
          if (guest.lock !== null) return 'between';
          if (matches(guest, vmid)) return 'wanted';
          return (spec.status === 'stopped') === (guest.startedAtMs === null) ? 'before' : 'between';
        },
      };
    };
    const none = (): Record<string, unknown> => ({});
    const off = { status: 'stopped' };
    const isRunning = ({ status }: SimGuest): boolean => status === 'running';
    const isOff = ({ status }: SimGuest): boolean => status === 'stopped';
    const hasRestarted = ({ startedAtMs }: SimGuest, vmid: number): boolean =>
      startedAtMs !== null && startedAtMs !== started.get(vmid);
    const isOnTarget = (_guest: SimGuest, vmid: number): boolean => cluster.store.guestNodes.get(vmid) === to;
    const clone = operation(
      'clone',
      off,
      (vmid) => ({ name: `copy-${vmid}` }),
      () => false,
    );
    const label = type === 'qemu' ? 'VM' : 'container';
    const diskKey = type === 'qemu' ? 'scsi0' : 'rootfs';
    return {
      [`starting a ${label}`]: operation('start', off, none, isRunning),
      [`shutting a ${label} down`]: operation('shutdown', {}, none, isOff),
      [`stopping a ${label}`]: operation('stop', {}, none, isOff),
      [`restarting a ${label}`]: operation('reboot', {}, none, hasRestarted),
      [`moving a running ${label}`]: operation('migrate', {}, () => ({ target: to }), isOnTarget),
      [`moving a stopped ${label}`]: operation('migrate', off, () => ({ target: to }), isOnTarget),
      [`taking a snapshot of a ${label}`]: operation(
        'snapshot',
        { storage: 'local-zfs' },
        () => ({ name: 'now' }),
        (guest) => guest.snapshots.has('now'),
      ),
      [`deleting a snapshot of a ${label}`]: operation(
        'delete_snapshot',
        { storage: 'local-zfs', snapshots },
        () => ({ name: 'then' }),
        (guest) => !guest.snapshots.has('then'),
      ),
      [`backing a ${label} up`]: operation(
        'backup',
        {},
        () => ({ storage: 'nas' }),
        (_guest, vmid) =>
          cluster.volumes
            .listByGuest(vmid)
            .some(({ content, sizeBytes }) => content === 'backup' && sizeBytes > 0),
      ),
      [`moving a disk of a ${label}`]: operation(
        'move_disk',
        { ...off, storage: 'local-zfs' },
        () => ({ disk: diskKey, storage: 'nas' }),
        ({ config }) => config.get(diskKey)?.startsWith('nas:') === true,
      ),
      [`cloning a ${label}`]: {
        ...clone,
        usesNextVmid: true,
        // The new guest gets the next free VMID, and its name when the task ends.
        actualState(vmid) {
          const copy = [...cluster.guests.values()].find(({ name }) => name === `copy-${vmid}`);
          if (copy !== undefined) return copy.lock === null ? 'wanted' : 'between';
          return requireGuest(vmid).lock === null ? 'before' : 'between';
        },
      },
    };
  };
  /** Returns a case for a change from an intent document. */
  const intentCase = (
    diff: (vmid: number) => object,
    rest: Pick<CallCase, 'actualState'> & Partial<Pick<CallCase, 'prepare' | 'performedBy'>>,
  ): CallCase => ({
    performedBy: 'task',
    prepare: () => {},
    changeRequest: (vmid) => applyRequest(service, diff(vmid)),
    ...rest,
  });
  const creationState = (vmid: number): ActualState => {
    const guest = findGuest(vmid);
    if (guest === undefined) return 'before';
    return guest.lock === null ? 'wanted' : 'between';
  };
  const desiredSettings = { description: 'changed', tags: ['web'], nics: [{ bridge: 'vmbr0', tag: 42 }] };
  /** Returns how much of {@link desiredSettings} a guest has. */
  const settingsState = (vmid: number): ActualState => {
    const { config, pending } = requireGuest(vmid);
    const has = (values: ReadonlyMap<string, string | null>) => [
      values.get('description')?.trim() === 'changed',
      values.get('tags') === 'web',
      values.get('net0')?.includes('tag=42') === true,
    ];
    const now = has(config);
    const next = has(pending).map((isPending, index) => isPending || now[index] === true);
    if (now.every(Boolean)) return 'wanted';
    if (next.every(Boolean)) return 'waiting';
    return next.some(Boolean) ? 'between' : 'before';
  };
  const settingsCase = (type: 'qemu' | 'lxc', status: string): CallCase =>
    intentCase(
      (vmid) => ({
        op: 'update',
        kind: type,
        payload: {
          vmid,
          ...desiredSettings,
          ...(type === 'lxc' ? { nics: [{ name: 'eth0', bridge: 'vmbr0', tag: 42 }] } : {}),
        },
      }),
      { performedBy: 'settings', prepare: (vmid) => put({ vmid, type, status }), actualState: settingsState },
    );
  const resizeCase = (type: 'qemu' | 'lxc', key: string): CallCase =>
    intentCase((vmid) => ({ op: 'update', kind: type, payload: { vmid, disk_gb: 2 } }), {
      prepare: (vmid) => put({ vmid, type }),
      actualState: (vmid) => (requireGuest(vmid).config.get(key)?.includes('size=2G') ? 'wanted' : 'before'),
    });
  /** Returns a case for an action that is requested and approved first. */
  const approvalCase = (
    type: 'qemu' | 'lxc',
    request: (vmid: number) => object,
    spec: Partial<GuestSpec>,
    actualState: CallCase['actualState'],
    addTo: (vmid: number) => void = () => undefined,
  ): CallCase => {
    const requests = new Map<number, ChangeRequest>();
    return {
      performedBy: 'task',
      async prepare(vmid) {
        put({ vmid, type, status: 'stopped', ...spec });
        addTo(vmid);
        const target = { vmid, node: from, kind: type, ...request(vmid) };
        if ('action' in target) requireGuest(vmid).config.set('cores', '7');
        requests.set(vmid, await approvedRequest(service, target));
      },
      changeRequest: (vmid) => requests.get(vmid) ?? assert.fail(`guest ${vmid} was not prepared`),
      actualState,
    };
  };
  const destroyState = (vmid: number): ActualState => {
    const { lock } = findGuest(vmid) ?? gone;
    const guest = findGuest(vmid);
    if (guest === undefined) return 'wanted';
    const isIntact = disksOf(guest.type, guest.config).every(
      ({ volid }) => cluster.volumes.find(from, volid) !== undefined,
    );
    return lock === 'destroyed' || !isIntact ? 'between' : 'before';
  };
  const addDisk = (vmid: number): void => {
    const { type, config } = requireGuest(vmid);
    const { volid } = cluster.volumes.allocate(from, 'nas', {
      vmid,
      type,
      sizeBytes: 1024 ** 3,
      nowMs: Date.now(),
    });
    const [key, rest] = type === 'lxc' ? ['mp0', ',mp=/srv'] : ['scsi1', ''];
    config.set(key, `${volid}${rest},size=1G`);
  };
  const rollbackState = (vmid: number): ActualState => {
    const { lock, config } = requireGuest(vmid);
    if (lock !== null) return 'between';
    return config.get('cores') === '7' ? 'before' : 'wanted';
  };
  const destroy = () => ({});
  const rollback = () => ({ action: 'rollback', snapshot: 'then' });
  // Without a test of the backup, the overwrite is the only call.
  const overwrite = (vmid: number) => ({
    action: 'restore',
    backup: putBackup(cluster, vmid),
    accept_risks: ['unproven_backup'],
  });
  /** A restore that fails leaves an unlocked VM without disks. */
  const lacksDisks = (vmid: number): boolean => {
    const guest = findGuest(vmid);
    return (
      guest !== undefined &&
      (disksOf(guest.type, guest.config).length === 0 || destroyState(vmid) === 'between')
    );
  };
  const overwriteState = (vmid: number): ActualState =>
    findGuest(vmid) === undefined || lacksDisks(vmid) ? 'between' : rollbackState(vmid);
  const restoredCopy = (type: 'qemu' | 'lxc'): CallCase => {
    const backups = new Map<number, string>();
    return {
      performedBy: 'task',
      prepare(vmid) {
        put({ vmid: vmid + 10_000, type, status: 'stopped' });
        backups.set(vmid, putBackup(cluster, vmid + 10_000));
      },
      changeRequest: (vmid) =>
        runRequest(service, [
          { operation: 'restore', vmid, node: from, options: { backup: backups.get(vmid) } },
        ]),
      actualState: (vmid) => (lacksDisks(vmid) ? 'between' : creationState(vmid)),
    };
  };
  const withSnapshot = {
    storage: 'local-zfs',
    snapshots: [{ name: 'then', description: '', hoursAgo: 1 }],
  };
  const vmCases = operations('qemu');
  const vmOperationCase = (
    name: OperationStep['operation'],
    status: string,
    matches: (guest: SimGuest) => boolean,
  ): CallCase => ({
    performedBy: 'task',
    prepare: (vmid) => put({ vmid, status }),
    changeRequest: (vmid) => runRequest(service, [{ operation: name, vmid }]),
    actualState: (vmid) => (matches(requireGuest(vmid)) ? 'wanted' : 'before'),
  });
  return {
    'adding a disk to a VM': intentCase(
      (vmid) => ({
        op: 'update',
        kind: 'qemu',
        payload: { vmid, disks: [{ key: 'scsi1', value: 'nas:1' }] },
      }),
      {
        prepare: (vmid) => put({ vmid }),
        actualState: (vmid) => (requireGuest(vmid).config.has('scsi1') ? 'wanted' : 'before'),
      },
    ),
    'creating a VM': intentCase(
      (vmid) => ({
        op: 'create',
        kind: 'qemu',
        payload: { vmid, node: from, name: `vm-${vmid}`, memory_mib: 512, storage: 'nas', disk_gb: 1 },
      }),
      { actualState: creationState },
    ),
    'creating a container': intentCase(
      (vmid) => ({
        op: 'create',
        kind: 'lxc',
        payload: {
          vmid,
          node: from,
          name: `ct-${vmid}`,
          ostemplate: [...cluster.volumes.all].find(({ volid }) => volid.includes(':vztmpl/'))?.volid,
          storage: 'nas',
          disk_gb: 1,
        },
      }),
      { actualState: creationState },
    ),
    ...Object.fromEntries(
      (['qemu', 'lxc'] as const).map((kind) => [
        `cloning a ${kind === 'qemu' ? 'VM' : 'container'} from a template`,
        intentCase(
          (vmid) => ({
            op: 'create',
            kind,
            payload: { vmid, node: from, name: `c-${vmid}`, template_vmid: vmid + 10_000 },
          }),
          {
            actualState: creationState,
            prepare: (vmid) => put({ vmid: vmid + 10_000, type: kind, template: true }),
          },
        ),
      ]),
    ),
    'cloning a VM from a template with settings': {
      ...intentCase(
        (vmid) => ({
          op: 'create',
          kind: 'qemu',
          payload: { vmid, node: from, name: `c-${vmid}`, template_vmid: vmid + 10_000, ...desiredSettings },
        }),
        {
          prepare: (vmid) => put({ vmid: vmid + 10_000, template: true }),
          actualState(vmid) {
            if (creationState(vmid) !== 'wanted') return creationState(vmid);
            const settings = settingsState(vmid);
            return settings === 'before' ? 'between' : settings;
          },
        },
      ),
      hasSettings: true,
    },
    'changing a stopped VM': settingsCase('qemu', 'stopped'),
    'changing a running VM': settingsCase('qemu', 'running'),
    'changing a running container': settingsCase('lxc', 'running'),
    'resizing a VM disk': resizeCase('qemu', 'scsi0'),
    'resizing a container volume': resizeCase('lxc', 'rootfs'),
    'destroying a VM': { ...approvalCase('qemu', destroy, {}, destroyState, addDisk), removesDisks: true },
    'destroying a container': {
      ...approvalCase('lxc', destroy, {}, destroyState, addDisk),
      removesDisks: true,
    },
    'rolling a VM back': approvalCase('qemu', rollback, withSnapshot, rollbackState),
    'rolling a container back': approvalCase('lxc', rollback, withSnapshot, rollbackState),
    'restoring a VM to a new VMID': restoredCopy('qemu'),
    'restoring a container to a new VMID': restoredCopy('lxc'),
    'restoring over a VM': approvalCase('qemu', overwrite, {}, overwriteState),
    'restoring over a container': approvalCase('lxc', overwrite, {}, overwriteState),
    ...vmCases,
    ...operations('lxc'),
    ...haCallCases(service, put),
    'resetting a VM': {
      ...vmOperationCase('reset', 'running', () => false),
      // A reset restarts only the guest OS.
      actualState: (vmid) =>
        [...cluster.tasks.all].some(
          ({ type, id, status }) =>
            type === 'qmreset' && id === String(vmid) && /^(?:OK|WARNINGS)/.test(status ?? ''),
        )
          ? 'wanted'
          : 'before',
    },
    'reverting pending changes': {
      performedBy: 'note',
      prepare(vmid) {
        put({ vmid });
        requireGuest(vmid).pending.set('cores', '7');
      },
      changeRequest: (vmid) =>
        runRequest(service, [{ operation: 'revert', vmid, options: { settings: ['cores'] } }]),
      actualState: (vmid) => (requireGuest(vmid).pending.has('cores') ? 'before' : 'wanted'),
    },
    'pausing a VM': vmOperationCase('suspend', 'running', ({ status }) => status === 'paused'),
    'resuming a VM': vmOperationCase('resume', 'paused', ({ status }) => status === 'running'),
  };
}

/** Returns the cases for guests that HA manages or is about to manage. */
function haCallCases(service: ServiceClient, put: PutGuest): Readonly<Record<string, CallCase>> {
  const { guests, store } = worldOf(service, 'lab');
  const entry = (vmid: number) => store.resources.get(`vm:${vmid}`);
  const haCase = (
    performedBy: CallCase['performedBy'],
    spec: Partial<GuestSpec>,
    step: Pick<OperationStep, 'operation' | 'options'>,
    matches: (vmid: number) => boolean,
  ): CallCase => ({
    performedBy,
    async prepare(vmid) {
      put({ vmid, ...spec });
      const state = spec.ha?.state;
      if (state === undefined) return;
      // HA notices the resource in its next round, and reports it as starting until its node confirms the start.
      await until(() => {
        const status = store.managerStatus?.service_status[`vm:${vmid}`];
        return status?.state === state && (state !== 'started' || Boolean(status.running));
      });
    },
    changeRequest: (vmid) => runRequest(service, [{ ...step, vmid }]),
    actualState: (vmid) => (matches(vmid) ? 'wanted' : 'before'),
  });
  const started = { ha: { state: 'started' } } as const;
  const stopped = { status: 'stopped', ha: { state: 'stopped' } } as const;
  const hasStatus = (status: string) => (vmid: number) => guests.get(vmid)?.status === status;
  const isOnTarget = (vmid: number): boolean => store.guestNodes.get(vmid) === to;
  const targetOptions = { target: to };
  return {
    'adding a guest to HA': haCase(
      'note',
      {},
      { operation: 'add_to_ha' },
      (vmid) => entry(vmid) !== undefined,
    ),
    'removing a guest from HA': haCase(
      'note',
      started,
      { operation: 'remove_from_ha' },
      (vmid) => !entry(vmid),
    ),
    'changing the settings of an HA resource': haCase(
      'note',
      started,
      { operation: 'change_ha_resource', options: { max_restart: 3 } },
      (vmid) => entry(vmid)?.max_restart === 3,
    ),
    'having HA start a guest': haCase(
      'ha',
      stopped,
      { operation: 'set_ha_state', options: { state: 'started' } },
      hasStatus('running'),
    ),
    'having HA move a guest': haCase(
      'ha',
      started,
      { operation: 'migrate_with_ha', options: targetOptions },
      isOnTarget,
    ),
    'having HA relocate a guest': haCase(
      'ha',
      started,
      { operation: 'relocate_with_ha', options: targetOptions },
      isOnTarget,
    ),
    'starting an HA guest': haCase('task', stopped, { operation: 'start' }, hasStatus('running')),
    'shutting an HA guest down': haCase('task', started, { operation: 'shutdown' }, hasStatus('stopped')),
    'moving an HA guest': haCase(
      'task',
      started,
      { operation: 'migrate', options: targetOptions },
      isOnTarget,
    ),
  };
}

export function worldOf(service: ServiceClient, name: string): SimCluster {
  return service.simulator.world.cluster(name).world;
}

/** Returns a request that runs these steps with the given concurrency. */
export function runRequest(
  service: ServiceClient,
  steps: readonly OperationStep[],
  { cluster = 'lab', concurrency = 1 }: { readonly cluster?: string; readonly concurrency?: number } = {},
): ChangeRequest {
  const uuid = randomUUID();
  return {
    person: 'mira',
    route: '/operate',
    body: { run_uuid: uuid, cluster, steps: steps.map(toWireStep), at_once: concurrency },
    results: () => runResults(service, uuid),
  };
}

/** Returns a request that applies a document with one change. */
export function applyRequest(service: ServiceClient, diff: object): ChangeRequest {
  const uuid = randomUUID();
  return {
    person: 'mira',
    route: '/intent/apply?cluster=lab&wait=false',
    body: { run_uuid: uuid, diffs: [diff] },
    results: () => runResults(service, uuid),
  };
}

async function runResults(service: ServiceClient, uuid: string): Promise<readonly ReportedResult[] | null> {
  const { state, results } = (await service.request('mira', 'GET', `/intent/runs/${uuid}`))
    .body as unknown as IntentRun;
  return state === 'done' ? results : null;
}

/** Creates an approval request in `lab`, has it approved, and returns the request that executes it. */
export async function approvedRequest(
  service: ServiceClient,
  target: object,
  { route = '/intent/deletion-requests', body = target } = {},
): Promise<ChangeRequest> {
  const requested = await service.request('mira', 'POST', route, {
    ...body,
    accept_risks: undefined,
    cluster: 'lab',
  });
  assert.equal(requested.status, 200, requested.text);
  return approveRequest(service, parseResponse(approvalRequestSchema, requested.body).id, target);
}

/** Approves a pending request as the second person, and returns the call that executes it. */
export async function approveRequest(
  service: ServiceClient,
  id: number,
  target: object,
): Promise<ChangeRequest> {
  const path = `/intent/deletion-requests/${id}`;
  assert.equal((await service.request('tom', 'POST', `${path}/approve`, target)).status, 200);
  return {
    person: 'tom',
    route: `${path}/execute`,
    body: target,
    async results() {
      const request = parseResponse(approvalRequestSchema, (await service.request('tom', 'GET', path)).body);
      const { state, outcome, error, warning } = request;
      // A request that Proxmox rejected can be executed again.
      if (state === 'approved' && error !== null && request.executed_at === null)
        return [{ status: 'failed', outcome: 'refused', message: error }];
      return state === 'succeeded' || state === 'failed'
        ? [{ status: state, outcome, message: error ?? warning }]
        : null;
    },
  };
}
