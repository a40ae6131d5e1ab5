import * as vscode from 'vscode';
import { plainText } from '../../../base/text.ts';
import type { PlanReply } from '../../../contract/intent/plan.ts';
import type { IntentRun } from '../../../contract/intent/run.ts';
import { applyConfirmation } from '../../../ui/changes/applyConfirmation.ts';
import { formatGuestLabel } from '../../../ui/changes/planText.ts';
import { isItemFinished, isRunSuccessful } from '../../../ui/changes/runStates.ts';
import { taskOfRun } from '../../../ui/changes/taskLogText.ts';
import type { ApplyBlocker } from '../../../ui/plans/applyBlockers.ts';
import { PlanError } from '../../../ui/plans/planError.ts';
import type { RunFollower } from '../../../ui/plans/runFollower.ts';
import { runResultText } from '../../../ui/plans/runSection.ts';
import { showError, showInfo, showWarning } from '../../dialogs.ts';
import { extensionMessages } from '../../extensionMessages.ts';
import type { IntentDocument } from '../../intent/intentDocument.ts';
import type { IntentWorkbench } from '../../intent/intentWorkbench.ts';
import { requestConfirmation } from '../../intent/typedConfirmation.ts';
import { watchWithProgress } from '../../intent/watchWithProgress.ts';
import { getProtection } from '../../settings/protectionSetting.ts';
import { intentCommandMessages } from './intentCommandMessages.ts';
import { pickDocument } from './pickDocument.ts';

/** Commands that apply the plan of an intent document and cancel the resulting run. */

/** Applies the current plan after the confirmation that the cluster's protection level requires. */
export async function applyPlan(workbench: IntentWorkbench, argument: unknown): Promise<void> {
  const intentDocument = await pickDocument(
    workbench,
    argument,
    intentCommandMessages.selectDocumentToApply(),
  );
  if (intentDocument === undefined) return;
  const { session } = intentDocument;
  await workbench.pages.openPlan(intentDocument);
  if (await reportIfBlocked(intentDocument)) return;
  const { plan } = session;
  const cluster = session.plannedCluster();
  if (plan === null || cluster === null) return;
  const confirmation = applyConfirmation(
    plan,
    cluster.record.name,
    getProtection(cluster.id),
    session.validForMs(),
    session.plannedClusterName() ?? undefined,
  );
  if (!(await requestConfirmation(confirmation))) return;
  const run = await applyConfirmedPlan(workbench, intentDocument, plan);
  if (run !== null) await showRunResult(workbench, intentDocument, run);
}

/**
 * Applies the plan that the user has confirmed, and shows its progress. Resolves to the finished run. Resolves to `null`
 * if the plan was rejected or the user stopped watching, in which case the page continues to track the run.
 */
export async function applyConfirmedPlan(
  workbench: IntentWorkbench,
  intentDocument: IntentDocument,
  plan: PlanReply,
): Promise<IntentRun | null> {
  const { session } = intentDocument;
  // The plan may have been replaced while the dialog was open. Apply only the plan that was confirmed.
  if (session.plan !== plan)
    throw new PlanError(intentCommandMessages.planReplaced({ document: documentLabel(intentDocument) }));
  if (await reportIfBlocked(intentDocument)) return null;
  let follower: RunFollower;
  try {
    follower = await session.apply();
  } catch (error) {
    await showFailure(
      intentDocument,
      error instanceof Error ? error.message : extensionMessages.unexpectedError(),
    );
    return null;
  }
  return showRunProgress(workbench, intentDocument, follower);
}

/** Cancels the steps of a document's run that have not started yet. */
export async function cancelRemainingSteps(workbench: IntentWorkbench, argument: unknown): Promise<void> {
  const running = workbench.documents.all.filter(({ session }) => session.follower?.isFinished === false);
  const [only] = running;
  const intentDocument =
    argument === undefined && running.length === 1
      ? only
      : await pickDocument(workbench, argument, intentCommandMessages.selectDocumentToCancel());
  const follower = intentDocument?.session.follower;
  if (intentDocument === undefined) return;
  if (follower == null || follower.isFinished)
    throw new PlanError(intentCommandMessages.nothingToCancel({ document: documentLabel(intentDocument) }));
  await follower.cancelRemaining();
}

