import { createHash } from 'node:crypto';
import { guestLabel } from '../../../../../contract/guestName.ts';
import type { RequestBackup } from '../../../../../contract/intent/approvalRequest.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { parseGuestConfig } from '../../../../../pve/guestConfig.ts';
import { redactedConfig } from '../../../../../pve/guestDetail.ts';
import { haveOtherUids } from '../../../../../pve/guestIdentity.ts';
import { verificationTimeOf } from '../../../../collect/backups/judgeBackups.ts';
import { restoredGuest } from '../../../checks/consequences/restoredGuest.ts';
import { firstBlocker } from '../../../checks/feasibility/findings.ts';
import { blocked, type CheckResult } from '../../../checks/findings/checkResult.ts';
import { lossMessages } from '../../../checks/findings/findingMessages.ts';
import { lossSince } from '../../../checks/findings/lossFindings.ts';
import { effectsOfSettings } from '../../../checks/guards/duplicates/runRules.ts';
import { guardEffects } from '../../../checks/guards/guardEffects.ts';
import { overwriteRules } from '../../../checks/guards/guestData/removalRules.ts';
import { destroyedVolumes } from '../../../checks/guards/guestData/volumeFindings.ts';
import { firstRefusal } from '../../../checks/guards/rules.ts';
import { chooseOverwriteMacs } from '../../../checks/restore/chooseMacs.ts';
import { earlierFailureFindings } from '../../../checks/restore/earlierFailureFindings.ts';
import { damageFindings, inspectBackup, judgeForGuest } from '../../../checks/restore/inspectBackup.ts';
import { overwriteFindings, overwrittenVolumes } from '../../../checks/restore/overwriteFindings.ts';
import { deriveOutcome } from '../../../execution/changeResult.ts';
import { type RestoreCall, restoreCall, targetStorageOf } from '../../../execution/guestCalls/restoreCall.ts';
import { sendOverwrite } from '../../../execution/irreversible/sendOverwrite.ts';
import { ChangeRejectedError } from '../../../facts/changeRejectedError.ts';
import { changeServiceMessages } from '../../../facts/changeServiceMessages.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { readSnapshots } from '../../../facts/cluster/guestSnapshots.ts';
import type { InspectedBackup } from '../../../facts/cluster/inspectedBackup.ts';
import type { IntentCluster } from '../../../facts/clusterAccess.ts';
import { permissionFor } from '../../../facts/intentActor.ts';
import { approvalRequestMessages } from '../approvalRequestMessages.ts';
import { approvedStateOf } from '../approvedState.ts';
import { approvalFingerprint, type LiveGuest } from '../guestSnapshot.ts';
import { approvedActionMessages } from './approvedActionMessages.ts';
import {
  type ActionResult,
  type ActionSubject,
  type GuardedAction,
  toStateEffect,
  unknownResult,
} from './guardedAction.ts';
import { overwriteLosses } from './overwriteLosses.ts';
import { overwriteMessages } from './overwriteMessages.ts';

/** The guarded action that restores a backup over an existing guest. */

/** The validated restore call for each checked guest state, so that no further read is needed before it is sent. */
const checkedCalls = new WeakMap<LiveGuest, RestoreCall>();

/** Identifies the content of a backup, because a file can be replaced under the same name. */
function fingerprintOf({ listEntry, config }: InspectedBackup): string {
  const settings = Object.entries(redactedConfig(config.values) ?? {});
  return createHash('sha256')
    .update(JSON.stringify([listEntry.taken_at, listEntry.size_bytes, settings]))
    .digest('hex');
}

function hasOtherUid({ config }: InspectedBackup, { snapshot }: LiveGuest): boolean {
  return haveOtherUids(parseGuestConfig(config.values), parseGuestConfig(snapshot.config));
}

/** A failed overwrite leaves a VM without them. */
function hasSettings({ snapshot }: LiveGuest): boolean {
  return ['rootfs', 'boot', 'smbios1'].some((key) => key in snapshot.config);
}

