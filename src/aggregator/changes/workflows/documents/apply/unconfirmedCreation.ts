import { guestLabel } from '../../../../../contract/guestName.ts';
import type { ParsedDiff } from '../../../../../contract/intent/diff.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { desiredName } from '../../../checks/settings/optionChanges.ts';
import { type ChangeResult, changeResult } from '../../../execution/changeResult.ts';
import { identifyCloneTask } from '../../../execution/tasks/cloneTask.ts';
import type { TaskQuery } from '../../../execution/tasks/listTasks.ts';
import { changeServiceMessages } from '../../../facts/changeServiceMessages.ts';
import { readGuestConfig } from '../../../facts/cluster/clusterProbe.ts';
import { isVmidFree } from '../../../facts/cluster/vmidAvailability.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { applyResultMessages } from './applyResultMessages.ts';

/*
 * Determines whether a guest is ours when the response to its creation was lost. A clone task carries the template's
 * VMID, so another user's concurrent clone looks like ours. A create task carries a VMID that another user may have
 * just taken. A guest that is not certainly ours is never reported as ours and never modified.
 */

/** Returns the task that a creation call starts. The task of a clone carries the VMID of the template. */
export function creationTask(diff: ParsedDiff, path: string): TaskQuery {
  const template = templateOf(path);
  return {
    node: decodeURIComponent(path.split('/')[2] ?? ''),
    vmid: template ?? diff.payload.vmid,
    types: [`${diff.kind === 'qemu' ? 'qm' : 'vz'}${template === null ? 'create' : 'clone'}`],
  };
}

function templateOf(path: string): number | null {
  const vmid = /\/(\d+)\/clone$/.exec(path)?.[1];
  return vmid === undefined ? null : Number(vmid);
}

/** Picks the task of a creation among the candidates; `null` if none can be identified. Rejects with `HttpFailure`. */
export async function identifyCreationTask(
  api: ClusterApi,
  diff: ParsedDiff,
  path: string,
  upids: readonly string[],
): Promise<string | null> {
  if (templateOf(path) === null) return upids.length === 1 ? (upids[0] ?? null) : null;
  return identifyCloneTask(api, { ...diff.payload, kind: diff.kind }, upids);
}

/** Returns a sentence that explains why the new guest may not be ours, or `null` when it is. */
export async function checkOwnership(api: ClusterApi, diff: ParsedDiff): Promise<string | null> {
  const { vmid, node } = diff.payload;
  const desired = desiredName(diff);
  let values: Readonly<Record<string, string>>;
  try {
    ({ values } = await readGuestConfig(api, node, diff.kind, vmid));
  } catch (error) {
    const reason = error instanceof HttpFailure ? error.message : changeServiceMessages.unexpectedError();
    return applyResultMessages.ownerUnreadable({
      guest: guestLabel({ vmid, kind: diff.kind }),
      error: reason,
    });
  }
  const name = values.name ?? values.hostname ?? null;
  if (name !== desired)
    return applyResultMessages.nameMismatch({
      vmid,
      actual: name ?? applyResultMessages.unnamed(),
      expected: desired ?? applyResultMessages.unnamed(),
    });
  return values.lock === undefined
    ? null
    : applyResultMessages.stillLocked({ guest: guestLabel({ vmid, kind: diff.kind }), lock: values.lock });
}

/** The guest that a change was meant to create. */
export interface CreatedGuest {
  readonly vmid: number;
  readonly node: string;
  readonly kind: 'qemu' | 'lxc';
  readonly name: string | null;
}

/** Checks what a failed creation left behind, and returns the result of the change. */
export async function failedCreationResult(
  api: ClusterApi,
  { vmid, node, kind, name: desired }: CreatedGuest,
  reason: string,
): Promise<ChangeResult> {
  try {
    if (await isVmidFree(api, vmid))
      return changeResult('none', 'error', applyResultMessages.creationFailed({ error: reason }));
    const { values } = await readGuestConfig(api, node, kind, vmid);
    const name = values.name ?? values.hostname ?? null;
    if (values.lock === undefined && name !== desired)
      return changeResult(
        'none',
        'error',
        applyResultMessages.vmidTakenByOtherGuest({
          error: reason,
          vmid,
          name: name ?? applyResultMessages.unnamed(),
        }),
      );
    return changeResult(
      'partial',
      'error',
      values.lock === undefined
        ? applyResultMessages.leftoverGuest({ error: reason, guest: guestLabel({ vmid, kind }), node })
        : applyResultMessages.leftoverLockedGuest({
            error: reason,
            guest: guestLabel({ vmid, kind }),
            node,
            lock: values.lock,
          }),
      'proxmox_error',
    );
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    return changeResult(
      'unknown',
      'error',
      applyResultMessages.leftoverUnknown({
        error: reason,
        guest: guestLabel({ vmid, kind }),
        node,
        readError: error.message,
      }),
    );
  }
}
