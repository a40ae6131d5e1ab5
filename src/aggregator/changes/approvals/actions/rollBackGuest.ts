import type { TakenAlong } from '../../../../contract/intent/deletionRequest.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { readableConfig } from '../../../../pve/guestDetail.ts';
import { changeServiceMessages } from '../../changeServiceMessages.ts';
import { storageOf } from '../../guest/volumes.ts';
import { permissionFor } from '../../intentActor.ts';
import { guestPath } from '../../intentCluster.ts';
import { sendRollback } from '../../irreversible/sendRollback.ts';
import { deriveOutcome } from '../../judgeOutcome.ts';
import { readSnapshots } from '../../probe/guestSnapshots.ts';
import { hasGeneration, replacement } from '../replacement.ts';
import { approvedActionMessages } from './approvedActionMessages.ts';
import { type ActionEnd, type GuardedAction, unknownEnd } from './guardedAction.ts';
import { newestOnly } from './newestOnly.ts';
import { leftAfterStart, notRunning, startFailurePattern } from './startAfterRollback.ts';

/** The guarded action that rolls a guest back to a snapshot. */

/**
 * Configuration keys that a rollback does not restore, or that are internal to Proxmox. In a snapshot's
 * configuration, `description` describes the snapshot.
 */
const ignoredKeys: ReadonlySet<string> = new Set([
  'digest',
  'description',
  'parent',
  'lock',
  'vmgenid',
  'snaptime',
  'snapstate',
  'vmstate',
  'runningmachine',
  'runningcpu',
]);

function settingChange(key: string, now: string | undefined, then: string | undefined): string {
  if (then !== undefined)
    return now === undefined
      ? approvedActionMessages.settingRestored({ key, restored: then })
      : approvedActionMessages.settingChanges({ key, current: now, restored: then });
  return /^(?:scsi|virtio|sata|ide|mp)\d+$/.test(key)
    ? approvedActionMessages.diskDetached({ key, current: now ?? '' })
    : approvedActionMessages.settingRemoved({ key, current: now ?? '' });
}

function powerChange(isRunning: boolean, hasMemory: boolean): string {
  if (isRunning)
    return hasMemory
      ? approvedActionMessages.runningWillResume()
      : approvedActionMessages.runningWillRestart();
  return hasMemory ? approvedActionMessages.stoppedWillResume() : approvedActionMessages.stoppedWillStayOff();
}

