import { changeServiceMessages } from '../../changeServiceMessages.ts';
import { permissionFor } from '../../intentActor.ts';
import { destroyLxc } from '../../irreversible/destroyLxc.ts';
import { destroyQemu } from '../../irreversible/destroyQemu.ts';
import { deriveOutcome } from '../../judgeOutcome.ts';
import { linkedClones, neededBy } from '../../probe/linkedClones.ts';
import { replacement } from '../replacement.ts';
import { readTakenAlong } from '../takenAlong.ts';
import { approvedActionMessages } from './approvedActionMessages.ts';
import { type ActionEnd, type GuardedAction, unknownEnd } from './guardedAction.ts';
import { leftVolumes } from './leftVolumes.ts';
import { notRemoved } from './notRemoved.ts';

/** The guarded action that deletes a guest. */

/** Proxmox errors of a destroy task that failed before it removed anything. */
const earlyFailurePattern =
  /\bis locked \(|^can't lock file|\bis running\b|protection mode enabled|\bin use by linked clone/;

/** Destroys a guest with its disks and everything that refers to it. */
export const destroyGuest: GuardedAction = {
  name: 'destroy',
  label: approvedActionMessages.deletion(),
  notPerformedText: approvedActionMessages.notDeleted(),
  permission: (kind) => permissionFor('delete', kind),
  privileges: ['VM.Allocate'],
  taskTypes: { qemu: ['qmdestroy'], lxc: ['vzdestroy'] },
  lock: 'destroyed',
  tagsGuest: true,

  findTarget: () => Promise.resolve(null),

  async requestBlocker({ cluster, vmid, kind, node }, live, { api }) {
    const { config } = live.snapshot;
    if (config.protection === '1')
      return {
        code: 'guest_protected',
        message: approvedActionMessages.guestProtected({ vmid, cluster }),
      };
    const clones = await linkedClones(api, { vmid, kind, node, config });
    return clones.length === 0 ? null : { code: 'template_in_use', message: neededBy(vmid, clones) };
  },

  blocker({ cluster, vmid }, live) {
    return Promise.resolve(
      live.status === 'stopped'
        ? null
        : {
            code: 'guest_not_stopped',
            message: approvedActionMessages.guestNotStopped({
              vmid,
              cluster,
              status: live.status ?? changeServiceMessages.unknownState(),
            }),
          },
    );
  },

  consequences: ({ vmid }, _live, { api }) => readTakenAlong(api, vmid),

  send: ({ kind, node, vmid }, _live, { destroyer }) =>
    (kind === 'lxc' ? destroyLxc : destroyQemu)(destroyer, node, vmid),

  async endWell({ upid, node }, { warnings }, { api }) {
    const left = upid === null ? [] : await notRemoved(api, upid);
    if (warnings === 0 && left?.length === 0) return { outcome: deriveOutcome('all', 'well'), message: null };
    const summary =
      warnings === 0
        ? approvedActionMessages.deleted()
        : approvedActionMessages.deletedWithWarnings({ count: warnings });
    return {
      outcome: deriveOutcome('all', 'warnings'),
      message:
        left === null || left.length === 0
          ? `${summary} ${approvedActionMessages.disksMayRemain()}`
          : `${summary} ${approvedActionMessages.disksRemain({ disks: left.join(', '), node })}`,
    };
  },

  async failureResult(record, live, evidence, { api }): Promise<ActionEnd> {
    const { vmid, node } = record;
    const why =
      evidence.kind === 'no_task'
        ? approvedActionMessages.responseLost({ error: evidence.message })
        : evidence.message;
    const unknown = (detail?: string): ActionEnd => unknownEnd(record, destroyGuest, why, detail);
    if (live === null)
      return evidence.kind === 'no_task'
        ? {
            outcome: deriveOutcome('all', 'nothing'),
            message: approvedActionMessages.deletedWithoutResponse({ error: evidence.message }),
          }
        : {
            outcome: deriveOutcome('all', 'error'),
            message: approvedActionMessages.deletedWithError({ error: why }),
          };
    // A partly destroyed guest has neither its identity nor its tag, so check the lock first.
    if (live.lock === destroyGuest.lock)
      return evidence.kind === 'no_task'
        ? unknown(approvedActionMessages.deletionIncomplete())
        : {
            outcome: deriveOutcome('part', 'error'),
            message: approvedActionMessages.configRemains({ error: why, vmid, node }),
          };
    if (replacement(record, live) !== null) return unknown(approvedActionMessages.vmidReused({ vmid }));
    if (evidence.kind === 'task_lost') return unknown();
    if (evidence.kind === 'task_failed' && !earlyFailurePattern.test(why)) {
      const disks = await leftVolumes(api, live);
      if (disks === null) return unknown(approvedActionMessages.disksUnknown());
      const { gone, left } = disks;
      const params = { error: why, vmid, node, deleted: gone.join(', ') };
      if (gone.length > 0)
        return {
          outcome: deriveOutcome('part', 'error'),
          message:
            left.length === 0
              ? approvedActionMessages.allDisksDeleted(params)
              : approvedActionMessages.someDisksDeleted({ ...params, remaining: left.join(', ') }),
        };
    }
    return {
      outcome: deriveOutcome('none', evidence.kind === 'no_task' ? 'nothing' : 'error'),
      message:
        evidence.kind === 'no_task'
          ? `${approvedActionMessages.responseLostWithoutTask({ error: evidence.message })} ${approvedActionMessages.notDeleted()}`
          : `${changeServiceMessages.proxmoxError({ error: why })} ${approvedActionMessages.notDeleted()}`,
    };
  },
};