async function showRunProgress(
  workbench: IntentWorkbench,
  intentDocument: IntentDocument,
  follower: RunFollower,
): Promise<IntentRun | null> {
  const connectionId = intentDocument.session.plannedCluster()?.connection.id;
  const watchResult = await watchWithProgress(
    intentCommandMessages.applying({ cluster: plainText(follower.snapshot().cluster, 60) }),
    {
      label: documentLabel(intentDocument),
      ended: follower.waitForEnd(),
      task: () => (connectionId === undefined ? null : taskOfRun(connectionId, follower.run)),
      progress: {
        read: () => progressOf(follower),
        onDidChange: follower.onDidChange,
        cancel: () => {
          void workbench.pages.openPlan(intentDocument);
          follower
            .cancelRemaining()
            .catch((error: unknown) =>
              showFailure(
                intentDocument,
                error instanceof Error ? error.message : extensionMessages.unexpectedError(),
              ),
            );
        },
      },
    },
  );
  // Show any new approval requests and activity immediately.
  void vscode.commands.executeCommand('proxbox.deletion.refresh');
  return watchResult === 'ended' && follower.run?.state === 'done' ? follower.run : null;
}

/** Returns a progress message, such as "1 of 3, VM 141", and the percentage completed. */
function progressOf(follower: RunFollower): { readonly message: string; readonly percent: number } {
  const items = follower.run?.results ?? [];
  const finishedCount = items.filter(isItemFinished).length;
  const current = items.find(({ status }) => status === 'running');
  const { failure, isCanceling } = follower.snapshot();
  const parts = [
    extensionMessages.progressCount({ done: finishedCount, total: items.length }),
    current === undefined ? null : formatGuestLabel(current),
    isCanceling ? intentCommandMessages.canceling() : null,
    failure === null ? null : intentCommandMessages.progressUnavailable(),
  ];
  return {
    message: parts.filter((part) => part !== null).join(', '),
    percent: items.length === 0 ? 0 : (100 * finishedCount) / items.length,
  };
}

/** Shows the result in a notification, unless the run succeeded and its page is visible. */
export async function showRunResult(
  workbench: IntentWorkbench,
  intentDocument: IntentDocument,
  run: IntentRun,
): Promise<void> {
  const text = `${documentLabel(intentDocument)}: ${runResultText(run)}`;
  const hasSucceeded = isRunSuccessful(run);
  if (hasSucceeded && workbench.pages.isVisible(intentDocument)) return;
  const show = hasSucceeded ? showInfo : showWarning;
  const connectionId = intentDocument.session.plannedCluster()?.connection.id;
  const task = connectionId === undefined ? null : taskOfRun(connectionId, run);
  const choice = await show(
    text,
    intentCommandMessages.openRun(),
    ...(task === null ? [] : [extensionMessages.openTaskLog()]),
    intentCommandMessages.copyReport(),
  );
  if (choice === extensionMessages.openTaskLog())
    await vscode.commands.executeCommand('proxbox.intent.openTaskLog', task);
  if (choice === intentCommandMessages.openRun()) await workbench.pages.openPlan(intentDocument);
  if (choice === intentCommandMessages.copyReport())
    await vscode.env.clipboard.writeText(intentDocument.session.view().run?.report ?? text);
}

/** If the plan cannot be applied, shows the reason and returns `true`. */
async function reportIfBlocked(intentDocument: IntentDocument): Promise<boolean> {
  const [blocker] = intentDocument.session.blockers();
  if (blocker === undefined) return false;
  await showFailure(
    intentDocument,
    intentCommandMessages.notApplied({ document: documentLabel(intentDocument), reason: blocker.text }),
    blocker,
  );
  return true;
}

async function showFailure(
  intentDocument: IntentDocument,
  message: string,
  blocker?: ApplyBlocker,
): Promise<void> {
  const choice = await showError(message, buttonFor(blocker));
  const clusterId = intentDocument.session.plannedCluster()?.id;
  if (choice === intentCommandMessages.planAgain())
    await vscode.commands.executeCommand('proxbox.intent.plan', intentDocument.uri);
  if (choice === extensionMessages.openHaStatus())
    await vscode.commands.executeCommand('proxbox.cluster.openHaStatus', clusterId);
  if (choice === intentCommandMessages.manageTrust())
    await vscode.commands.executeCommand('workbench.trust.manage');
}

function buttonFor(blocker: ApplyBlocker | undefined): string {
  switch (blocker?.code) {
    case 'noQuorum':
    case 'quorumUnknown':
      return extensionMessages.openHaStatus();
    case 'restrictedMode':
      return intentCommandMessages.manageTrust();
    default:
      return intentCommandMessages.planAgain();
  }
}

/** Returns a label such as "shop.proxbox-intent.yaml for lab". */
function documentLabel({ uri, session }: IntentDocument): string {
  const name = plainText(uri.path.split('/').at(-1) ?? '', 100);
  const cluster = session.plannedClusterName();
  return cluster === null
    ? name
    : intentCommandMessages.documentForCluster({ file: name, cluster: plainText(cluster, 60) });
}
