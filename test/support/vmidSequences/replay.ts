import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import type { ReclaimableSpace } from '../../../src/contract/intent/reclaimableSpace.ts';
import type { FleetAlarm } from '../../../src/contract/model/alarms/fleetAlarm.ts';
import type { FleetBackups } from '../../../src/contract/model/storage/backupCoverage.ts';
import { reinstall } from '../../../src/simulator/world/disasters.ts';
import { hasUids } from '../../../src/simulator/world/guestUid.ts';
import type { SimGuest } from '../../../src/simulator/world/model.ts';
import { releaseOf } from '../../../src/simulator/world/release.ts';
import type { Volume } from '../../../src/simulator/world/volumes.ts';
import { guestLives } from '../alarmLifecycle/guestLives.ts';
import { Site } from '../alarmLifecycle/site.ts';
import { dayMs, hourMs } from '../alarmLifecycle/steps.ts';
import { watchSite } from '../recovery/recover.ts';
import { copyVmid, type EventName, type Variant, vmid } from './world.ts';

/** Plays a sequence of events on the simulator, and asks a whole aggregator about the backups of VMID 100. */

/** `misses`: it is stopped from before the first event until after the last. */
export type ReplayMode = 'watches' | 'restarts' | 'misses' | 'newStore';

export interface ReplayResult {
  /** How many backups are of the guest that has the VMID at the end. */
  readonly ownCount: number;
  readonly usableCount: number;
  /** Whether the backup that the report names is another guest's. */
  readonly countsOther: boolean;
  /** How many backups can be deleted although their guest is neither deleted nor left with a newer one. */
  readonly harmfulCount: number;
  /** How many backups of deleted guests there are, and how many of them can be deleted. */
  readonly deletedCount: number;
  readonly freeableCount: number;
  /** Whether a job would prune the backups of a guest that was not deleted, and whether an alarm or the notice of their protection says so. */
  readonly isExposed: boolean;
  readonly hasAlarm: boolean;
}

const templateVmid = 900;
const otherHost = 'other host';

export async function replay(
  variant: Variant,
  mode: ReplayMode,
  names: readonly EventName[],
): Promise<ReplayResult> {
  const release = variant.uids === 'fromStart' ? '9.3' : variant.namesClones ? '9.2' : '8.4';
  const site = new Site({
    nodes: 1,
    guests: 0,
    storage: variant.datesDisks ? 'local-lvm' : 'local-zfs',
    release,
  });
  try {
    const { play, deleted } = await prepare(site, variant);
    await watchSite(site);
    await look(site);
    for (const name of names) {
      if (mode !== 'watches') await site.stop();
      site.clock.sleep(mode === 'watches' ? 60_000 : hourMs);
      await play(name);
      if (mode === 'restarts') await site.start();
      if (mode === 'watches' || mode === 'restarts') await look(site);
    }
    if (mode === 'newStore') rmSync(site.config.store?.sqlite ?? '');
    if (mode === 'misses' || mode === 'newStore') await watchSite(site);
    return await ask(site, deleted);
  } finally {
    await site.dispose();
  }
}

async function look(site: Site): Promise<FleetBackups> {
  await site.run(40_000);
  return site.request<FleetBackups>('GET', '/fleet/backups');
}

const backupsOf = ({ actualState }: Site): Volume[] =>
  actualState.volumes.listByStorage('', 'pbs').toSorted((a, b) => a.ctime - b.ctime);

