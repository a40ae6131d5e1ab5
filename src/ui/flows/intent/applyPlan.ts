import { deepEqual } from '../../../base/deepEqual.ts';
import { plainText } from '../../../base/text.ts';
import type { PlanReply } from '../../../contract/intent/plan.ts';
import type { IntentRun } from '../../../contract/intent/run.ts';
import { applyConfirmation } from '../../changes/applyConfirmation.ts';
import { formatGuestLabel, warningsOf } from '../../changes/planText.ts';
import { isItemFinished, isRunSuccessful } from '../../changes/runStates.ts';
import { taskOfRun } from '../../changes/taskLogText.ts';
import { hostMessages } from '../../host/hostMessages.ts';
import type { Buttons } from '../../host/prompts.ts';
import { type ApplyBlocker, needsOnlyWriteAccess } from '../../plans/applyBlockers.ts';
import { PlanError } from '../../plans/planError.ts';
import type { RunFollower } from '../../plans/runFollower.ts';
import { runResultText } from '../../plans/runSection.ts';
import type { FlowContext } from '../flowContext.ts';
import { readAccessTo } from '../operations/clusterAccess.ts';
import type { PlanDocument } from '../planRegistry.ts';
import { isDraftKey } from '../planRegistry.ts';
import { readProtection } from '../protection.ts';
import { watchWithProgress } from '../watchWithProgress.ts';
import { askGuestSecrets } from './askGuestSecrets.ts';
import { deletionConfirmation, finishDeletions, previewDeletions } from './deleteAtOnce.ts';
import { intentCommandMessages } from './intentCommandMessages.ts';
import { chooseDocument } from './planDocument.ts';
import { turnOnWrites } from './toggleWrites.ts';

/** Commands that apply the plan of an intent document and cancel the resulting run. */

/**
 * Applies the current plan after the confirmation that the cluster's protection level requires. On a read-only cluster,
 * one typed confirmation also enables write access.
 */
export async function applyPlan(context: FlowContext, argument: unknown): Promise<void> {
  const intentDocument = await chooseDocument(
    context,
    argument,
    intentCommandMessages.selectDocumentToApply(),
  );
  if (intentDocument === undefined) return;
  const { session } = intentDocument;
  await context.plans.openPage(intentDocument);
  let confirmed: PlanReply | null = null;
  if (session.plan !== null && needsOnlyWriteAccess(session.plan, session.blockers())) {
    const shown = session.plan;
    if (await turnOnWrites(context, session.plannedCluster()?.id, shown)) confirmed = shown;
    // Enabling write access replaces the plan, so the same plan means that the user canceled.
    else if (session.plan === shown) return;
  }
  if (await reportIfBlocked(context, intentDocument)) return;
  const { plan } = session;
  const cluster = session.plannedCluster();
  if (plan === null || cluster === null) return;
  // A draft is confirmed on its page as in its command's dialog.
  const level =
    (await readProtection(context, cluster.id)) ?? (isDraftKey(intentDocument.key) ? 'guarded' : null);
  const { name } = cluster.record;
  const displayName = session.plannedClusterName() ?? undefined;
  const access = readAccessTo(context, cluster);
  const deletions = await previewDeletions(access, plan);
  const nowMs = context.clock.now() - context.model.clockOffsetMs(cluster.connection.id);
  const confirmation =
    deletions.length === 0
      ? applyConfirmation(plan, name, level, session.validForMs(), displayName)
      : deletionConfirmation(plan, deletions, { name, displayName, level }, nowMs);
  const isConfirmed =
    deletions.length === 0 &&
    confirmed !== null &&
    deepEqual(confirmedFacts(confirmed), confirmedFacts(plan));
  if (!isConfirmed && !(await context.host.confirm(confirmation))) return;
  const run = await applyConfirmedPlan(context, intentDocument, plan);
  if (run === null) return;
  if (deletions.length > 0 && isRunSuccessful(run)) return finishDeletions(context, access, run, deletions);
  if (await openOnlyRequest(context, intentDocument, run))
    void context.host.notify('info', runResultText(run));
  else await showRunResult(context, intentDocument, run);
}

