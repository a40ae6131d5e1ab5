import { plural } from '../../../../base/format.ts';
import { permissionFor } from '../../intentActor.ts';
import { destroyLxc } from '../../irreversible/destroyLxc.ts';
import { destroyQemu } from '../../irreversible/destroyQemu.ts';
import { judgeOutcome } from '../../judgeOutcome.ts';
import { linkedClones, neededBy } from '../../probe/linkedClones.ts';
import { replacement } from '../replacement.ts';
import { readTakenAlong } from '../takenAlong.ts';
import { type ActionEnd, type GuardedAction, unknownEnd } from './guardedAction.ts';
import { leftVolumes } from './leftVolumes.ts';
import { notRemoved } from './notRemoved.ts';

/** What a task of Proxmox says that ended before it removed anything. */
const refusedBefore =
  /\bis locked \(|^can't lock file|\bis running\b|protection mode enabled|\bin use by linked clone/;

/** Destroys a guest with its disks and everything that refers to it. */
export const destroyGuest: GuardedAction = {
  name: 'destroy',
  done: 'destroyed',
  permission: (kind) => permissionFor('delete', kind),
  privileges: ['VM.Allocate'],
  taskTypes: { qemu: ['qmdestroy'], lxc: ['vzdestroy'] },
  lock: 'destroyed',
  isMarked: true,

  findTarget: () => Promise.resolve(null),

  async obstacleToAsk({ cluster, vmid, kind, node }, live, { api }) {
    const { config } = live.snapshot;
    if (config.protection === '1')
      return {
        code: 'guest_protected',
        message: `Guest ${vmid} of ${cluster} is protected against removal in Proxmox. Take the protection off there first.`,
      };
    const clones = await linkedClones(api, { vmid, kind, node, config });
    return clones.length === 0 ? null : { code: 'template_in_use', message: neededBy(vmid, clones) };
  },

  obstacle({ cluster, vmid }, live) {
    return Promise.resolve(
      live.status === 'stopped'
        ? null
        : {
            code: 'guest_not_stopped',
            message: `Guest ${vmid} of ${cluster} is ${live.status ?? 'in an unknown state'}. Stop it first.`,
          },
    );
  },

  consequences: ({ vmid }, _live, { api }) => readTakenAlong(api, vmid),

  send: ({ kind, node, vmid }, _live, { destroyer }) =>
    (kind === 'lxc' ? destroyLxc : destroyQemu)(destroyer, node, vmid),

  async endWell({ upid, node }, { warnings }, { api }) {
    const left = upid === null ? [] : await notRemoved(api, upid);
    if (warnings === 0 && left?.length === 0) return { outcome: judgeOutcome('all', 'well'), message: null };
    const ended = warnings === 0 ? '' : `, and its task ended with ${plural(warnings, 'warning')}`;
    return {
      outcome: judgeOutcome('all', 'warnings'),
      message:
        left === null || left.length === 0
          ? `The guest is gone${ended}. Disks may be left: read the task's log.`
          : `The guest is gone${ended}. Proxmox could not remove ${left.join(', ')}. Read the task's log, and remove what is left on ${node}.`,
    };
  },

  async judge(record, live, evidence, { api }): Promise<ActionEnd> {
    const { vmid, node } = record;
    const unknown = (why: string): ActionEnd => unknownEnd(record, destroyGuest.done, why);
    const why = evidence.kind === 'no_task' ? `the answer was lost (${evidence.message})` : evidence.message;
    if (live === null)
      return evidence.kind === 'no_task'
        ? { outcome: judgeOutcome('all', 'nothing'), message: `${why}, and the guest is gone` }
        : {
            outcome: judgeOutcome('all', 'error'),
            message: `The guest is gone, and its task ended with an error. Proxmox: ${why}. Read the task's log for what is left.`,
          };
    // What is left of it bears neither its identity nor its mark.
    if (live.lock === destroyGuest.lock)
      return evidence.kind === 'no_task'
        ? unknown(`${why}, and the guest is being destroyed or was left half destroyed`)
        : {
            outcome: judgeOutcome('part', 'error'),
            message: `Proxmox: ${why}. The disks of guest ${vmid} are gone and its entry is left on ${node}. Remove the entry in Proxmox.`,
          };
    if (replacement(record, live) !== null)
      return unknown(`${why}, and VMID ${vmid} looks like another guest now`);
    if (evidence.kind === 'task_lost') return unknown(why);
    if (evidence.kind === 'task_failed' && !refusedBefore.test(why)) {
      const disks = await leftVolumes(api, live);
      if (disks === null) return unknown(`${why}, and whether its disks are all there was not reported`);
      const { gone, left } = disks;
      if (gone.length > 0)
        return {
          outcome: judgeOutcome('part', 'error'),
          message: `Proxmox: ${why}. Of guest ${vmid} on ${node} ${gone.join(', ')} ${gone.length === 1 ? 'is' : 'are'} gone, and ${[...left, 'its entry'].join(', ')} ${left.length === 0 ? 'is' : 'are'} left. Remove what is left in Proxmox.`,
        };
    }
    return {
      outcome: judgeOutcome('none', evidence.kind === 'no_task' ? 'nothing' : 'error'),
      message:
        evidence.kind === 'no_task'
          ? `The answer to the destroy was lost (${evidence.message}). Proxmox has no task for it and the guest still exists: nothing was destroyed.`
          : `Proxmox: ${why}. The guest is still there, and nothing was destroyed.`,
    };
  },
};
