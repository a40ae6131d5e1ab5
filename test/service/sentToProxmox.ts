import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import type { DeletionRequest } from '../../src/contract/intent/deletionRequest.ts';
import type { IntentRun, RunItem } from '../../src/contract/intent/run.ts';
import type { OperateStep } from '../../src/contract/operate/operateRoutes.ts';
import { disksOf } from '../../src/simulator/world/guestDisks.ts';
import type { GuestSpec } from '../../src/simulator/world/guestSpec.ts';
import type { ClusterWorld, GuestWorld } from '../../src/simulator/world/model.ts';
import { putGuest } from '../support/putGuest.ts';
import { until } from './harness.ts';
import type { IntentService, Person } from './intentHarness.ts';

/**
 * What is true in the simulated cluster after a change: everything as before, as wanted, saved for the guest's next start, or
 * none of these.
 */
export type Truth = 'before' | 'wanted' | 'waiting' | 'between';

/** What the console says of a change. */
export type Reported = Pick<RunItem, 'status' | 'outcome' | 'message'>;

/** What is asked of the console to have something sent. */
export interface Order {
  readonly person: Person;
  readonly route: string;
  readonly body: object;
  /** What the console says of the end of each part; `null` while there is none. */
  ends(): Promise<readonly Reported[] | null>;
}

/** The part of a service that is asked, and its cluster. */
export type Asked = Pick<IntentService, 'simulator' | 'ask'>;

/** Something that is sent to Proxmox. */
export interface Sent {
  /**
   * What does it, whose ends are its ends: a task that answers the call, the call itself, which changes settings of a guest or
   * notes something, or HA with a task of its own once the call has noted the wish.
   */
  readonly by: 'task' | 'settings' | 'note' | 'ha';
  /** Changes settings after its task, which may be taken in part. */
  readonly hasSettings?: true;
  /** Removes several disks one after the other, and may break off in between. */
  readonly removesDisks?: true;
  /** Takes the next free number: of two at once, Proxmox refuses one. */
  readonly takesNumber?: true;
  /** Makes what it is done to. */
  prepare(vmid: number): void | Promise<void>;
  order(vmid: number): Order;
  /** What is done to the guest, for what runs of several steps do. */
  step?(vmid: number): OperateStep;
  truth(vmid: number): Truth;
}

type PutGuest = (spec: Partial<GuestSpec> & Pick<GuestSpec, 'vmid'>) => void;

const from = 'pve1';
const to = 'pve2';
const gone = { status: '', lock: null } as const;

