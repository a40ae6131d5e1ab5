import { guestLabel } from '../../../../../contract/guestName.ts';
import type { ExplainedFinding } from '../../../../../contract/operate/findingCatalog.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import { parseGuestConfig } from '../../../../../pve/guestConfig.ts';
import { redactedConfig } from '../../../../../pve/guestDetail.ts';
import { missingPrivilegeFindings } from '../../../checks/feasibility/privilegeFindings.ts';
import { lossSince } from '../../../checks/findings/lossFindings.ts';
import { effectsOfSettings } from '../../../checks/guards/duplicates/runRules.ts';
import { guardEffects } from '../../../checks/guards/guardEffects.ts';
import { guardRollback } from '../../../checks/guards/guestData/rollbackRules.ts';
import { deriveOutcome } from '../../../execution/changeResult.ts';
import { sendRollback } from '../../../execution/irreversible/sendRollback.ts';
import { changeServiceMessages } from '../../../facts/changeServiceMessages.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { readSnapshots } from '../../../facts/cluster/guestSnapshots.ts';
import { permissionFor } from '../../../facts/intentActor.ts';
import { hasGenerationId, replacementReason } from '../guestReplacement.ts';
import { approvedActionMessages } from './approvedActionMessages.ts';
import {
  type ActionEffect,
  type ActionResult,
  type GuardedAction,
  toEffect,
  unknownResult,
} from './guardedAction.ts';
import { settingChanges } from './settingChanges.ts';
import { notRunningText, restartWarnings, startFailurePattern } from './startAfterRollback.ts';

/** The guarded action that rolls a guest back to a snapshot. */

