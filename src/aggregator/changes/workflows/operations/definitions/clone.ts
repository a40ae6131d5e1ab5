import { joinSentences } from '../../../../../base/text.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import { reasonCodes } from '../../../../../contract/intent/reasonCodes.ts';
import { clone as declaration } from '../../../../../contract/operate/guest/clone.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { type GuestAddress, guestPath } from '../../../../../pve/api/paths.ts';
import { cloneSourceFindings } from '../../../checks/feasibility/diskAccessFindings.ts';
import { newVmidFindings } from '../../../checks/feasibility/newVmidFindings.ts';
import { preflightMessages } from '../../../checks/feasibility/preflightMessages.ts';
import { privilegeFindings } from '../../../checks/feasibility/privilegeFindings.ts';
import { reusedVmidFindings } from '../../../checks/feasibility/reusedVmidFindings.ts';
import { findingsIn } from '../../../checks/findings/checkResult.ts';
import { changeResult } from '../../../execution/changeResult.ts';
import { parseSentRecord } from '../../../execution/runs/sentRecord.ts';
import { identifyCloneTask } from '../../../execution/tasks/cloneTask.ts';
import { ClusterProbe, readGuestConfig } from '../../../facts/cluster/clusterProbe.ts';
import { isVmidFree, readNextVmid } from '../../../facts/cluster/vmidAvailability.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { runFurtherCall } from '../furtherCall.ts';
import { applicabilityBlocker, guestOperation } from '../guestOperation.ts';
import { guestStepMessages } from '../guestStepMessages.ts';
import { type GuestSubject, readGuestSubject } from '../guestSubject.ts';
import type { FollowUpContext, StepBlocker } from '../operation.ts';
import { pveshLine } from '../rootCommand/pveshLine.ts';
import { listStorages } from '../storageChoices.ts';
import { setBoot } from './recoverySteps.ts';

/** The clone operation, with its live checks and its verification. */
export const clone = guestOperation(declaration, {
  cancelHint: guestStepMessages.cloneCanceled(),

  async isInDesiredState({ node, kind }, { name }, api, sent) {
    if (sent === null) return false;
    // Steps of release 0.2.0 did not store the new VMID.
    if (sent.newVmid === null) return sent.isConfirmed;
    if (await isVmidFree(api, sent.newVmid)) return false;
    try {
      const { values } = await readGuestConfig(api, node, kind, sent.newVmid);
      return sent.isConfirmed || (values.lock === undefined && (values.name ?? values.hostname) === name);
    } catch (error) {
      // The token may be allowed to create a guest that it cannot read, or the VMID belongs to a guest on another node.
      if (error instanceof HttpFailure && (error.code === 'forbidden' || error.code === 'httpError'))
        return sent.isConfirmed;
      throw error;
    }
  },

  identify: async (upids, { node, kind }, _options, api, { newVmid }) =>
    newVmid === null ? null : identifyCloneTask(api, { node, kind, vmid: newVmid }, upids),

  async blocker(guest, options, api) {
    const { linked, pool, storage } = options;
    const { node, kind, vmid } = guest;
    const stateBlocker = applicabilityBlocker(declaration, guest);
    if (stateBlocker !== null) return stateBlocker;
    if (linked === true && !guest.isTemplate)
      return {
        code: reasonCodes.notATemplate,
        message: guestStepMessages.linkedCloneNeedsTemplate({ guest: guestLabel(guest) }),
      };
    if (kind === 'lxc' && guest.status === 'running')
      return {
        code: 'guest_running',
        message: guestStepMessages.cloneOfRunningContainer({ guest: guestLabel(guest) }),
      };
    const targetProblem = await targetBlocker(guest, options, api);
    if (targetProblem !== null) return targetProblem;
    const [{ values: existingConfig }, newid] = await Promise.all([
      readGuestConfig(api, node, kind, vmid),
      options.newid ?? readNextVmid(api),
    ]);
    if (guest.status !== 'stopped' && existingConfig.tpmstate0 !== undefined)
      return { code: 'guest_running', message: preflightMessages.tpmNotClonable() };
    const probe = new ClusterProbe(api);
    if (options.newid === undefined && (await probe.vmidState(Number(newid))) === 'outOfRange')
      return (await newVmidFindings(probe, Number(newid)))[0] ?? null;
    const [diskProblem] = await cloneSourceFindings(probe, node, existingConfig);
    if (diskProblem !== undefined) return diskProblem;
    const path = `${guestPath(node, kind, vmid)}/clone`;
    const call = {
      method: 'POST',
      path,
      params: {
        newid: String(newid),
        ...(pool !== undefined && { pool }),
        ...(storage !== undefined && { storage }),
      },
      existingConfig,
    } as const;
    const [missingPrivilege = null] = await privilegeFindings(kind, [call], probe);
    return missingPrivilege;
  },

  async findings(guest, _api, options, probe) {
    const reused =
      options?.newid === undefined
        ? []
        : reusedVmidFindings(Number(options.newid), await probe.backedUpVmids());
    return [
      ...findingsIn(reused),
      ...((await startsAtBoot(probe, guest)) ? [guestStepMessages.cloneStaysOff.finding()] : []),
    ];
  },

  // Proxmox copies that setting, so the next boot would start the clone with the addresses of its source.
  async followUp(result, _options, context) {
    const vmid = parseSentRecord(context.item.sent_json)?.newVmid;
    if (result.status !== 'succeeded' || vmid == null) return result;
    const error = await turnOffStartAtBoot(vmid, context).catch((failure: unknown) => {
      if (failure instanceof HttpFailure) return failure.message;
      throw failure;
    });
    return error === null
      ? result
      : changeResult(
          'all',
          'warnings',
          joinSentences(result.message, guestStepMessages.cloneStartsAtBoot({ error })),
        );
  },

  async rootCommands(own, guest, _options, api, call) {
    if (!('params' in call) || !(await startsAtBoot(new ClusterProbe(api), guest))) return [own];
    const path = `${guestPath(guest.node, guest.kind, Number(call.params.newid))}/config`;
    return [own, pveshLine({ method: 'PUT', path, params: { onboot: 0 } })];
  },

  extraParams: async (_guest, { newid }, { reserveVmid }) => ({
    newid: await reserveVmid(newid === undefined ? undefined : Number(newid)),
  }),
});