/** Reads the backup of a request and validates the restore. `backup` is `null` if it is unreadable or has changed. */
async function inspect(
  { vmid, node, kind, target: requested }: ActionSubject,
  live: LiveGuest,
  { api, users }: IntentCluster,
): Promise<{ readonly backup: InspectedBackup | null; readonly findings: CheckResult[] }> {
  const volume = requested?.name ?? '';
  const probe = new ClusterProbe(api);
  const backup = await inspectBackup(api, probe, node, volume);
  if ('code' in backup) return { backup: null, findings: [backup] };
  if (requested?.backup?.fingerprint !== fingerprintOf(backup))
    return {
      backup: null,
      findings: [blocked('backup_changed', overwriteMessages.backupChanged({ volume }))],
    };
  const target = { vmid, node, storage: requested.backup.target_storage };
  const guest = { kind, config: live.snapshot.config };
  // Proxmox deletes the disks before it reads the backup, and a test or a verification can fail at any time.
  const damage = await damageFindings(api, backup);
  if (damage.length > 0) return { backup, findings: damage };
  const effects = await effectsOfSettings(guest.config, backup.config.values, () => false);
  const refusal = await guardEffects(effects, { kind, vmid, node }, probe);
  if (refusal !== null) return { backup, findings: [blocked(refusal.code, refusal.message)] };
  return { backup, findings: await overwriteFindings({ backup, target, probe, users }, guest) };
}