/** Everything that is sent to Proxmox for one guest, by what it does. */
export function sentForGuests(service: Asked): Readonly<Record<string, Sent>> {
  const cluster = worldOf(service, 'lab');
  const world = (vmid: number): GuestWorld | undefined => cluster.guests.get(vmid);
  const known = (vmid: number): GuestWorld => {
    const guest = world(vmid);
    assert.ok(guest, String(vmid));
    return guest;
  };
  const put: PutGuest = (spec) => void putGuest(cluster, { node: from, ...spec });
  /** Verbs of one kind of guest. */
  const verbs = (type: 'qemu' | 'lxc'): Readonly<Record<string, Sent>> => {
    const snapshots = [{ name: 'then', description: '', hoursAgo: 1 }];
    const started = new Map<number, number | null>();
    const verb = (
      name: OperateStep['verb'],
      spec: Partial<GuestSpec>,
      options: (vmid: number) => Record<string, unknown>,
      isSo: (guest: GuestWorld, vmid: number) => boolean,
    ): Sent => {
      const step = (vmid: number): OperateStep => ({ verb: name, vmid, options: options(vmid) });
      return {
        by: 'task',
        prepare(vmid) {
          put({ vmid, type, ...spec });
          started.set(vmid, known(vmid).startedAtMs);
        },
        step,
        order: (vmid) => runOf(service, [step(vmid)]),
        truth(vmid) {
          const guest = known(vmid);
          if (guest.lock !== null) return 'between';
          if (isSo(guest, vmid)) return 'wanted';
          return (spec.status === 'stopped') === (guest.startedAtMs === null) ? 'before' : 'between';
        },
      };
    };
    const none = (): Record<string, unknown> => ({});
    const off = { status: 'stopped' };
    const runs = ({ status }: GuestWorld): boolean => status === 'running';
    const isOff = ({ status }: GuestWorld): boolean => status === 'stopped';
    const isNew = ({ startedAtMs }: GuestWorld, vmid: number): boolean =>
      startedAtMs !== null && startedAtMs !== started.get(vmid);
    const isThere = (_guest: GuestWorld, vmid: number): boolean => cluster.store.guestNodes.get(vmid) === to;
    const clone = verb(
      'clone',
      off,
      (vmid) => ({ name: `copy-${vmid}` }),
      () => false,
    );
    const word = type === 'qemu' ? 'machine' : 'container';
    const diskKey = type === 'qemu' ? 'scsi0' : 'rootfs';
    return {
      [`starting a ${word}`]: verb('start', off, none, runs),
      [`shutting a ${word} down`]: verb('shutdown', {}, none, isOff),
      [`stopping a ${word}`]: verb('stop', {}, none, isOff),
      [`restarting a ${word}`]: verb('reboot', {}, none, isNew),
      [`moving a running ${word}`]: verb('migrate', {}, () => ({ target: to }), isThere),
      [`moving a stopped ${word}`]: verb('migrate', off, () => ({ target: to }), isThere),
      [`taking a snapshot of a ${word}`]: verb(
        'snapshot',
        { storage: 'local-zfs' },
        () => ({ name: 'now' }),
        (guest) => guest.snapshots.has('now'),
      ),
      [`deleting a snapshot of a ${word}`]: verb(
        'delete_snapshot',
        { storage: 'local-zfs', snapshots },
        () => ({ name: 'then' }),
        (guest) => !guest.snapshots.has('then'),
      ),
      [`backing a ${word} up`]: verb(
        'backup',
        {},
        () => ({ storage: 'nas' }),
        (_guest, vmid) =>
          cluster.volumes
            .ofGuest(vmid)
            .some(({ content, sizeBytes }) => content === 'backup' && sizeBytes > 0),
      ),
      [`moving a disk of a ${word}`]: verb(
        'move_disk',
        { ...off, storage: 'local-zfs' },
        () => ({ disk: diskKey, storage: 'nas' }),
        ({ config }) => config.get(diskKey)?.startsWith('nas:') === true,
      ),
      [`cloning a ${word}`]: {
        ...clone,
        takesNumber: true,
        // The new guest gets the next free number, and its name with the end of the task.
        truth(vmid) {
          const copy = [...cluster.guests.values()].find(({ name }) => name === `copy-${vmid}`);
          if (copy !== undefined) return copy.lock === null ? 'wanted' : 'between';
          return known(vmid).lock === null ? 'before' : 'between';
        },
      },
    };
  };
  /** Changes of a document. */
  const document = (
    diff: (vmid: number) => object,
    rest: Pick<Sent, 'truth'> & Partial<Pick<Sent, 'prepare' | 'by'>>,
  ): Sent => ({
    by: 'task',
    prepare: () => {},
    order: (vmid) => applied(service, diff(vmid)),
    ...rest,
  });
  const isMade = (vmid: number): Truth => {
    const guest = world(vmid);
    if (guest === undefined) return 'before';
    return guest.lock === null ? 'wanted' : 'between';
  };
  const wishes = { description: 'changed', tags: ['web'], nics: [{ bridge: 'vmbr0', tag: 42 }] };
  /** What a guest has of {@link wishes}. */
  const hasWishes = (vmid: number): Truth => {
    const { config, pending } = known(vmid);
    const has = (values: ReadonlyMap<string, string | null>) => [
      values.get('description')?.trim() === 'changed',
      values.get('tags') === 'web',
      values.get('net0')?.includes('tag=42') === true,
    ];
    const now = has(config);
    const next = has(pending).map((waits, index) => waits || now[index] === true);
    if (now.every(Boolean)) return 'wanted';
    if (next.every(Boolean)) return 'waiting';
    return next.some(Boolean) ? 'between' : 'before';
  };
  const changed = (type: 'qemu' | 'lxc', status: string): Sent =>
    document(
      (vmid) => ({
        op: 'update',
        kind: type,
        payload: {
          vmid,
          ...wishes,
          ...(type === 'lxc' ? { nics: [{ name: 'eth0', bridge: 'vmbr0', tag: 42 }] } : {}),
        },
      }),
      { by: 'settings', prepare: (vmid) => put({ vmid, type, status }), truth: hasWishes },
    );
  const larger = (type: 'qemu' | 'lxc', key: string): Sent =>
    document((vmid) => ({ op: 'update', kind: type, payload: { vmid, disk_gb: 2 } }), {
      prepare: (vmid) => put({ vmid, type }),
      truth: (vmid) => (known(vmid).config.get(key)?.includes('size=2G') ? 'wanted' : 'before'),
    });
  /** What needs a second person, asked for and approved. */
  const guarded = (
    type: 'qemu' | 'lxc',
    wish: object,
    spec: Partial<GuestSpec>,
    truth: Sent['truth'],
    addTo: (vmid: number) => void = () => undefined,
  ): Sent => {
    const requests = new Map<number, string>();
    const target = (vmid: number) => ({ vmid, node: from, kind: type, ...wish });
    return {
      by: 'task',
      async prepare(vmid) {
        put({ vmid, type, status: 'stopped', ...spec });
        addTo(vmid);
        if ('action' in wish) known(vmid).config.set('cores', '7');
        const asked = await service.ask('mira', 'POST', '/intent/deletion-requests', {
          ...target(vmid),
          cluster: 'lab',
        });
        assert.equal(asked.status, 200, asked.text);
        const path = `/intent/deletion-requests/${(asked.body as unknown as DeletionRequest).id}`;
        assert.equal((await service.ask('tom', 'POST', `${path}/approve`, target(vmid))).status, 200);
        requests.set(vmid, path);
      },
      order(vmid) {
        const path = requests.get(vmid) ?? '';
        return {
          person: 'tom',
          route: `${path}/execute`,
          body: target(vmid),
          async ends() {
            const request = (await service.ask('tom', 'GET', path)).body as unknown as DeletionRequest;
            const { state, outcome, error, warning } = request;
            // What Proxmox refused can be ordered again.
            if (state === 'approved' && error !== null && request.executed_at === null)
              return [{ status: 'failed', outcome: 'refused', message: error }];
            return state === 'succeeded' || state === 'failed'
              ? [{ status: state, outcome, message: error ?? warning }]
              : null;
          },
        };
      },
      truth,
    };
  };
  const isGone = (vmid: number): Truth => {
    const { lock } = world(vmid) ?? gone;
    const guest = world(vmid);
    if (guest === undefined) return 'wanted';
    const isWhole = disksOf(guest.type, guest.config).every(
      ({ volid }) => cluster.volumes.find(from, volid) !== undefined,
    );
    return lock === 'destroyed' || !isWhole ? 'between' : 'before';
  };
  const addDisk = (vmid: number): void => {
    const { type, config } = known(vmid);
    const { volid } = cluster.volumes.allocate(from, 'nas', {
      ...{ vmid, type, sizeBytes: 1024 ** 3, nowMs: Date.now() },
    });
    const [key, rest] = type === 'lxc' ? ['mp0', ',mp=/srv'] : ['scsi1', ''];
    config.set(key, `${volid}${rest},size=1G`);
  };
  const isBack = (vmid: number): Truth => {
    const { lock, config } = known(vmid);
    if (lock !== null) return 'between';
    return config.get('cores') === '7' ? 'before' : 'wanted';
  };
  const rollback = { action: 'rollback', snapshot: 'then' };
  const withSnapshot = {
    storage: 'local-zfs',
    snapshots: [{ name: 'then', description: '', hoursAgo: 1 }],
  };
  const machine = verbs('qemu');
  const plain = (name: OperateStep['verb'], status: string, isSo: (guest: GuestWorld) => boolean): Sent => ({
    by: 'task',
    prepare: (vmid) => put({ vmid, status }),
    order: (vmid) => runOf(service, [{ verb: name, vmid }]),
    truth: (vmid) => (isSo(known(vmid)) ? 'wanted' : 'before'),
  });
  return {
    'making a machine': document(
      (vmid) => ({
        op: 'create',
        kind: 'qemu',
        payload: { vmid, node: from, name: `vm-${vmid}`, memory_mib: 512, storage: 'nas', disk_gb: 1 },
      }),
      { truth: isMade },
    ),
    'making a container': document(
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
      { truth: isMade },
    ),
    ...Object.fromEntries(
      (['qemu', 'lxc'] as const).map((kind) => [
        `making a ${kind === 'qemu' ? 'machine' : 'container'} of a template`,
        document(
          (vmid) => ({
            op: 'create',
            kind,
            payload: { vmid, node: from, name: `c-${vmid}`, template_vmid: vmid + 10_000 },
          }),
          { truth: isMade, prepare: (vmid) => put({ vmid: vmid + 10_000, type: kind, template: true }) },
        ),
      ]),
    ),
    'making a machine of a template with settings': {
      ...document(
        (vmid) => ({
          op: 'create',
          kind: 'qemu',
          payload: { vmid, node: from, name: `c-${vmid}`, template_vmid: vmid + 10_000, ...wishes },
        }),
        {
          prepare: (vmid) => put({ vmid: vmid + 10_000, template: true }),
          truth(vmid) {
            if (isMade(vmid) !== 'wanted') return isMade(vmid);
            const settings = hasWishes(vmid);
            return settings === 'before' ? 'between' : settings;
          },
        },
      ),
      hasSettings: true,
    },
    'changing a stopped machine': changed('qemu', 'stopped'),
    'changing a running machine': changed('qemu', 'running'),
    'changing a running container': changed('lxc', 'running'),
    'making a disk of a machine larger': larger('qemu', 'scsi0'),
    'making a volume of a container larger': larger('lxc', 'rootfs'),
    'destroying a machine': { ...guarded('qemu', {}, {}, isGone, addDisk), removesDisks: true },
    'destroying a container': {
      ...guarded('lxc', {}, {}, isGone, addDisk),
      removesDisks: true,
    },
    'rolling a machine back': guarded('qemu', rollback, withSnapshot, isBack),
    'rolling a container back': guarded('lxc', rollback, withSnapshot, isBack),
    ...machine,
    ...verbs('lxc'),
    ...sentForHa(service, put),
    'resetting a machine': {
      ...plain('reset', 'running', () => false),
      // Only what runs in the machine begins anew.
      truth: (vmid) =>
        [...cluster.tasks.all].some(
          ({ type, id, status }) =>
            type === 'qmreset' && id === String(vmid) && /^(?:OK|WARNINGS)/.test(status ?? ''),
        )
          ? 'wanted'
          : 'before',
    },
    'reverting what waits for the next start': {
      by: 'note',
      prepare(vmid) {
        put({ vmid });
        known(vmid).pending.set('cores', '7');
      },
      order: (vmid) => runOf(service, [{ verb: 'revert', vmid, options: { settings: ['cores'] } }]),
      truth: (vmid) => (known(vmid).pending.has('cores') ? 'before' : 'wanted'),
    },
    'pausing a machine': plain('suspend', 'running', ({ status }) => status === 'paused'),
    'resuming a machine': plain('resume', 'paused', ({ status }) => status === 'running'),
  };
}

