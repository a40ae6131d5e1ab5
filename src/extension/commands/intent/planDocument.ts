import { plainText } from '../../../base/text.ts';
import { withProgressNotification } from '../../dialogs.ts';
import type { IntentDocument } from '../../intent/intentDocument.ts';
import type { IntentWorkbench } from '../../intent/intentWorkbench.ts';
import { showQuickPick } from '../../quickPick.ts';
import { intentCommandMessages } from './intentCommandMessages.ts';
import { pickDocument } from './pickDocument.ts';

/** Creates the plan for a document and shows it to the side. Planning changes nothing. */
export async function planDocument(workbench: IntentWorkbench, argument: unknown): Promise<void> {
  const intentDocument = await pickDocument(
    workbench,
    argument,
    intentCommandMessages.selectDocumentToPlan(),
  );
  if (intentDocument === undefined || !(await chooseConnection(intentDocument))) return;
  await workbench.pages.openPlan(intentDocument);
  await createPlanWithProgress(intentDocument);
}

/** Shows the existing plan or run of a document. */
export async function showPlan(workbench: IntentWorkbench, argument: unknown): Promise<void> {
  const intentDocument = await pickDocument(
    workbench,
    argument,
    intentCommandMessages.selectDocumentToShow(),
  );
  if (intentDocument !== undefined) await workbench.pages.openPlan(intentDocument);
}

async function createPlanWithProgress({ session }: IntentDocument): Promise<void> {
  const cluster = session.target()?.record.name ?? session.parsed.cluster;
  await withProgressNotification(
    cluster === null
      ? intentCommandMessages.planning()
      : intentCommandMessages.planningForCluster({ cluster: plainText(cluster, 60) }),
    async (_report, token) => {
      const canceled = new Promise<void>((resolve) => {
        token.onCancellationRequested(() => {
          session.cancelPlanning();
          resolve();
        });
      });
      await Promise.race([session.createPlan(), canceled]);
    },
    { cancellable: true },
  );
}

/** Prompts for a connection if several have a cluster with the document's key. Returns `false` if the user cancels. */
async function chooseConnection({ session }: IntentDocument): Promise<boolean> {
  const candidates = session.candidates();
  if (candidates.length < 2 || session.target() !== null) return true;
  const chosen = await showQuickPick(
    candidates.map(({ record, connection }) => ({
      label: record.name,
      description: connection.name,
      connectionId: connection.id,
    })),
    { placeHolder: intentCommandMessages.selectConnection() },
  );
  if (chosen === undefined) return false;
  session.chooseConnection(chosen.connectionId);
  return true;
}