function describePowerChange(isRunning: boolean, hasMemory: boolean): ExplainedFinding {
  if (isRunning)
    return hasMemory
      ? approvedActionMessages.runningWillResume.finding()
      : approvedActionMessages.runningWillRestart.finding();
  return hasMemory
    ? approvedActionMessages.stoppedWillResume.finding()
    : approvedActionMessages.stoppedWillStayOff.finding();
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
  shouldTagGuest: false,

  async findTarget({ api }, request) {
    const found = (await readSnapshots(api, request)).find(({ name }) => name === request.snapshot);
    return {
      name: request.snapshot ?? '',
      taken_at: found?.snaptime ?? null,
      description: found?.description ?? null,
      with_memory: found === undefined ? null : found.vmstate === true,
    };
  },

  // Proxmox rolls back every disk of the snapshot, whichever guest owns it.
  affectedVolumes:
    ({ target }) =>
    ({ snapshot, role }) =>
      snapshot === target?.name && role !== 'cdrom' && role !== 'base' && role !== 'unused',

  requestBlocker: (subject, live, cluster) => rollBackGuest.blocker(subject, live, cluster),

  async blocker(subject, live, { api }) {
    const refusal = await guardRollback(api, subject);
    if (refusal !== null) return refusal;
    const { node, kind, vmid, target } = subject;
    const saved = await pveApi.guestConfig.read(api, { node, kind, vmid, snapshot: target?.name ?? '' });
    const isStopped = live.status === 'stopped';
    // A snapshot with memory resumes even a stopped VM.
    const resumes = isStopped && target?.with_memory === true;
    const probe = new ClusterProbe(api);
    if (resumes && (await probe.hasStricterGuestChecks(node))) {
      const purpose = approvedActionMessages.forResuming();
      const [missing] = await missingPrivilegeFindings(
        [{ privileges: ['VM.PowerMgmt'], paths: [`/vms/${vmid}`], purpose }],
        probe,
      );
      if (missing !== undefined) return missing;
    }
    const effects = await effectsOfSettings(
      live.snapshot.config,
      parseGuestConfig(saved).values,
      () => resumes || !isStopped,
    );
    if (resumes || !isStopped) effects.push(resumes ? { kind: 'runGuest' } : { kind: 'stopGuest' });
    return guardEffects(effects, subject, probe);
  },

  mainEffects: ({ target }) => [lossSince('sinceSnapshot', target?.taken_at ?? null)],

  async predict({ node, kind, vmid, target }, live, { api }) {
    const snapshotConfig = redactedConfig(
      await orNull(pveApi.guestConfig.read(api, { node, kind, vmid, snapshot: target?.name ?? '' })),
    );
    if (snapshotConfig === null) return null;
    const effects: ActionEffect[] = [
      { subject: 'data', id: null, message: approvedActionMessages.dataLost() },
      toEffect('state', null, describePowerChange(live.status === 'running', target?.with_memory === true)),
      ...settingChanges(live.snapshot.config, snapshotConfig),
    ];
    const guest = { vmid, kind, name: live.snapshot.name, node: live.node, config: snapshotConfig };
    const snapshotAtMs = target?.taken_at == null ? null : target.taken_at * 1000;
    return {
      effects,
      proposal: { guests: [{ ...guest, replacement: { by: 'rollback', snapshotAtMs } }], steps: [] },
    };
  },

  send(record, live, { api }) {
    if (record.target === null) throw new Error('A rollback request must have a snapshot');
    return sendRollback(api, record, record.target.name, live.status === 'running');
  },

  async successResult(record, result, { api }) {
    const startWarnings = record.was_running === 1 ? await restartWarnings(record, result, api) : [];
    if (startWarnings === null) return null;
    const warnings =
      result.warnings === 0
        ? startWarnings
        : [...startWarnings, changeServiceMessages.taskWarnings({ count: result.warnings })];
    return warnings.length === 0
      ? { outcome: deriveOutcome('all', 'success'), message: null }
      : {
          outcome: deriveOutcome('all', 'warnings'),
          message: [approvedActionMessages.rolledBack(), ...warnings].join(' '),
        };
  },

  failureResult(record, live, evidence): ActionResult {
    const { vmid, target } = record;
    const reason =
      evidence.kind === 'no_task'
        ? approvedActionMessages.responseLost({ error: evidence.message })
        : evidence.message;
    const unknown = (detail?: string): ActionResult => unknownResult(record, rollBackGuest, reason, detail);
    if (live === null) return unknown(approvedActionMessages.guestNoLongerExists());
    if (replacementReason(record, live, { mayBeRolledBack: true }) !== null)
      return unknown(approvedActionMessages.vmidReused({ vmid }));
    if (live.lock === rollBackGuest.lock)
      return evidence.kind === 'no_task'
        ? unknown(approvedActionMessages.rollbackIncomplete())
        : {
            outcome: deriveOutcome('partial', 'error'),
            message: approvedActionMessages.partlyRolledBack({
              error: reason,
              guest: guestLabel(record),
              status: live.status ?? changeServiceMessages.unknownState(),
              snapshot: target?.name ?? '',
            }),
          };
    // Proxmox assigns a new VM generation ID at the end of a rollback, and only then starts the VM.
    if (
      replacementReason(record, live) !== null ||
      (evidence.kind === 'task_failed' && startFailurePattern.test(reason))
    )
      return {
        outcome: deriveOutcome('all', 'warnings'),
        message: [
          approvedActionMessages.failedAfterRollback({ error: reason }),
          live.status === 'running'
            ? approvedActionMessages.guestRunning()
            : notRunningText(record, live.status),
        ].join(' '),
      };
    // A VM without a generation ID may have been rolled back and then failed to resume from the saved RAM.
    const isUndetectable =
      record.kind === 'qemu' && target?.with_memory === true && !hasGenerationId(record.snapshot);
    if (evidence.kind === 'task_lost' || isUndetectable) return unknown();
    return {
      outcome: deriveOutcome('none', evidence.kind === 'no_task' ? 'noReply' : 'error'),
      message:
        evidence.kind === 'no_task'
          ? `${approvedActionMessages.responseLostWithoutTask({ error: evidence.message })} ${approvedActionMessages.notRolledBack()}`
          : `${changeServiceMessages.proxmoxError({ error: reason })} ${approvedActionMessages.notRolledBack()}`,
    };
  },
};
