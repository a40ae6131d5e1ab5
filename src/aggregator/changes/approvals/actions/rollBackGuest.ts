import { plural } from '../../../../base/format.ts';
import type { TakenAlong } from '../../../../contract/intent/deletionRequest.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { readableConfig } from '../../../../pve/guestDetail.ts';
import { storageOf } from '../../guest/volumes.ts';
import { permissionFor } from '../../intentActor.ts';
import { guestPath } from '../../intentCluster.ts';
import { sendRollback } from '../../irreversible/sendRollback.ts';
import { judgeOutcome } from '../../judgeOutcome.ts';
import { readSnapshots } from '../../probe/guestSnapshots.ts';
import { hasGeneration, replacement } from '../replacement.ts';
import { type ActionEnd, type GuardedAction, unknownEnd } from './guardedAction.ts';
import { newestOnly } from './newestOnly.ts';
import { leftAfterStart, notRunning, refusedStart } from './startAfterRollback.ts';

/**
 * Keys of a configuration that a snapshot does not turn back, or that only Proxmox reads. The description in there is the
 * snapshot's own.
 */
const keptKeys: ReadonlySet<string> = new Set([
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
  if (then !== undefined) return `${key}: ${now ?? 'not set'} becomes ${then}.`;
  return /^(?:scsi|virtio|sata|ide|mp)\d+$/.test(key)
    ? `${key}: ${now} was added since and is kept as an unused disk.`
    : `${key}: ${now} is taken away.`;
}

/** Turns disks and configuration of a guest back to a snapshot. What was written since is lost. */
export const rollBackGuest: GuardedAction = {
  name: 'rollback',
  done: 'rolled back',
  permission: (kind) => permissionFor('update', kind),
  privileges: ['VM.Snapshot', 'VM.Snapshot.Rollback'],
  taskTypes: { qemu: ['qmrollback'], lxc: ['vzrollback'] },
  lock: 'rollback',
  isMarked: false,

  async findTarget({ api }, wish) {
    const found = (await readSnapshots(api, wish)).find(({ name }) => name === wish.snapshot);
    return {
      name: wish.snapshot ?? '',
      taken_at: found?.snaptime ?? null,
      description: found?.description ?? null,
      with_memory: found === undefined ? null : found.vmstate === true,
    };
  },

  obstacleToAsk: (subject, live, cluster) => rollBackGuest.obstacle(subject, live, cluster),

  /** Looks whether the snapshot is the one that was asked for: its name may have been given again. */
  async obstacle(subject, _live, { api }) {
    const { cluster, vmid, target } = subject;
    const named = target?.name ?? '';
    const snapshots = await readSnapshots(api, subject);
    const found = snapshots.find(({ name }) => name === named);
    const of = `of guest ${vmid} of ${cluster}`;
    if (found === undefined)
      return { code: 'snapshot_gone', message: `There is no snapshot ${named} ${of}. Choose another one.` };
    if (target?.taken_at != null && found.snaptime !== target.taken_at)
      return {
        code: 'snapshot_changed',
        message: `Snapshot ${named} ${of} was taken anew since. Reject this request and ask again.`,
      };
    if (found.snapstate !== null)
      return {
        code: 'snapshot_incomplete',
        message: `Snapshot ${named} ${of} is not whole (${found.snapstate}). Choose another one.`,
      };
    const newer = snapshots.filter(({ snaptime }) => (snaptime ?? 0) > (found.snaptime ?? 0));
    const stuck = newer.length === 0 ? null : await newestOnly(subject, api);
    if (stuck !== null)
      return {
        code: 'snapshot_not_newest',
        message: `${stuck.key} ${of} lies on ${storageOf(stuck)}, where a disk goes back to its newest snapshot only. Delete ${newer.map(({ name }) => name).join(', ')} first, or choose the newest one.`,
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
    const runs = live.status === 'running';
    const after =
      target?.with_memory === true ? 'goes on from the memory of the snapshot' : 'is started again';
    return [
      { subject: 'data', id: null, message: 'What was written to its disks since the snapshot is lost.' },
      {
        subject: 'state',
        id: null,
        message: runs
          ? `The guest runs. It is switched off for this, without a shutdown, and ${after}.`
          : `The guest does not run${target?.with_memory === true ? `, and ${after}` : ' and stays off'}.`,
      },
      ...keys
        .filter((key) => !keptKeys.has(key) && now[key] !== then[key])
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
    if (record.target === null) throw new Error('a rollback names its snapshot');
    return sendRollback(api, record, record.target.name, live.status === 'running');
  },

  async endWell(record, end, { api }) {
    const left = record.was_running === 1 ? await leftAfterStart(record, end, api) : [];
    if (left === null) return null;
    const toRead =
      end.warnings === 0
        ? left
        : [...left, `Its task ended with ${plural(end.warnings, 'warning')}: read the task's log.`];
    return toRead.length === 0
      ? { outcome: judgeOutcome('all', 'well'), message: null }
      : {
          outcome: judgeOutcome('all', 'warnings'),
          message: ['The guest was rolled back.', ...toRead].join(' '),
        };
  },

  judge(record, live, evidence): ActionEnd {
    const { vmid, target } = record;
    const unknown = (why: string): ActionEnd => unknownEnd(record, rollBackGuest.done, why);
    const why = evidence.kind === 'no_task' ? `the answer was lost (${evidence.message})` : evidence.message;
    if (live === null) return unknown(`${why}, and the guest is gone`);
    if (replacement(record, live, { mayBeRolledBack: true }) !== null)
      return unknown(`${why}, and VMID ${vmid} looks like another guest now`);
    if (live.lock === rollBackGuest.lock)
      return evidence.kind === 'no_task'
        ? unknown(`${why}, and the guest is being rolled back or was left in the middle of it`)
        : {
            outcome: judgeOutcome('part', 'error'),
            message: `Proxmox: ${why}. Guest ${vmid} is ${live.status ?? 'in an unknown state'} and locked (rollback), and some of its disks may be those of ${target?.name}. Unlock it in Proxmox and roll back again.`,
          };
    // Proxmox gives a machine a new generation id at the end of a rollback, and starts it only after that.
    if (replacement(record, live) !== null || (evidence.kind === 'task_failed' && refusedStart.test(why)))
      return {
        outcome: judgeOutcome('all', 'warnings'),
        message: `The guest was rolled back, and something failed after it: ${why}. ${
          live.status === 'running' ? 'It runs.' : notRunning(record, live.status)
        }`,
      };
    // A machine without such an id may have been turned back and not have started from the memory of the snapshot.
    const isUnreported =
      record.kind === 'qemu' && target?.with_memory === true && !hasGeneration(record.snapshot);
    if (evidence.kind === 'task_lost' || isUnreported) return unknown(why);
    return {
      outcome: judgeOutcome('none', evidence.kind === 'no_task' ? 'nothing' : 'error'),
      message:
        evidence.kind === 'no_task'
          ? `The answer was lost (${evidence.message}), and Proxmox has no task for it: nothing was rolled back.`
          : `Proxmox: ${why}. Nothing was rolled back.`,
    };
  },
};