/** The hash covers the changes and the state of their guests, but not the warnings. */
function confirmedFacts({ cluster, plan_hash: hash, verdicts }: PlanReply): unknown {
  return [cluster, hash, verdicts.map(warningsOf)];
}

/** In the demo, whose user is also the second person, continues from a visible run to its only request. */
async function openOnlyRequest(
  { host, plans, poller }: FlowContext,
  intentDocument: PlanDocument,
  run: IntentRun,
): Promise<boolean> {
  const connection = intentDocument.session.plannedCluster()?.connection;
  const [requestId, ...others] = run.results.flatMap((item) => item.deletion_request_id ?? []);
  if (connection?.kind !== 'demo' || requestId === undefined || others.length > 0) return false;
  if (!isRunSuccessful(run) || !plans.isVisible(intentDocument)) return false;
  await poller.refresh();
  await host.runCommand('proxbox.deletion.open', { connectionId: connection.id, requestId });
  return true;
}

/**
 * Applies the plan that the user has confirmed, and shows its progress. Resolves to the finished run. Resolves to `null`
 * if the plan was rejected or the user stopped watching, in which case the page continues to track the run.
 */
export async function applyConfirmedPlan(
  context: FlowContext,
  intentDocument: PlanDocument,
  plan: PlanReply,
): Promise<IntentRun | null> {
  const { session } = intentDocument;
  const secrets = await askGuestSecrets(
    context.host,
    session.plannedCluster()?.id ?? '',
    session.secretNames(),
  );
  if (secrets === null) return null;
  // The plan may have been replaced while the dialog was open. Apply only the plan that was confirmed.
  if (session.plan !== plan)
    throw new PlanError(intentCommandMessages.planReplaced({ document: documentLabel(intentDocument) }));
  if (await reportIfBlocked(context, intentDocument)) return null;
  let follower: RunFollower;
  try {
    follower = await session.apply(secrets);
  } catch (error) {
    await showFailure(
      context,
      intentDocument,
      error instanceof Error ? error.message : hostMessages.unexpectedError(),
    );
    return null;
  }
  return showRunProgress(context, intentDocument, follower);
}

/** Cancels the steps of a document's run that have not started yet. */
export async function cancelRemainingSteps(context: FlowContext, argument: unknown): Promise<void> {
  const running = context.plans.all.filter(({ session }) => session.follower?.isFinished === false);
  const [only] = running;
  const intentDocument =
    argument === undefined && running.length === 1
      ? only
      : await chooseDocument(context, argument, intentCommandMessages.selectDocumentToCancel());
  const follower = intentDocument?.session.follower;
  if (intentDocument === undefined) return;
  if (follower == null || follower.isFinished)
    throw new PlanError(intentCommandMessages.nothingToCancel({ document: documentLabel(intentDocument) }));
  await follower.cancelRemaining();
}

/** Shows a run's progress. Resolves to the finished run, or to `null` if the user stopped watching. */
export async function showRunProgress(
  context: FlowContext,
  intentDocument: PlanDocument,
  follower: RunFollower,
): Promise<IntentRun | null> {
  const connectionId = intentDocument.session.plannedCluster()?.connection.id;
  const watchResult = await watchWithProgress(
    context,
    intentCommandMessages.applying({ cluster: plainText(follower.snapshot().cluster, 60) }),
    {
      isOnPage: context.host.activePageKey('proxbox.plan') !== undefined,
      label: documentLabel(intentDocument),
      ended: follower.waitForEnd(),
      task: () => (connectionId === undefined ? null : taskOfRun(connectionId, follower.run)),
      progress: {
        read: () => progressOf(follower),
        onDidChange: follower.onDidChange,
        cancel: () => {
          void context.plans.openPage(intentDocument);
          follower
            .cancelRemaining()
            .catch((error: unknown) =>
              showFailure(
                context,
                intentDocument,
                error instanceof Error ? error.message : hostMessages.unexpectedError(),
              ),
            );
        },
      },
    },
  );
  // Show any new approval requests and activity immediately.
  void context.poller.refresh();
  return watchResult === 'ended' && follower.run?.state === 'done' ? follower.run : null;
}