async function startsAtBoot(probe: ClusterProbe, { node, kind, vmid }: GuestAddress): Promise<boolean> {
  return (await probe.guestConfig(node, kind, vmid)).values.onboot === '1';
}

/** Returns why the clone still starts at boot, or `null`. Rejects with `HttpFailure`. */
async function turnOffStartAtBoot(vmid: number, context: FollowUpContext): Promise<string | null> {
  const { cluster, item } = context;
  const probe = new ClusterProbe(cluster.api);
  const { kind, node, vmid: sourceVmid } = item;
  if (node === null || sourceVmid === null || (kind !== 'qemu' && kind !== 'lxc')) return null;
  // A token may be allowed to create a guest that it cannot read.
  const startsClone = await orNull(startsAtBoot(probe, { kind, node, vmid }));
  if (!(startsClone ?? (await startsAtBoot(probe, { kind, node, vmid: sourceVmid })))) return null;
  const guest = await readGuestSubject(cluster.api, vmid);
  if (guest === null) return null;
  const edit = await runFurtherCall(context, guest, setBoot, { start_at_boot: false });
  return edit.status === 'succeeded' ? null : edit.message;
}

async function targetBlocker(
  { node, kind }: GuestSubject,
  {
    newid,
    storage,
    linked,
  }: { readonly newid?: string; readonly storage?: string; readonly linked?: boolean },
  api: ClusterApi,
): Promise<StepBlocker | null> {
  const probe = new ClusterProbe(api);
  const [refusal] = newid === undefined ? [] : await newVmidFindings(probe, Number(newid));
  if (refusal !== undefined) return refusal;
  if (storage === undefined) return null;
  const code = 'storage_not_allowed';
  if (linked === true) return { code, message: guestStepMessages.linkedCloneStorage() };
  const { choices } = await listStorages(api, node, kind === 'lxc' ? 'rootdir' : 'images');
  return choices.some(({ value }) => value === storage)
    ? null
    : { code, message: guestStepMessages.storageNotForDisks({ node, storage }) };
}
