import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import { warning } from '../../checks/findings/checkResult.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import { addFindings, type GuestDraft, type PlacedDraft, type PlanContext } from './planContext.ts';

/** Records that a setting is not put back. */
export function omit(draft: GuestDraft, label: string, reason: string, field: string | null = null): false {
  addFindings(draft, warning('setting_omitted', messages.omitted.finding({ label, reason }), field));
  return false;
}

/** Adds the steps that put back a setting. Returns false if the caller or the token lacks a right. */
export async function addSetting(
  { rights }: PlanContext,
  draft: PlacedDraft,
  label: string,
  steps: readonly OperationStep[],
): Promise<boolean> {
  const missing = await rights.check(steps, { ...draft.guest, ...draft.placement });
  if (missing.length > 0) return omit(draft, label, messages.rightsMissing({ rights: missing.join(', ') }));
  draft.settings.push({
    label,
    steps: steps.map((step) => (step.node ? step : { ...step, vmid: draft.placement.vmid })),
  });
  return true;
}