/** Returns a progress message, such as "1 of 3, VM 141", and the percentage completed. */
function progressOf(follower: RunFollower): { readonly message: string; readonly percent: number } {
  const items = follower.run?.results ?? [];
  const finishedCount = items.filter(isItemFinished).length;
  const current = items.find(({ status }) => status === 'running');
  const { failure, isCanceling } = follower.snapshot();
  const parts = [
    hostMessages.progressCount({ done: finishedCount, total: items.length }),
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
  context: FlowContext,
  intentDocument: PlanDocument,
  run: IntentRun,
): Promise<void> {
  const text = `${documentLabel(intentDocument)}: ${runResultText(run)}`;
  const hasSucceeded = isRunSuccessful(run);
  if (hasSucceeded && context.plans.isVisible(intentDocument)) return;

  const connectionId = intentDocument.session.plannedCluster()?.connection.id;
  const task = connectionId === undefined ? null : taskOfRun(connectionId, run);
  const choice = await context.host.notify(hasSucceeded ? 'info' : 'warning', text, {
    openRun: intentCommandMessages.openRun(),
    openTaskLog: task === null ? null : hostMessages.openTaskLog(),
    copyReport: intentCommandMessages.copyReport(),
  });
  if (choice === 'openTaskLog') await context.host.runCommand('proxbox.intent.openTaskLog', task);
  if (choice === 'openRun') await context.plans.openPage(intentDocument);
  if (choice === 'copyReport') await context.host.copy(intentDocument.session.view().run?.report ?? text);
}

/** If the plan cannot be applied, shows the reason and returns `true`. */
async function reportIfBlocked(context: FlowContext, intentDocument: PlanDocument): Promise<boolean> {
  const [blocker] = intentDocument.session.blockers();
  if (blocker === undefined) return false;
  await showFailure(
    context,
    intentDocument,
    intentCommandMessages.notApplied({ document: documentLabel(intentDocument), reason: blocker.text }),
    blocker,
  );
  return true;
}

async function showFailure(
  context: FlowContext,
  intentDocument: PlanDocument,
  message: string,
  blocker?: ApplyBlocker,
): Promise<void> {
  const choice = await context.host.notify('error', message, buttonFor(blocker));
  const clusterId = intentDocument.session.plannedCluster()?.id;
  if (choice === 'planAgain') await context.host.runCommand('proxbox.intent.plan', intentDocument.key);
  if (choice === 'openHaStatus') await context.host.runCommand('proxbox.cluster.openHaStatus', clusterId);
  if (choice === 'manageTrust') await context.host.runCommand('workbench.trust.manage');
}

function buttonFor(blocker: ApplyBlocker | undefined): Buttons<'openHaStatus' | 'manageTrust' | 'planAgain'> {
  switch (blocker?.code) {
    case 'noQuorum':
    case 'quorumUnknown':
      return { openHaStatus: hostMessages.openHaStatus() };
    case 'restrictedMode':
      return { manageTrust: intentCommandMessages.manageTrust() };
    default:
      return { planAgain: intentCommandMessages.planAgain() };
  }
}

/** Returns a label such as "shop.proxbox-intent.yaml for lab". */
function documentLabel({ fileName, session }: PlanDocument): string {
  const name = plainText(fileName, 100);
  const cluster = session.plannedClusterName();
  return cluster === null
    ? name
    : intentCommandMessages.documentForCluster({ file: name, cluster: plainText(cluster, 60) });
}
