import { systemClock } from '../../../base/clock.ts';
import type { GuestState } from '../../../contract/model/fleetQueries.ts';
import { mayHaveConsequences } from '../../../contract/operate/consequences.ts';
import type { StepCheck } from '../../../contract/operate/operationRoutes.ts';
import type { OptionValues } from '../../../contract/operate/optionDeclarations.ts';
import { riskNotAccepted } from '../../../contract/operate/risks.ts';
import { readServerProtection } from '../../../ui/flows/protection.ts';
import { fetchPreview, needsConfirmation, previewLines } from '../../../ui/operations/consequenceText.ts';
import { type GuestRowOperation, isHaOperation } from '../../../ui/operations/operationChecks.ts';
import {
  guestOperationImpact,
  impliedEffects,
  operationConfirmation,
} from '../../../ui/operations/operationConfirmation.ts';
import { operationPreview, withOperationPreview } from '../../../ui/operations/operationPreview.ts';
import { findRequiredRequest } from '../../../ui/operations/replicaRequest.ts';
import { sortForRun } from '../../../ui/operations/runOrder.ts';
import { confirmsWithNotes, mayHaveWarnings } from '../../../ui/operations/stepChecks.ts';
import { CommandError, printNotes } from '../../commandLine.ts';
import { confirm, showsPreviews } from '../../confirm.ts';
import type { ServerConnection } from '../../serverConnection.ts';
import { printPreview } from '../../terminalPreview.ts';
import type { CommonOptions } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { readStepNotes } from '../common/releasedNotes.ts';
import type { StepPlan } from '../common/runSteps.ts';
import { resolveGuest } from '../common/targets.ts';

/** Plans an operation on guests or their HA resources. */
export function planGuestSteps(
  server: ServerConnection,
  operation: GuestRowOperation,
  { cluster, guests }: { readonly cluster: string; readonly guests: readonly GuestState[] },
  options: OptionValues,
  given: CommonOptions,
): StepPlan {
  const isHa = isHaOperation(operation);
  const ordered = isHa ? guests : sortForRun(operation, guests, ({ storageServers = [] }) => storageServers);
  const steps = ordered.map(({ vmid, name }) => ({ operation, vmid, name, options }));
  const reported = guests.map(({ kind, reportedStatus: status }) => ({ kind, status }));
  const impact = guestOperationImpact(operation, reported, options);
  async function confirmSteps(checks: readonly StepCheck[] | null): Promise<number | null> {
    const request = await findRequiredRequest(server, operation, guests, options);
    if (request !== null)
      return (await import('../approvals/approvalCommands.ts')).requestInstead(server, request, given);
    const preview = await fetchPreview(server, cluster, steps);
    if (!showsPreviews()) printNotes(...previewLines(preview, Number.POSITIVE_INFINITY));
    const notes =
      operation === 'add_to_ha'
        ? [messages.addToHaEffect()]
        : await readStepNotes(server, cluster, steps, checks ?? undefined);
    const level = await readServerProtection(server, cluster);
    const confirmation = operationConfirmation(operation, guests, cluster, level, {
      ...impact,
      ...(notes && { sideEffects: notes }),
      hasWarnings:
        notes !== null ||
        needsConfirmation(operation, preview) ||
        (checks ?? []).some(({ reason }) => reason === riskNotAccepted),
    });
    if (!showsPreviews()) {
      if (confirmation !== null) await confirm(confirmation, given);
      return null;
    }
    const shown = confirmation !== null || steps.some(mayHaveWarnings) ? checks : [];
    const checked = { operation, guests: ordered, impact, checks: shown, consequences: preview };
    const nowMs = systemClock.now();
    if (confirmation === null) printPreview(process.stderr, operationPreview(checked, nowMs));
    else await confirm(withOperationPreview(confirmation, checked, { nowMs }), given);
    return null;
  }
  if (given.asRoot) {
    const notes = [
      impact?.downtime ?? [],
      impliedEffects(operation, guests),
      impact?.sideEffects ?? [],
    ].flat();
    return { cluster, steps, notes, confirm: confirmSteps };
  }
  // Where no consequences are predicted, a dry run must not report that there are none.
  const hasReport = mayHaveConsequences({ operation }) || confirmsWithNotes(operation);
  return { cluster, steps, confirm: confirmSteps, hasPreview: true, ...(!hasReport && { notes: [] }) };
}

/** Resolves guests that must be in one cluster. */
export async function resolveGuests(
  server: ServerConnection,
  names: readonly string[],
  key: string | undefined,
) {
  const found: GuestState[] = [];
  for (const name of names) found.push(await resolveGuest(server, name, key));
  const [cluster = '', ...others] = new Set(found.map((guest) => guest.cluster));
  if (others.length > 0) throw new CommandError(messages.oneCluster());
  return { cluster, guests: [...new Map(found.map((guest) => [guest.vmid, guest])).values()] };
}