/** What is sent for guests that HA takes care of, or is to. */
function sentForHa(service: Asked, put: PutGuest): Readonly<Record<string, Sent>> {
  const { guests, store } = worldOf(service, 'lab');
  const entry = (vmid: number) => store.resources.get(`vm:${vmid}`);
  const sent = (
    by: Sent['by'],
    spec: Partial<GuestSpec>,
    step: Pick<OperateStep, 'verb' | 'options'>,
    isSo: (vmid: number) => boolean,
  ): Sent => ({
    by,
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
    order: (vmid) => runOf(service, [{ ...step, vmid }]),
    truth: (vmid) => (isSo(vmid) ? 'wanted' : 'before'),
  });
  const started = { ha: { state: 'started' } } as const;
  const stopped = { status: 'stopped', ha: { state: 'stopped' } } as const;
  const isNow = (status: string) => (vmid: number) => guests.get(vmid)?.status === status;
  const isThere = (vmid: number): boolean => store.guestNodes.get(vmid) === to;
  const there = { target: to };
  return {
    'adding a guest to HA': sent('note', {}, { verb: 'add_to_ha' }, (vmid) => entry(vmid) !== undefined),
    'removing a guest from HA': sent('note', started, { verb: 'remove_from_ha' }, (vmid) => !entry(vmid)),
    'changing the settings of an HA resource': sent(
      'note',
      started,
      { verb: 'change_ha_resource', options: { max_restart: 3 } },
      (vmid) => entry(vmid)?.max_restart === 3,
    ),
    'having HA start a guest': sent(
      'ha',
      stopped,
      { verb: 'set_ha_state', options: { state: 'started' } },
      isNow('running'),
    ),
    'having HA move a guest': sent('ha', started, { verb: 'migrate_with_ha', options: there }, isThere),
    'having HA relocate a guest': sent('ha', started, { verb: 'relocate_with_ha', options: there }, isThere),
    'starting a guest of HA': sent('task', stopped, { verb: 'start' }, isNow('running')),
    'shutting a guest of HA down': sent('task', started, { verb: 'shutdown' }, isNow('stopped')),
    'moving a guest of HA': sent('task', started, { verb: 'migrate', options: there }, isThere),
  };
}

export function worldOf(service: Asked, name: string): ClusterWorld {
  return service.simulator.world.cluster(name).world;
}

/** A run that does these things, so many at a time. */
export function runOf(
  service: Asked,
  steps: readonly OperateStep[],
  { cluster = 'lab', atOnce = 1 }: { readonly cluster?: string; readonly atOnce?: number } = {},
): Order {
  const uuid = randomUUID();
  return {
    person: 'mira',
    route: '/operate',
    body: { run_uuid: uuid, cluster, steps, at_once: atOnce },
    ends: () => endsOfRun(service, uuid),
  };
}

/** A run that applies a document of one change. */
export function applied(service: Asked, diff: object): Order {
  const uuid = randomUUID();
  return {
    person: 'mira',
    route: '/intent/apply?cluster=lab&wait=false',
    body: { run_uuid: uuid, diffs: [diff] },
    ends: () => endsOfRun(service, uuid),
  };
}

async function endsOfRun(service: Asked, uuid: string): Promise<readonly Reported[] | null> {
  const { state, results } = (await service.ask('mira', 'GET', `/intent/runs/${uuid}`))
    .body as unknown as IntentRun;
  return state === 'done' ? results : null;
}