/** Restores the disks and configuration of a guest from a snapshot. Data written since then is lost. */
export const rollBackGuest: GuardedAction = {
  name: 'rollback',
  label: approvedActionMessages.rollback(),
  notPerformedText: approvedActionMessages.notRolledBack(),
  permission: (kind) => permissionFor('update', kind),
  privileges: ['VM.Snapshot', 'VM.Snapshot.Rollback'],
  taskTypes: { qemu: ['qmrollback'], lxc: ['vzrollback'] },
  lock: 'rollback',
  tagsGuest: false,

  async findTarget({ api }, request) {
    const found = (await readSnapshots(api, request)).find(({ name }) => name === request.snapshot);
    return {
      name: request.snapshot ?? '',
      taken_at: found?.snaptime ?? null,
      description: found?.description ?? null,
      with_memory: found === undefined ? null : found.vmstate === true,
    };
  },

  requestBlocker: (subject, live, cluster) => rollBackGuest.blocker(subject, live, cluster),

  /** Checks that the snapshot is still the requested one, because its name may have been reused. */
  async blocker(subject, _live, { api }) {
    const { cluster, vmid, target } = subject;
    const named = target?.name ?? '';
    const snapshots = await readSnapshots(api, subject);
    const found = snapshots.find(({ name }) => name === named);
    const params = { snapshot: named, vmid, cluster };
    if (found === undefined)
      return { code: 'snapshot_gone', message: approvedActionMessages.snapshotMissing(params) };
    if (target?.taken_at != null && found.snaptime !== target.taken_at)
      return {
        code: 'snapshot_changed',
        message: approvedActionMessages.snapshotRecreated(params),
      };
    if (found.snapstate !== null)
      return {
        code: 'snapshot_incomplete',
        message: approvedActionMessages.snapshotIncomplete({ ...params, state: found.snapstate }),
      };
    const newer = snapshots.filter(({ snaptime }) => (snaptime ?? 0) > (found.snaptime ?? 0));
    const stuck = newer.length === 0 ? null : await newestOnly(subject, api);
    if (stuck !== null)
      return {
        code: 'snapshot_not_newest',
        message: approvedActionMessages.snapshotNotLatest({
          disk: stuck.key,
          vmid,
          cluster,
          storage: storageOf(stuck),
          newer: newer.map(({ name }) => name).join(', '),
        }),
      };
    return null;
  },

  async consequences({ node, kind, vmid, target }, live, { api }) {
    const config = `${guestPath(node, kind, vmid)}/config?snapshot=${encodeURIComponent(target?.name ?? '')}`;
    let then: Record<string, string>;
    try {
      then = readableConfig(await api.get(config)) ?? {};
    } catch (error) {
      if (error instanceof HttpFailure) return null;
      throw error;
    }
    const now = live.snapshot.config;
    const keys = [...new Set([...Object.keys(now), ...Object.keys(then)])].sort();
    return [
      { subject: 'data', id: null, message: approvedActionMessages.dataLost() },
      {
        subject: 'state',
        id: null,
        message: powerChange(live.status === 'running', target?.with_memory === true),
      },
      ...keys
        .filter((key) => !ignoredKeys.has(key) && now[key] !== then[key])
        .map(
          (key): TakenAlong => ({
            subject: 'setting',
            id: key,
            message: settingChange(key, now[key], then[key]),
          }),
        ),
    ];
  },

  send(record, live, { api }) {
    if (record.target === null) throw new Error('A rollback request must have a snapshot');
    return sendRollback(api, record, record.target.name, live.status === 'running');
  },

  async endWell(record, end, { api }) {
    const left = record.was_running === 1 ? await leftAfterStart(record, end, api) : [];
    if (left === null) return null;
    const toRead =
      end.warnings === 0 ? left : [...left, changeServiceMessages.taskWarnings({ count: end.warnings })];
    return toRead.length === 0
      ? { outcome: deriveOutcome('all', 'well'), message: null }
      : {
          outcome: deriveOutcome('all', 'warnings'),
          message: [approvedActionMessages.rolledBack(), ...toRead].join(' '),
        };
  },

  failureResult(record, live, evidence): ActionEnd {
    const { vmid, target } = record;
    const why =
      evidence.kind === 'no_task'
        ? approvedActionMessages.responseLost({ error: evidence.message })
        : evidence.message;
    const unknown = (detail?: string): ActionEnd => unknownEnd(record, rollBackGuest, why, detail);
    if (live === null) return unknown(approvedActionMessages.guestGone());
    if (replacement(record, live, { mayBeRolledBack: true }) !== null)
      return unknown(approvedActionMessages.vmidReused({ vmid }));
    if (live.lock === rollBackGuest.lock)
      return evidence.kind === 'no_task'
        ? unknown(approvedActionMessages.rollbackIncomplete())
        : {
            outcome: deriveOutcome('part', 'error'),
            message: approvedActionMessages.partlyRolledBack({
              error: why,
              vmid,
              status: live.status ?? changeServiceMessages.unknownState(),
              snapshot: target?.name ?? '',
            }),
          };
    // Proxmox assigns a new VM generation ID at the end of a rollback, and only then starts the VM.
    if (replacement(record, live) !== null || (evidence.kind === 'task_failed' && startFailurePattern.test(why)))
      return {
        outcome: deriveOutcome('all', 'warnings'),
        message: [
          approvedActionMessages.failedAfterRollback({ error: why }),
          live.status === 'running' ? approvedActionMessages.guestRunning() : notRunning(record, live.status),
        ].join(' '),
      };
    // A VM without a generation ID may have been rolled back and then failed to resume from the saved RAM.
    const isUnreported =
      record.kind === 'qemu' && target?.with_memory === true && !hasGeneration(record.snapshot);
    if (evidence.kind === 'task_lost' || isUnreported) return unknown();
    return {
      outcome: deriveOutcome('none', evidence.kind === 'no_task' ? 'nothing' : 'error'),
      message:
        evidence.kind === 'no_task'
          ? `${approvedActionMessages.responseLostWithoutTask({ error: evidence.message })} ${approvedActionMessages.notRolledBack()}`
          : `${changeServiceMessages.proxmoxError({ error: why })} ${approvedActionMessages.notRolledBack()}`,
    };
  },
};
