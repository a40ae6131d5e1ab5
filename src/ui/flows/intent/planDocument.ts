import { plainText } from '../../../base/text.ts';
import type { FlowContext } from '../flowContext.ts';
import type { PlanDocument } from '../planRegistry.ts';
import { isDraftKey } from '../planRegistry.ts';
import { intentCommandMessages } from './intentCommandMessages.ts';

/** Creates the plan for a document and shows it to the side. Planning changes nothing. */
export async function planDocument(context: FlowContext, argument: unknown): Promise<void> {
  const intentDocument = await chooseDocument(
    context,
    argument,
    intentCommandMessages.selectDocumentToPlan(),
  );
  if (intentDocument === undefined || !(await chooseConnection(context, intentDocument))) return;
  await context.plans.openPage(intentDocument);
  await createPlanWithProgress(context, intentDocument);
}

/** Shows the existing plan or run of a document. */
export async function showPlan(context: FlowContext, argument: unknown): Promise<void> {
  const intentDocument = await chooseDocument(
    context,
    argument,
    intentCommandMessages.selectDocumentToShow(),
  );
  if (intentDocument !== undefined) await context.plans.openPage(intentDocument);
}

async function createPlanWithProgress(context: FlowContext, { session }: PlanDocument): Promise<void> {
  const cluster = session.target()?.record.name ?? session.parsed.cluster;
  await context.host.progress(
    cluster === null
      ? intentCommandMessages.planning()
      : intentCommandMessages.planningForCluster({ cluster: plainText(cluster, 60) }),
    async (_report, onDidCancel) => {
      const canceled = new Promise<void>((resolve) => {
        onDidCancel(() => {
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
async function chooseConnection(context: FlowContext, { session }: PlanDocument): Promise<boolean> {
  const candidates = session.candidates();
  if (candidates.length < 2 || session.target() !== null) return true;
  const chosen = await context.host.pick(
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

/** Returns the draft whose key is the argument, or else the document that the host selects. */
export async function chooseDocument(
  context: FlowContext,
  argument: unknown,
  placeHolder: string,
): Promise<PlanDocument | undefined> {
  const { host, plans } = context;
  const requested = argument ?? host.activePageKey('proxbox.plan');
  const key = isDraftKey(requested) ? requested : await host.intentDocuments?.pick(argument, placeHolder);
  return key === undefined ? undefined : plans.find(key);
}