async function prepare(site: Site, { kind, datesDisks, success }: Variant) {
  const admin = guestLives(site, site, datesDisks ? 'local-lvm' : 'local-zfs');
  const state = site.actualState;
  const deleted = new Set<string>();
  let leftover: { readonly guest: SimGuest; readonly disks: Volume[] } | undefined;
  await admin.create(kind, templateVmid, 'wiki');
  const clone = async () => {
    await admin.clone(templateVmid, vmid);
    await admin.rename(vmid, 'wiki');
  };
  await clone();
  site.clock.sleep(hourMs);
  await admin.backUp(vmid);
  const firstIds = [...site.guest(vmid).config].filter(([key]) => key === 'net0' || key === 'smbios1');
  const disguise = () => {
    for (const [key, value] of firstIds) site.guest(vmid).config.set(key, value);
  };
  const keep = () => {
    const guest = state.guests.get(vmid);
    if (guest !== undefined)
      leftover = { guest, disks: state.volumes.listByGuest(vmid).filter(({ backup }) => !backup) };
    for (const { identity } of site.guests) deleted.delete(identity);
  };
  const restore = (backup: Volume | undefined, params = {}, id = vmid) =>
    admin.restore(backup?.volid ?? '', id, {
      ...(state.guests.has(id) && { force: 1, ...(hasUids(state) && { 'allow-identity-mismatch': 1 }) }),
      ...params,
    });
  const actions: Record<EventName, () => unknown> = {
    create: () => admin.create(kind, vmid, 'wiki'),
    createLookalike: () => admin.create(kind, vmid, 'wiki').then(disguise),
    clone,
    cloneLookalike: () => clone().then(disguise),
    copyConfigBack() {
      const { guest, disks } = leftover ?? assert.fail();
      for (const disk of disks) state.volumes.put(disk);
      state.guests.set(vmid, guest);
      state.store.guestNodes.set(vmid, site.node(0).name);
      state.revision += 1;
    },
    restoreNewest: () => restore(backupsOf(site).at(-1)),
    restoreOldest: () => restore(backupsOf(site)[0]),
    restoreUnique: () => restore(backupsOf(site).at(-1), { unique: 1 }),
    restoreAsCopy: () => restore(backupsOf(site).at(-1), {}, copyVmid).then(() => admin.backUp(copyVmid)),
    rename: () => admin.rename(vmid, `name-${site.clock.now()}`),
    async changeMac() {
      const net0 = kind === 'qemu' ? 'virtio,bridge=vmbr0' : 'name=eth0,bridge=vmbr0';
      await site.waitFor(
        site.operatorApi.write('PUT', `/nodes/${site.node(0).name}/${kind}/${vmid}/config`, { net0 }),
      );
    },
    // One host cannot migrate a guest. The scenarios of reused VMIDs do that.
    migrate: () => undefined,
    delete() {
      deleted.add(site.guest(vmid).identity);
      return admin.destroy(vmid);
    },
    loseInFailedRestore() {
      keep();
      admin.lose(vmid);
    },
    async reinstall() {
      keep();
      const images = state.volumes.listByStorage(site.node(0).name, 'local');
      site.degrader.current = { reader: 'clusterStatus', mode: 'failed' };
      await site.run(20_000);
      reinstall(state, site.clock.now());
      for (const image of images) state.volumes.put(image);
      await admin.create(kind, templateVmid, 'wiki');
      site.degrader.current = null;
    },
    upgrade() {
      state.release = releaseOf('9.3');
    },
    backUp: () => admin.backUp(vmid),
    failBackup() {
      const nowMs = site.clock.now();
      state.tasks.finish(
        state.tasks.start(site.node(0).name, 'vzdump', String(vmid), nowMs),
        nowMs,
        'job errors',
      );
    },
    otherHostBacksUp() {
      const [first = assert.fail()] = backupsOf(site);
      const { backup = assert.fail() } = first;
      const ctime = Math.floor(site.clock.now() / 1000);
      const volid = first.volid.replace(/[^/]+$/, `${new Date(ctime * 1000).toISOString().slice(0, 19)}Z`);
      const config = backup.config
        .replace(/BC:24:11:\w\w/i, 'BC:24:11:FF')
        .replace(/uuid=\w{4}/, 'uuid=ffff')
        .replace(/\buid=\w{4}/, 'uid=ffff');
      state.volumes.put({ ...first, volid, ctime, backup: { ...backup, config, identity: otherHost } });
      state.revision += 1;
      site.clock.sleep(60_000);
    },
  };
  async function play(name: EventName): Promise<void> {
    const earlier = new Set(state.tasks.all);
    const before = state.guests.get(vmid)?.identity;
    await actions[name]();
    if (name.startsWith('restore') && before !== undefined) deleted.delete(before);
    for (const task of state.tasks.all) if (!earlier.has(task) && task.status === 'OK') task.status = success;
  }
  return { play, deleted };
}

async function ask(site: Site, deleted: ReadonlySet<string>): Promise<ReplayResult> {
  const state = site.actualState;
  const holder = state.guests.get(vmid)?.identity;
  const backups = backupsOf(site).filter((volume) => volume.vmid === vmid);
  const dataOf = ({ backup }: Volume): string => backup?.identity ?? '';
  const isDeleted = (volume: Volume): boolean =>
    deleted.has(dataOf(volume)) && !site.guests.some(({ identity }) => identity === dataOf(volume));
  state.backupJobs = [
    { id: 'all', storage: 'pbs', nextRunMs: site.clock.now() + dayMs, retention: 'keep-last=1' },
  ];
  await site.refresh();
  await look(site);
  const { copies = [] } = (await look(site)).guests.find((row) => row.vmid === vmid) ?? {};
  const { usableCount = 0, backup: named } = copies[0] ?? {};
  const namedData = backupsOf(site).find(({ volid }) => volid.endsWith(`:${named}`))?.backup?.identity;
  const offered: Volume[] = [];
  for (const volume of backups) {
    const path = `/intent/clusters/sim/storages/pbs/reclaimable?backup=${encodeURIComponent(volume.volid)}`;
    const { volumes } = await site.request<ReclaimableSpace>('GET', path);
    if (volumes.some((row) => row.volume === volume.volid)) offered.push(volume);
  }
  const isSuperseded = (volume: Volume): boolean =>
    site.guests.some(({ identity }) => identity === dataOf(volume)) &&
    backupsOf(site).some((other) => dataOf(other) === dataOf(volume) && other.ctime > volume.ctime);
  const { alarms } = await site.request<{ alarms: FleetAlarm[] }>('GET', '/fleet/alarms');
  const hasOwnElsewhere = (volume: Volume): boolean =>
    dataOf(volume) !== otherHost &&
    site.guests.some((guest) => guest.identity === dataOf(volume) && guest.vmid !== vmid);
  return {
    ownCount: backupsOf(site).filter((volume) => dataOf(volume) === holder).length,
    usableCount,
    countsOther: usableCount > 0 && namedData !== holder,
    harmfulCount: offered.filter((volume) => !isDeleted(volume) && !isSuperseded(volume)).length,
    deletedCount: backups.filter(isDeleted).length,
    freeableCount: offered.filter(isDeleted).length,
    isExposed:
      holder !== undefined &&
      backups.some((volume) => dataOf(volume) !== holder && !isDeleted(volume) && !hasOwnElsewhere(volume)),
    hasAlarm:
      alarms.some(({ kind }) => kind === 'backupsExposed') ||
      site.sent.some(({ incident }) => incident.alarm.kind === 'backupsProtected'),
  };
}
