import { guestLabel } from '../../../../../contract/guestName.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import { taskAddress } from '../../../../../pve/upid.ts';
import { findingsIn } from '../../../checks/findings/checkResult.ts';
import { lossMessages } from '../../../checks/findings/findingMessages.ts';
import { deletionLoss } from '../../../checks/findings/lossFindings.ts';
import { deletionRequestRules, deletionRules } from '../../../checks/guards/guestData/removalRules.ts';
import { destroyedVolumes } from '../../../checks/guards/guestData/volumeFindings.ts';
import { findDeletableReplicas } from '../../../checks/guards/replicas/deletableReplicas.ts';
import { firstRefusal } from '../../../checks/guards/rules.ts';
import { deriveOutcome } from '../../../execution/changeResult.ts';
import { destroyLxc } from '../../../execution/irreversible/destroyLxc.ts';
import { destroyQemu } from '../../../execution/irreversible/destroyQemu.ts';
import { changeServiceMessages } from '../../../facts/changeServiceMessages.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { permissionFor } from '../../../facts/intentActor.ts';
import { replacementReason } from '../guestReplacement.ts';
import { approvedActionMessages } from './approvedActionMessages.ts';
import { type ActionResult, type GuardedAction, unknownResult } from './guardedAction.ts';
import { deleteReplicas, findNewRisk, keptReplicas, toReplicaTarget } from './namedReplicas.ts';
import { checkRemainingVolumes } from './remainingVolumes.ts';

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
  shouldTagGuest: true,

  findTarget: async ({ api }, { vmid, keepsReplicas }) =>
    keepsReplicas ? keptReplicas : toReplicaTarget(await findDeletableReplicas(new ClusterProbe(api), vmid)),

  affectedVolumes: ({ vmid }) => destroyedVolumes(vmid),

  requestBlocker: (subject, { snapshot: { config }, status }, { api }) =>
    firstRefusal(deletionRequestRules, { ...subject, config, status, probe: new ClusterProbe(api) }),

  async blocker(subject, { snapshot: { config }, status }, { api }) {
    const probe = new ClusterProbe(api);
    const refusal = await firstRefusal(deletionRules, { ...subject, config, status, probe });
    return refusal ?? findNewRisk(probe, subject);
  },

  mainEffects: (_subject, { snapshot, status, haEffects }) => [
    deletionLoss(snapshot.config),
    ...(status === 'stopped' ? [] : [lossMessages.stillRunning.finding()]),
    ...findingsIn(haEffects),
  ],

  predict: async ({ vmid, target }) => ({
    effects: [],
    proposal: {
      guests: [],
      steps: [],
      deletedVmids: [vmid],
      deletedReplicas: new Map([[vmid, target?.replicas ?? []]]),
    },
  }),

  // Removing the job first would leave the guest without its replica if the deletion were then refused.
  followUp: deleteReplicas,

  send: ({ kind, node, vmid }, _live, { deleteClient }) =>
    (kind === 'lxc' ? destroyLxc : destroyQemu)(deleteClient, node, vmid),

  async successResult({ upid, node }, { warnings }, { api }) {
    const remaining = upid === null ? [] : await readRemainingDisks(api, upid);
    if (warnings === 0 && remaining?.length === 0)
      return { outcome: deriveOutcome('all', 'success'), message: null };
    const summary =
      warnings === 0
        ? approvedActionMessages.deleted()
        : approvedActionMessages.deletedWithWarnings({ count: warnings });
    return {
      outcome: deriveOutcome('all', 'warnings'),
      message:
        remaining === null || remaining.length === 0
          ? `${summary} ${approvedActionMessages.disksMayRemain()}`
          : `${summary} ${approvedActionMessages.disksRemain({ disks: remaining.join(', '), node })}`,
    };
  },

  async failureResult(record, live, evidence, { api }): Promise<ActionResult> {
    const { vmid, node } = record;
    const reason =
      evidence.kind === 'no_task'
        ? approvedActionMessages.responseLost({ error: evidence.message })
        : evidence.message;
    const unknown = (detail?: string): ActionResult => unknownResult(record, destroyGuest, reason, detail);
    if (live === null)
      return evidence.kind === 'no_task'
        ? {
            outcome: deriveOutcome('all', 'noReply'),
            message: approvedActionMessages.deletedWithoutResponse({ error: evidence.message }),
          }
        : {
            outcome: deriveOutcome('all', 'error'),
            message: approvedActionMessages.deletedWithError({ error: reason }),
          };
    // A partly destroyed guest has neither its identity nor its tag, so check the lock first.
    if (live.lock === destroyGuest.lock)
      return evidence.kind === 'no_task'
        ? unknown(approvedActionMessages.deletionIncomplete())
        : {
            outcome: deriveOutcome('partial', 'error'),
            message: approvedActionMessages.configRemains({ error: reason, guest: guestLabel(record), node }),
          };
    if (replacementReason(record, live) !== null) return unknown(approvedActionMessages.vmidReused({ vmid }));
    if (evidence.kind === 'task_lost') return unknown();
    if (evidence.kind === 'task_failed' && !earlyFailurePattern.test(reason)) {
      const disks = await checkRemainingVolumes(api, live);
      if (disks === null) return unknown(approvedActionMessages.disksUnknown());
      const { deleted, remaining } = disks;
      const params = { error: reason, guest: guestLabel(record), node, deleted: deleted.join(', ') };
      if (deleted.length > 0)
        return {
          outcome: deriveOutcome('partial', 'error'),
          message:
            remaining.length === 0
              ? approvedActionMessages.allDisksDeleted(params)
              : approvedActionMessages.someDisksDeleted({ ...params, remaining: remaining.join(', ') }),
        };
    }
    return {
      outcome: deriveOutcome('none', evidence.kind === 'no_task' ? 'noReply' : 'error'),
      message:
        evidence.kind === 'no_task'
          ? `${approvedActionMessages.responseLostWithoutTask({ error: evidence.message })} ${approvedActionMessages.notDeleted()}`
          : `${changeServiceMessages.proxmoxError({ error: reason })} ${approvedActionMessages.notDeleted()}`,
    };
  },
};

/** Maximum number of log lines to read. A destroy task logs only a few per disk. */
const maxLogLines = 1_000;

/**
 * Returns the disks that a destroy task could not remove, according to its log; `null` when the log cannot be read.
 * Some Proxmox versions do not count this as a warning and end the task with `OK`.
 */
async function readRemainingDisks(api: ClusterApi, upid: string): Promise<readonly string[] | null> {
  const lines = await orNull(
    pveApi.taskLog.readAll(api, { ...taskAddress(upid), start: 0, limit: maxLogLines }),
  );
  return lines?.flatMap((line) => /Could not remove disk '([^']+)'/i.exec(line)?.[1] ?? []) ?? null;
}