/** Replaces the disks and configuration of a stopped guest with those of a backup. */
export const overwriteGuest: GuardedAction = {
  name: 'restore',
  label: overwriteMessages.label(),
  notPerformedText: overwriteMessages.notOverwritten(),
  permission: (kind) => permissionFor('delete', kind),
  privileges: ['VM.Backup'],
  taskTypes: { qemu: ['qmrestore'], lxc: ['vzrestore'] },
  lock: 'create',
  shouldTagGuest: false,

  async findTarget({ api }, { node, kind, vmid, backup: volume = '', storage = null }, live) {
    const probe = new ClusterProbe(api);
    const inspectedBackup = await inspectBackup(api, probe, node, volume);
    if ('code' in inspectedBackup)
      throw new ChangeRejectedError(
        409,
        inspectedBackup.code,
        `${inspectedBackup.message} ${approvalRequestMessages.notCreated()}`,
      );
    const { listEntry, config } = inspectedBackup;
    const judged = await judgeForGuest(probe, inspectedBackup, { node, kind, vmid }, live.snapshot.config);
    const verifiedAt = judged && verificationTimeOf(judged.volume);
    const backup: RequestBackup = {
      volume,
      taken_at: listEntry.taken_at,
      size_bytes: listEntry.size_bytes,
      verification: listEntry.verification,
      guest_name: config.values.name ?? config.values.hostname ?? null,
      is_from_different_guest:
        hasSettings(live) && (judged?.verdict === 'otherGuest' || hasOtherUid(inspectedBackup, live)),
      verdict: judged?.verdict ?? 'unknown',
      ...(verifiedAt != null && { verified_at: verifiedAt }),
      target_storage: targetStorageOf(inspectedBackup, storage),
      fingerprint: fingerprintOf(inspectedBackup),
    };
    return {
      name: volume,
      taken_at: listEntry.taken_at,
      description: listEntry.notes,
      with_memory: null,
      backup,
    };
  },

  async affectedVolumes({ vmid, node, target }, { api }) {
    const backup = await inspectBackup(api, new ClusterProbe(api), node, target?.name ?? '');
    return 'code' in backup ? destroyedVolumes(vmid) : overwrittenVolumes(backup, vmid);
  },

  requestBlocker: async (subject, live, cluster) =>
    firstBlocker((await inspect(subject, live, cluster)).findings),

  async blocker(subject, live, cluster) {
    const { vmid, node, target } = subject;
    const { config } = live.snapshot;
    const probe = new ClusterProbe(cluster.api);
    const refusal = await firstRefusal(overwriteRules, { ...subject, config, status: live.status, probe });
    if (refusal !== null) return refusal;
    const { backup, findings } = await inspect(subject, live, cluster);
    const blocker = firstBlocker(findings);
    if (blocker !== null || backup === null) return blocker;
    const macs = await chooseOverwriteMacs(backup, vmid, config, probe);
    const storage = target?.backup?.target_storage ?? null;
    const { path, params } = restoreCall(backup, { vmid, node, storage }, !macs.shouldKeep);
    // Proxmox refuses another guest's backup by default. Only an approval that named this risk lifts that.
    const isMismatchApproved = target?.backup?.is_from_different_guest === true && hasOtherUid(backup, live);
    checkedCalls.set(live, {
      path,
      params: { ...params, ...(isMismatchApproved && { 'allow-identity-mismatch': 1 }) },
    });
    return null;
  },

  mainEffects: ({ target }) => [
    ...(target?.backup?.is_from_different_guest ? [lossMessages.otherGuestsBackup.finding()] : []),
    lossSince('sinceBackup', target?.backup?.is_from_different_guest ? null : (target?.taken_at ?? null)),
  ],

  async readRisks(subject, live, cluster) {
    const { backup } = await inspect(subject, live, cluster);
    const losses = backup === null ? [] : overwriteLosses(backup, live, [], null);
    return [...this.mainEffects(subject, live), ...losses.flatMap(({ finding }) => finding ?? [])];
  },

  async predict(subject, live, cluster) {
    const currentSubject = { ...subject, node: live.node };
    try {
      const [{ backup, findings }, snapshots] = await Promise.all([
        inspect(currentSubject, live, cluster),
        readSnapshots(cluster.api, currentSubject),
      ]);
      const storage = subject.target?.backup?.target_storage ?? null;
      const failures =
        backup === null ? [] : await earlierFailureFindings(cluster.api, live.node, backup.listEntry);
      const macs =
        backup &&
        (await chooseOverwriteMacs(
          backup,
          subject.vmid,
          live.snapshot.config,
          new ClusterProbe(cluster.api),
        ));
      const effects = [
        ...[...failures, ...findings, ...(macs?.findings ?? [])].map(toStateEffect),
        ...(backup === null ? [] : overwriteLosses(backup, live, snapshots, storage)),
      ];
      const guests =
        backup === null
          ? []
          : [
              restoredGuest(
                backup,
                { ...currentSubject, storage },
                { keep_mac_addresses: macs?.shouldKeep === true },
              ),
            ];
      return { effects, proposal: { guests, steps: [] } };
    } catch (error) {
      if (error instanceof HttpFailure) return null;
      throw error;
    }
  },

  send(_record, live, { api }) {
    const call = checkedCalls.get(live);
    if (call === undefined) throw new Error('A restore must pass its final check before it is sent');
    return sendOverwrite(api, call);
  },

  successResult: (_record, { warnings: count }) =>
    Promise.resolve(
      count === 0
        ? { outcome: deriveOutcome('all', 'success'), message: null }
        : {
            outcome: deriveOutcome('all', 'warnings'),
            message: changeServiceMessages.taskWarnings({ count }),
          },
    ),

  failureResult(record, live, evidence): ActionResult {
    const { vmid } = record;
    const error =
      evidence.kind === 'no_task'
        ? approvedActionMessages.responseLost({ error: evidence.message })
        : evidence.message;
    const partialResult = (message: string): ActionResult => ({
      outcome: deriveOutcome('partial', 'error'),
      message,
    });
    if (live === null)
      return partialResult(overwriteMessages.guestRemoved({ error, vmid, guest: guestLabel(record) }));
    // Proxmox empties the configuration of a VM before it deletes a disk, but empties a container's configuration only
    // afterward.
    const isIntact = approvalFingerprint(live.snapshot) === approvedStateOf(record).fingerprint;
    if (evidence.kind === 'no_task' && isIntact && live.lock === null)
      return {
        outcome: deriveOutcome('none', 'noReply'),
        message: `${approvedActionMessages.responseLostWithoutTask({ error: evidence.message })} ${overwriteMessages.notOverwritten()}`,
      };
    if (evidence.kind !== 'task_failed') return unknownResult(record, overwriteGuest, error);
    if (!isIntact && !hasSettings(live))
      return partialResult(overwriteMessages.disksLost({ error, guest: guestLabel(record) }));
    // A worker that was killed may have been deleting disks, or may have finished.
    if (!isIntact || live.lock !== null || error.startsWith('unexpected status'))
      return unknownResult(record, overwriteGuest, error);
    return {
      outcome: deriveOutcome('none', 'error'),
      message: `${changeServiceMessages.proxmoxError({ error })} ${overwriteMessages.notOverwritten()}`,
    };
  },
};
