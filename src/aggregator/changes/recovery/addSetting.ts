import type { OperationStep } from '../../../contract/operate/operationRoutes.ts';
import { findMissingPermission, stepPrivilegeFindings } from '../operations/accessFindings.ts';
import { warning } from '../preflight/findings.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import { addFindings, type GuestDraft, type PlacedDraft, type PlanContext } from './planContext.ts';

/** Records that a setting is not put back. */
export function omit(draft: GuestDraft, label: string, reason: string, field: string | null = null): false {
  addFindings(draft, warning('setting_omitted', messages.omitted({ label, reason }), field));
  return false;
}

/** Adds the steps that put back a setting. Returns false if the caller or the token lacks a right. */
export async function addSetting(
  { actor, probe }: PlanContext,
  draft: PlacedDraft,
  label: string,
  steps: readonly OperationStep[],
): Promise<boolean> {
  for (const { operation, options } of steps) {
    const permission = findMissingPermission(operation, actor, draft.guest.kind);
    if (permission !== undefined) return omit(draft, label, messages.permissionMissing({ permission }));
    const [missing] = await stepPrivilegeFindings(operation, draft.placement, options, probe);
    if (missing !== undefined) return omit(draft, label, missing.message);
  }
  draft.settings.push({
    label,
    steps: steps.map((step) => (step.node ? step : { ...step, vmid: draft.placement.vmid })),
  });
  return true;
}
