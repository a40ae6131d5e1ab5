import {
  type GuestIdentity,
  generatedIdsOf,
  uidFieldsOf,
  withoutUid,
} from '../../../src/pve/guestIdentity.ts';

/**
 * What happens to VMID 100 on one host, with the truth about every guest and backup. It follows the source of
 * Proxmox VE: a clone has new IDs and a task under its source, and a restore keeps the IDs unless it is `unique`.
 */

export const vmid = 100;
export const copyVmid = 200;
export const otherHostData = 0;
const templateVmid = 900;
export const stepSeconds = 3_600;
const installedSeconds = 1_700_000_000;

export interface Variant {
  readonly kind: 'qemu' | 'lxc';
  /** Whether the log of a clone names its VMID, as since version 9.2. */
  readonly namesClones: boolean;
  /** Whether the storage reports when a disk was created, as LVM does. */
  readonly datesDisks: boolean;
  /** The status of a task that succeeds. */
  readonly success: string;
  /** When the host has version 9.3, which gives guests a `uid`. */
  readonly uids?: 'fromStart' | 'afterUpgrade';
}

/** Each pair of the first four values occurs in one of them. */
export const variants: readonly Variant[] = [
  { kind: 'lxc', namesClones: true, datesDisks: true, success: 'WARNINGS: 1' },
  { kind: 'lxc', namesClones: false, datesDisks: false, success: 'OK' },
  { kind: 'qemu', namesClones: false, datesDisks: true, success: 'WARNINGS: 2' },
  { kind: 'qemu', namesClones: true, datesDisks: false, success: 'OK' },
  { kind: 'lxc', namesClones: true, datesDisks: false, success: 'OK', uids: 'fromStart' },
  { kind: 'qemu', namesClones: true, datesDisks: false, success: 'OK', uids: 'fromStart' },
  { kind: 'lxc', namesClones: true, datesDisks: false, success: 'OK', uids: 'afterUpgrade' },
];

export interface TrueGuest {
  /** Equal for guests whose data comes from one creation. */
  readonly data: number;
  readonly identity: GuestIdentity;
  readonly diskSeconds: number;
  readonly isCopiedBack?: boolean;
  readonly isRestored?: boolean;
}

export interface TrueBackup extends Pick<TrueGuest, 'data' | 'identity'> {
  readonly vmid: number;
  readonly atSeconds: number;
  readonly name: string;
  readonly isOwn: boolean;
}

export interface TrueTask {
  readonly upid: string;
  readonly type: string;
  readonly vmid: number | null;
  readonly startMs: number;
  readonly endMs: number;
  readonly status: string;
  readonly log: string;
  /** The new IDs of a restore, as the survey records them. */
  recordedIds?: { readonly before: string[]; readonly after: string[] };
}

export interface World {
  readonly variant: Variant;
  readonly hasUids: boolean;
  readonly nowSeconds: number;
  readonly installedSeconds: number;
  readonly guests: ReadonlyMap<number, TrueGuest>;
  readonly backups: readonly TrueBackup[];
  readonly tasks: readonly TrueTask[];
  /** The last guest that left VMID 100 without a deletion. Its disk is still there. */
  readonly leftover: TrueGuest | null;
  /** The data whose last guest was deleted on purpose. */
  readonly deleted: ReadonlySet<number>;
  readonly restoreCount: number;
  /** The data of the guests that were copied back, and have left again. */
  readonly copiedBack: readonly number[];
  /** When each guest was last under VMID 100 in one of its states. */
  readonly departures: readonly { readonly data: number; readonly atSeconds: number }[];
  /** The data of the guests that began with the IDs of the first one. */
  readonly lookalikes: readonly number[];
}

function newIds({ variant, nowSeconds }: World, identity: GuestIdentity): GuestIdentity {
  return {
    ...identity,
    macs: [`mac-${nowSeconds}`],
    uuid: variant.kind === 'qemu' ? `uuid-${nowSeconds}` : null,
  };
}

/** Returns an identity after a write of its configuration, which gives it a `uid` if it has none. */
function registered(
  { hasUids, nowSeconds }: World,
  identity: GuestIdentity,
  uid = `uid-${nowSeconds}`,
): GuestIdentity {
  return hasUids && identity.uid === undefined
    ? { ...identity, uid, registeredAtMs: nowSeconds * 1000 }
    : identity;
}

function withTask(
  world: World,
  action: string,
  id: number | null,
  log = 'TASK OK',
  status = world.variant.success,
): World {
  const { nowSeconds, variant, tasks } = world;
  const type = ['vzdump', 'startall'].includes(action)
    ? action
    : `${variant.kind === 'qemu' ? 'qm' : 'vz'}${action}`;
  const upid = `UPID:pve:1:1:${nowSeconds.toString(16)}:${type}:${id ?? ''}:root@pam:`;
  const task = {
    upid,
    type,
    vmid: id,
    startMs: nowSeconds * 1000,
    endMs: nowSeconds * 1000 + 5_000,
    status,
    log,
  };
  return { ...world, tasks: [...tasks, task], nowSeconds: nowSeconds + 10 };
}

