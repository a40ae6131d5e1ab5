import type { IntentRun } from '../../../contract/intent/run.ts';
import type { OperationStep } from '../../../contract/operate/operationRoutes.ts';
import { operations } from '../../../contract/operate/operations.ts';
import { riskNotAccepted, risksIn } from '../../../contract/operate/risks.ts';
import { isItemSuccessful } from '../../changes/runStates.ts';
import { acceptingShownRisks, checkAllSteps, stepFindings } from '../../operations/stepChecks.ts';
import { previewMessages } from '../../preview/previewMessages.ts';
import { confirmButton } from '../../preview/review.ts';
import { toPreview } from '../../preview/toPreview.ts';
import { askWithPreview } from '../askWithPreview.ts';
import type { FlowContext } from '../flowContext.ts';

interface SentSteps {
  readonly connection: { readonly id: string };
  readonly cluster: string;
  readonly steps: readonly OperationStep[];
}

/**
 * Shows the preview of the steps that a run has refused for a risk which the user has not seen, as after a command
 * without a confirmation. Resolves to the steps to repeat, or to `null` if the user declines or anything else failed.
 */
export async function confirmRefusedRisks(
  { host, server }: FlowContext,
  { connection, cluster, steps }: SentSteps,
  { results }: IntentRun,
): Promise<OperationStep[] | null> {
  const intent = server(connection.id)?.intent;
  const failed = results.filter((item) => !isItemSuccessful(item));
  if (intent === undefined || failed.some(({ reason }) => reason !== riskNotAccepted)) return null;
  const refused = failed.flatMap(({ index, vmid }): OperationStep[] => {
    const { guest_from: _source, depends_on: _earlier, ...step } = steps[index] ?? {};
    return 'operation' in step ? [{ ...step, ...(vmid !== null && { vmid }) }] : [];
  });
  const [first] = refused;
  if (first === undefined) return null;
  const checks = await checkAllSteps(intent, cluster, refused).catch(() => []);
  const findings = stepFindings(checks);
  if (risksIn(findings).length === 0) return null;
  const action = operations[first.operation].title;
  const choice = await askWithPreview(
    host,
    { title: previewMessages.question({ action }), preview: toPreview(findings, { vmids: [] }) },
    { accept: confirmButton(action, findings) },
  );
  return choice === undefined ? null : acceptingShownRisks(refused, checks);
}
