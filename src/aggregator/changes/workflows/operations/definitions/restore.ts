import { joinSentences } from '../../../../../base/text.ts';
import type { RestoreOptions } from '../../../../../contract/operate/restore.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { parseBackupName } from '../../../../collect/backups/backupListing.ts';
import { firstBlocker } from '../../../checks/feasibility/findings.ts';
import { findingsIn } from '../../../checks/findings/checkResult.ts';
import { chooseMacs, claimMacs } from '../../../checks/restore/chooseMacs.ts';
import { macsIn } from '../../../checks/restore/fleetMacs.ts';
import { inspectBackup } from '../../../checks/restore/inspectBackup.ts';
import { newGuestFindings } from '../../../checks/restore/newGuestFindings.ts';
import { restoreMessages } from '../../../checks/restore/restoreMessages.ts';
import { newGuestCall } from '../../../execution/guestCalls/restoreCall.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { isVmidFree } from '../../../facts/cluster/vmidAvailability.ts';
import { NodeOfflineError } from '../guestSubject.ts';
import type { Operation } from '../operation.ts';
import type { Subject, SubjectKind } from '../subject.ts';
import { recordBackup } from '../testRestore/recordBackup.ts';

/** The operation that restores a backup to a new VMID. */

/** The VMID and node of a guest that an operation creates. */
export interface NewGuestSubject extends Subject {
  readonly vmid: number;
  readonly node: string;
  readonly exists: boolean;
}

const newGuests: SubjectKind<NewGuestSubject> = {
  label: ({ vmid, node }) => (vmid === null || node === null ? null : restoreMessages.targetLabel({ vmid })),
  async read(api, { vmid, node, kind = null }, isOffline) {
    if (vmid === null || node === null) return null;
    if ((await isOffline?.(node)) === true) throw new NodeOfflineError(node);
    const exists = !(await isVmidFree(api, vmid));
    return {
      vmid,
      node,
      kind,
      exists,
      name: null,
      state: exists ? 'present' : 'absent',
      statusText: (exists ? restoreMessages.vmidInUse : restoreMessages.vmidFree)({ vmid }),
      target: `${kind ?? 'guest'}/${vmid}`,
    };
  },
};

/**
 * Restores a backup. Success is judged by the task alone, because a failed restore leaves an unlocked VM that has no
 * disks.
 */
export const restore: Operation<NewGuestSubject, RestoreOptions> = {
  subjectKind: newGuests,
  newGuestKind: ({ backup }) => parseBackupName(backup)?.kind ?? null,
  successMessage: () => restoreMessages.restored(),
  taskTypes: ['qmrestore', 'vzrestore'],
  isVerifiedByTask: true,
  isCancellable: true,
  isInDesiredState: () => false,
  recoveryHint: ({ exists }) => (exists ? restoreMessages.incompleteGuest() : null),

  async blocker({ vmid, node }, options, api, users = []) {
    const probe = new ClusterProbe(api);
    const backup = await inspectBackup(api, probe, node, options.backup);
    if ('code' in backup) return backup;
    const target = { vmid, node, storage: options.storage ?? null };
    return firstBlocker(await newGuestFindings({ backup, target, probe, users }, options));
  },

  async findings({ vmid, node }, api, options, probe) {
    if (options === undefined || options.keep_mac_addresses !== undefined) return [];
    const backup = await inspectBackup(api, probe, node, options.backup);
    if ('code' in backup) return [];
    const { findings } = await chooseMacs({ backup, vmid, requested: undefined }, probe);
    return findingsIn(findings);
  },

  async call({ vmid, node }, options, { api, saveChoice }) {
    const probe = new ClusterProbe(api);
    const backup = await inspectBackup(api, probe, node, options.backup);
    if ('code' in backup) throw new HttpFailure('unexpectedShape', node, backup.message);
    const { shouldKeep, reason = null } = await claimMacs(
      { backup, vmid, requested: options.keep_mac_addresses },
      probe,
      (claimedMacs) => saveChoice({ claimedMacs }),
    );
    if (options.keep_mac_addresses === undefined && macsIn(backup.config.values).length > 0)
      await saveChoice({
        remark: shouldKeep
          ? restoreMessages.macsKept()
          : joinSentences(restoreMessages.macsRenewed(), reason),
      });
    return newGuestCall(
      backup,
      { vmid, node, storage: options.storage ?? null },
      { ...options, keep_mac_addresses: shouldKeep },
    );
  },

  async followUp(result, { backup }, context) {
    await recordBackup(result, backup, context);
    return result;
  },
};
