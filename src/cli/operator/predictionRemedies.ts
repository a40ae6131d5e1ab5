import { longTimeoutMs } from '../../client/apiCaller.ts';
import type { WhatIf } from '../../contract/model/whatIf.ts';
import { operationRoutes, toWireStep } from '../../contract/operate/operationRoutes.ts';
import { describeRemedies } from '../../domain/alarms/remedies.ts';
import { predictionFixes } from '../../ui/prediction/predictionFixes.ts';
import { managingSteps } from '../../ui/prediction/unmanagedFixes.ts';
import { printNotes } from '../commandLine.ts';
import type { ServerConnection } from '../serverConnection.ts';
import { operatorMessages as messages } from './operatorMessages.ts';
import { printRemedies } from './remedyNotes.ts';
import { withModel } from './withModel.ts';

/** Prints the fixes of the What If page as commands. A failure is only noted, because the prediction is complete. */
export async function printPredictionRemedies(server: ServerConnection, prediction: WhatIf): Promise<void> {
  const { cluster, failedNodes, quorum } = prediction;
  const problems = { ...prediction, remainsQuorate: quorum.remainsQuorate, cause: null };
  const note = (error: unknown): null => {
    printNotes(messages.remediesNotChecked({ reason: server.explain(error) }));
    return null;
  };
  await withModel(server, cluster, async (model, entry) => {
    const steps = managingSteps(model, entry.id, problems).map(toWireStep);
    const body = { cluster, steps, failed_nodes: failedNodes.length === 0 ? undefined : failedNodes };
    const preview =
      steps.length === 0
        ? null
        : await server.call(operationRoutes.preview, { body, timeoutMs: longTimeoutMs }).catch(note);
    const fixes = predictionFixes(model, entry, problems, preview?.consequences ?? null);
    printRemedies(
      {},
      fixes.map(({ problem, button }) => ({ text: problem, remedies: describeRemedies(entry, [button]) })),
    );
  }).catch(note);
}
