import { flag, type Rule, type Rules, required, text } from '../parameters.ts';
import { PveError } from '../pveError.ts';
import { guestFromPath } from '../routes/route.ts';
import { refreshDerivedFields } from '../world/guestConfig.ts';
import { disksOf, isDiskKey, markUnused } from '../world/guestDisks.ts';
import { startGuest, stopGuest } from '../world/guestJobs.ts';
import { registrationIn, setRegistration } from '../world/guestUid.ts';
import type { SimGuest } from '../world/model.ts';
import { isAtLeast } from '../world/release.ts';
import { canSnapshot, createSnapshot } from '../world/snapshots.ts';
import { storageOf } from '../world/volumes.ts';
import { runPowerAction } from './power.ts';
import {
  forBothGuestTypes,
  requirePrivileges,
  requireUnlocked,
  type WriteContext,
  type WriteRoute,
} from './writeContext.ts';

const snapshotName: Rule = {
  ...text({ minLength: 2, maxLength: 40 }),
  format: (value) => (/^[a-z][a-z0-9_-]+$/i.test(value) ? null : `invalid configuration ID '${value}'`),
};
const createRules: Rules = { snapname: required(snapshotName), description: text() };

/** Routes that create, delete and roll back snapshots, each as a task. */
export const snapshotRoutes = forBothGuestTypes((type): readonly WriteRoute[] => {
  const path = `/nodes/{node}/${type}/{vmid}/snapshot`;
  const anyGuestPrivilege = { path: '/vms/{vmid}', any: true };
  return [
    {
      method: 'POST',
      template: path,
      rules: type === 'qemu' ? { ...createRules, vmstate: flag } : createRules,
      privileges: [{ path: '/vms/{vmid}', privileges: ['VM.Snapshot'] }],
      handle: takeSnapshot,
    },
    {
      method: 'DELETE',
      template: `${path}/{snapname}`,
      rules: { force: flag },
      privileges: [{ path: '/vms/{vmid}', privileges: ['VM.Snapshot'] }],
      handle: deleteSnapshot,
    },
    {
      method: 'POST',
      template: `${path}/{snapname}/rollback`,
      rules: { start: flag },
      privileges: [{ ...anyGuestPrivilege, privileges: ['VM.Snapshot', 'VM.Snapshot.Rollback'] }],
      handle: rollBack,
    },
    {
      method: 'PUT',
      template: `${path}/{snapname}/config`,
      rules: { description: text() },
      privileges: [{ path: '/vms/{vmid}', privileges: ['VM.Snapshot'] }],
      handle: updateSnapshotDescription,
    },
  ];
});

function takeSnapshot(context: WriteContext): string {
  const { params } = context;
  const guest = guestFromPath(context);
  const name = params.snapname ?? '';
  if (name === 'current' || (guest.type === 'qemu' ? name.toLowerCase() === 'pending' : name === 'vzdump'))
    throw new PveError(500, `unable to use snapshot name '${name.toLowerCase()}' (reserved name)\n`);
  const undo = (): void => {
    if (guest.lock === 'snapshot') guest.lock = null;
  };
  const stages: Stages = [
    {
      fraction: 0,
      run() {
        requireUnlocked(context, guest);
        if (guest.template) throw new PveError(500, "you can't take a snapshot if it's a template");
        if (guest.snapshots.has(name)) throw new PveError(500, `snapshot name '${name}' already used`);
        if (!canSnapshot(context.view.cluster, guest))
          throw new PveError(500, 'snapshot feature is not available');
        if (params.vmstate === '1' && [...guest.config.keys()].some((key) => key.startsWith('virtiofs')))
          throw new PveError(
            500,
            'Cannot live-migrate, snapshot (with RAM), or hibernate a VM with: virtiofs',
          );
        guest.lock = 'snapshot';
      },
    },
    {
      fraction: 1,
      run(_task, nowMs) {
        createSnapshot(guest, name, {
          takenAtSeconds: Math.floor(nowMs / 1000),
          description: params.description ?? '',
          includesMemory: params.vmstate === '1' && guest.startedAtMs !== null,
        });
        guest.lock = null;
      },
    },
  ];
  return startSnapshotTask(context, guest, 'snapshot', stages, undo);
}

function updateSnapshotDescription(context: WriteContext): null {
  const { parameters, params } = context;
  const guest = guestFromPath(context);
  const name = parameters.snapname ?? '';
  const found = guest.snapshots.get(name);
  if (found === undefined) throw new PveError(500, `snapshot '${name}' does not exist\n`);
  if (params.description !== undefined)
    guest.snapshots.set(name, { ...found, description: params.description });
  return null;
}