function withGuest(world: World, id: number, guest: TrueGuest | null, isDeletion = false): World {
  const guests = new Map(world.guests);
  const deleted = new Set(world.deleted);
  const before = guests.get(id);
  if (guest === null) guests.delete(id);
  else guests.set(id, guest);
  if (before !== undefined) deleted[isDeletion ? 'add' : 'delete'](before.data);
  const departures =
    before && id === vmid
      ? [...world.departures, { data: before.data, atSeconds: world.nowSeconds }]
      : world.departures;
  const unseen = before?.isCopiedBack ? [...world.copiedBack, before.data] : world.copiedBack;
  return { ...world, guests, deleted, departures, copiedBack: unseen };
}

/** The first guest was cloned from the template too, so all clones of VMs have its time of creation. */
const firstIdentity = ({ backups }: World): GuestIdentity => (backups[0] as TrueBackup).identity;

function add(world: World, how: 'create' | 'clone', isLookalike: boolean): World {
  const { nowSeconds, variant } = world;
  const ids = isLookalike ? firstIdentity(world) : newIds(world, firstIdentity(world));
  const isDated = how === 'create' && (variant.kind === 'qemu' || world.hasUids);
  const identity = registered(world, withoutUid(isDated ? { ...ids, createdAtSeconds: nowSeconds } : ids));
  const lookalikes = isLookalike ? [...world.lookalikes, nowSeconds] : world.lookalikes;
  const next = withGuest({ ...world, lookalikes }, vmid, {
    data: nowSeconds,
    identity,
    diskSeconds: nowSeconds,
  });
  if (how === 'create') return withTask(next, 'create', vmid);
  const noun = variant.kind === 'qemu' ? 'VM' : 'container';
  const log = variant.namesClones
    ? `creating a clone of ${noun} ${templateVmid} with ID ${vmid}`
    : 'create full clone';
  return withTask(next, 'clone', templateVmid, log);
}

function withBackup(
  world: World,
  id: number,
  { data, identity }: Pick<TrueGuest, 'data' | 'identity'>,
  isOwn: boolean,
): World {
  const { nowSeconds: atSeconds, variant } = world;
  const name = `${variant.kind === 'qemu' ? 'vm' : 'ct'}/${id}/${new Date(atSeconds * 1000).toISOString().slice(0, 19)}`;
  const next = {
    ...world,
    backups: [...world.backups, { vmid: id, data, identity, atSeconds, name, isOwn }],
  };
  return isOwn ? withTask(next, 'vzdump', null, `creating archive '${name}Z'`) : next;
}

function restore(world: World, backup: TrueBackup | undefined, id: number, isUnique = false): World {
  const { data, identity, name } = backup as TrueBackup;
  const restored = withoutUid(isUnique ? newIds(world, identity) : identity);
  const overwritten = uidFieldsOf(world.guests.get(id)?.identity ?? {});
  const isInUse = [...world.guests.values()].some((other) => other.identity.uid === identity.uid);
  const guest = {
    data,
    identity: registered(
      world,
      { ...restored, ...overwritten },
      isUnique || isInUse ? undefined : identity.uid,
    ),
    diskSeconds: world.nowSeconds,
    isRestored: true,
  };
  const next = withTask(withGuest(world, id, guest), 'restore', id, `restoring '${name}Z'`);
  if (isUnique)
    (next.tasks.at(-1) as TrueTask).recordedIds = {
      before: generatedIdsOf(identity),
      after: generatedIdsOf(guest.identity),
    };
  return { ...next, restoreCount: world.restoreCount + 1 };
}

const holderOf = ({ guests }: World): TrueGuest => guests.get(vmid) as TrueGuest;

function edit(world: World, changes: Partial<GuestIdentity>): World {
  const guest = holderOf(world);
  return withGuest(world, vmid, { ...guest, identity: registered(world, { ...guest.identity, ...changes }) });
}

const lose = (world: World): World => ({
  ...withGuest(world, vmid, null),
  leftover: world.guests.get(vmid) ?? world.leftover,
});

const isTaken = ({ guests }: World): boolean => guests.has(vmid);
const isFree = (world: World): boolean => !isTaken(world);
const always = (): boolean => true;

/** Each event with its condition. A lookalike gets the name, the MAC address and the UUID of the first guest. */
export const events = {
  create: [isFree, (world) => add(world, 'create', false)],
  createLookalike: [isFree, (world) => add(world, 'create', true)],
  clone: [isFree, (world) => add(world, 'clone', false)],
  cloneLookalike: [isFree, (world) => add(world, 'clone', true)],
  copyConfigBack: [
    (world) => isFree(world) && world.leftover !== null,
    (world) => ({
      ...withGuest(world, vmid, { ...(world.leftover as TrueGuest), isCopiedBack: true }),
      leftover: null,
    }),
  ],
  restoreNewest: [always, (world) => restore(world, world.backups.at(-1), vmid)],
  restoreOldest: [({ backups }) => backups.length > 1, (world) => restore(world, world.backups[0], vmid)],
  restoreUnique: [always, (world) => restore(world, world.backups.at(-1), vmid, true)],
  restoreAsCopy: [
    ({ guests }) => !guests.has(copyVmid),
    (world) => {
      const next = restore(world, world.backups.at(-1), copyVmid);
      return withBackup(next, copyVmid, next.guests.get(copyVmid) as TrueGuest, true);
    },
  ],
  rename: [isTaken, (world) => edit(world, { name: `name-${world.nowSeconds}` })],
  changeMac: [isTaken, (world) => edit(world, { macs: [`mac-${world.nowSeconds}`] })],
  migrate: [isTaken, (world) => withTask(world, world.variant.kind === 'qemu' ? 'igrate' : 'migrate', vmid)],
  delete: [isTaken, (world) => withTask(withGuest(world, vmid, null, true), 'destroy', vmid)],
  /** A restore in place that fails late removes a container's configuration, without a deletion task. */
  loseInFailedRestore: [
    isTaken,
    (world) => withTask(lose(world), 'restore', vmid, 'restoring', 'tar failed'),
  ],
  reinstall: [
    always,
    (world) =>
      withTask(
        { ...withGuest(lose(world), copyVmid, null), tasks: [], installedSeconds: world.nowSeconds },
        'startall',
        null,
      ),
  ],
  upgrade: [
    ({ hasUids, variant }) => !hasUids && variant.uids === 'afterUpgrade',
    (world) => ({ ...world, hasUids: true }),
  ],
  backUp: [
    isTaken,
    (before) => {
      // The backup's lock is a write of the configuration.
      const world = before.hasUids && holderOf(before).identity.uid === undefined ? edit(before, {}) : before;
      return withBackup(world, vmid, holderOf(world), true);
    },
  ],
  failBackup: [isTaken, (world) => withTask(world, 'vzdump', vmid, 'ERROR', 'job errors')],
  otherHostBacksUp: [
    always,
    (world) => {
      const other = { ...world, nowSeconds: 0 };
      const identity = registered(other, withoutUid(newIds(other, firstIdentity(world))));
      return withBackup(world, vmid, { data: otherHostData, identity }, false);
    },
  ],
} satisfies Record<string, readonly [(world: World) => boolean, (world: World) => World]>;

export type EventName = keyof typeof events;

/** Returns a host whose guest 100 has one backup. */
export function firstWorld(variant: Variant): World {
  const empty = {
    variant,
    hasUids: variant.uids === 'fromStart',
    installedSeconds,
    guests: new Map(),
    backups: [],
    tasks: [],
    leftover: null,
    restoreCount: 0,
    copiedBack: [],
    departures: [],
    lookalikes: [1],
    deleted: new Set<number>(),
  };
  const booted = withTask({ ...empty, nowSeconds: installedSeconds }, 'startall', null);
  const world = { ...booted, nowSeconds: installedSeconds + 100 * stepSeconds };
  const createdAtSeconds = variant.kind === 'qemu' || world.hasUids ? installedSeconds : null;
  const identity = registered(world, newIds(world, { name: 'wiki', createdAtSeconds, uuid: null, macs: [] }));
  const guest = { data: 1, identity, diskSeconds: installedSeconds + stepSeconds };
  return withBackup(withGuest(world, vmid, guest), vmid, guest, true);
}

/** Returns the events that can happen next. */
export function nextEvents(world: World): EventName[] {
  return (Object.keys(events) as EventName[]).filter((name) => events[name][0](world));
}

export function apply(world: World, name: EventName): World {
  return events[name][1]({ ...world, nowSeconds: world.nowSeconds + stepSeconds });
}

/** Returns the sequence with a number, which selects one of the possible events at each step. */
export function sequenceAt(variant: Variant, number: number, length: number): EventName[] {
  const names: EventName[] = [];
  for (let world = firstWorld(variant), rest = number; names.length < length; ) {
    const options = nextEvents(world);
    const name = options[rest % options.length] as EventName;
    rest = Math.floor(rest / options.length);
    world = apply(world, name);
    names.push(name);
  }
  return names;
}