function deleteSnapshot(context: WriteContext): string {
  const guest = guestFromPath(context);
  const name = context.parameters.snapname ?? '';
  return startSnapshotTask(context, guest, 'delsnapshot', [
    {
      fraction: 0,
      run() {
        requireSnapshot(guest, name);
        requireUnlocked(context, guest);
        guest.lock = 'snapshot-delete';
      },
    },
    {
      fraction: 1,
      run() {
        const { parent } = requireSnapshot(guest, name);
        guest.snapshots.delete(name);
        for (const other of guest.snapshots.values()) if (other.parent === name) other.parent = parent;
        if (guest.config.get('parent') === name) {
          if (parent === null) guest.config.delete('parent');
          else guest.config.set('parent', parent);
        }
        guest.lock = null;
      },
    },
  ]);
}

/**
 * Powers the guest off and restores the snapshot's configuration. A failure leaves the guest locked. After a successful
 * rollback, `start` starts the guest in a separate task.
 */
function rollBack(context: WriteContext): string {
  const { params, parameters, random, view } = context;
  const guest = guestFromPath(context);
  const name = parameters.snapname ?? '';
  const { release } = view.cluster;
  const willRun = params.start === '1' || guest.snapshots.get(name)?.includesMemory === true;
  const needsPower = isAtLeast(release, '9.3')
    ? willRun !== (guest.startedAtMs !== null)
    : params.start === '1' && guest.type === 'qemu' && release.haRules;
  if (needsPower) requirePrivileges(context, { path: '/vms/{vmid}', privileges: ['VM.PowerMgmt'] });
  return startSnapshotTask(context, guest, 'rollback', [
    {
      fraction: 0,
      run() {
        if (guest.template) throw new PveError(500, "you can't rollback if vm is a template");
        const { takenAtSeconds, isMissing } = requireSnapshot(guest, name);
        const newer = [...guest.snapshots].find(
          ([, snapshot]) => snapshot.takenAtSeconds > takenAtSeconds,
        )?.[0];
        const blocked = disksOf(guest.type, guest.config).find(
          ({ volid }) => context.view.cluster.volumes.storage(storageOf(volid))?.type === 'zfspool',
        );
        if (isMissing && blocked !== undefined) {
          // Proxmox has already deleted the replication snapshots, so no replica matches the volume anymore.
          const volume = view.cluster.volumes.find(view.nodeOf(guest), blocked.volid);
          if (volume !== undefined) view.cluster.volumes.put({ ...volume, ctime: volume.ctime + 1 });
          throw new PveError(500, `can't rollback, snapshot '${name}' does not exist on '${blocked.volid}'`);
        }
        if (newer !== undefined && blocked !== undefined)
          throw new PveError(
            500,
            `can't rollback, '${name}' is not most recent snapshot on '${blocked.volid}'`,
          );
        requireUnlocked(context, guest);
        stopGuest(guest);
        guest.lock = 'rollback';
      },
    },
    {
      fraction: 1,
      run(_task, nowMs) {
        const { config, includesMemory } = requireSnapshot(guest, name);
        const retained = [...guest.config].filter(([key]) => !config.has(key) && isDiskKey(guest.type, key));
        const description = guest.config.get('description');
        const registration = registrationIn(guest.config);
        guest.config.clear();
        guest.pending.clear();
        for (const [key, value] of config) guest.config.set(key, value);
        setRegistration(guest.config, registration);
        if (description !== undefined) guest.config.set('description', description);
        for (const [, value] of retained) markUnused(guest.type, guest.config, value);
        guest.config.set('parent', name);
        guest.lock = null;
        refreshDerivedFields(guest);
        if (includesMemory) startGuest(guest, nowMs, random);
        else if (params.start === '1')
          runPowerAction({ ...context, view: view.atTime(nowMs), params: {} }, 'start');
      },
    },
  ]);
}

type Stages = Parameters<WriteContext['live']['workers']['start']>[0]['stages'];

function startSnapshotTask(
  context: WriteContext,
  guest: SimGuest,
  action: string,
  stages: Stages,
  undo?: () => void,
): string {
  const { view, live, user } = context;
  return live.workers.start(
    {
      node: view.nodeOf(guest),
      type: `${guest.type === 'qemu' ? 'qm' : 'vz'}${action}`,
      id: String(guest.vmid),
      user,
      lockedVmids: [guest.vmid],
      durationMs: view.cluster.timings.guestDestroyMs,
      stages,
      ...(undo === undefined ? {} : { undo }),
    },
    view.nowMs,
  ).upid;
}

function requireSnapshot(guest: SimGuest, name: string) {
  const found = guest.snapshots.get(name);
  if (found === undefined) throw new PveError(500, `snapshot '${name}' does not exist`);
  return found;
}
