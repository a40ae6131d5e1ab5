import { systemClock } from '../../../base/clock.ts';
import type { IntentRun } from '../../../contract/intent/run.ts';
import type { Guest } from '../../../contract/model/guest.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import { operationLabels } from '../../../domain/text/operationLabels.ts';
import { formatIntentError } from '../../../ui/changes/intentErrors.ts';
import { changeLabel } from '../../../ui/changes/planText.ts';
import { haImpact, migrationDowntime } from '../../../ui/operations/haImpact.ts';
import { missingGuest } from '../../../ui/operations/missingGuest.ts';
import {
  type GuestRowOperation,
  inapplicableReason,
  isHaOperation,
} from '../../../ui/operations/operationChecks.ts';
import { operationConfirmation } from '../../../ui/operations/operationConfirmation.ts';
import { sortForRun } from '../../../ui/operations/runOrder.ts';
import type { ChangeViews } from '../../changes/changeViews.ts';
import { showWarning } from '../../dialogs.ts';
import { requestConfirmation } from '../../intent/typedConfirmation.ts';
import { getProtection } from '../../settings/protectionSetting.ts';
import { UserFacingError } from '../commandRegistry.ts';
import { checkClusterAccess } from './clusterAccess.ts';
import { haOptionPrompts } from './haOptionPrompts.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';
import { createOptionsPrompt, type UntypedOptionsPrompt } from './optionPrompts.ts';
import { preflightSteps } from './preflight.ts';
import { type RunRequest, startAndTrackRun } from './trackRun.ts';

/** Runs an operation on guests, with one run per cluster, after prompting for its options and confirmation. */
export async function runGuestOperation(
  views: ChangeViews,
  operation: GuestRowOperation,
  guestIds: readonly string[],
): Promise<void> {
  const { model } = views.services;
  const byCluster = new Map<string, Guest[]>();
  const rejections: string[] = [];
  for (const id of guestIds) {
    // An HA resource can outlive its guest. In that case the resource row represents the guest.
    const resource = model.resource(id);
    const guest = model.guest(id) ?? (resource === undefined ? undefined : missingGuest(resource));
    const clusterId = model.clusterIdOf(id);
    if (guest == null || clusterId === undefined) continue;
    const rejection = inapplicableReason(operation, guest);
    if (rejection !== null)
      rejections.push(
        operationCommandMessages.notPossibleFor({
          operation: operationLabels[operation].title,
          guest: changeLabel(guest),
          reason: rejection,
        }),
      );
    else byCluster.set(clusterId, [...(byCluster.get(clusterId) ?? []), guest]);
  }
  if (byCluster.size === 0)
    throw new UserFacingError(
      rejections.length === 0
        ? operationCommandMessages.guestsNotFound()
        : [
            rejections[0],
            ...(rejections.length > 1
              ? [operationCommandMessages.moreRejected({ count: rejections.length - 1 })]
              : []),
          ].join(' '),
    );
  await Promise.all(
    [...byCluster].map(([clusterId, guests]) =>
      runOnCluster(views, operation, clusterId, sortForRun(operation, guests)),
    ),
  );
}

async function runOnCluster(
  views: ChangeViews,
  operation: GuestRowOperation,
  clusterId: string,
  guests: readonly Guest[],
): Promise<void> {
  const { model } = views.services;
  const entry = model.clusterEntry(clusterId);
  if (entry === undefined) return;
  const name = clusterDisplayName(model, entry);
  const isHa = isHaOperation(operation);
  const access = await checkClusterAccess(
    views,
    clusterId,
    operationLabels[operation].title,
    isHa ? 'manage_ha' : 'operate_guests',
  );
  const [only, ...others] = guests;
  if (access === null || only === undefined) return;
  const { active, connection, cluster } = access;
  const { title } = operationLabels[operation];
  const subjects = guests.map(({ vmid, name }) => ({ verb: operation, vmid, name }));
  const prompt: UntypedOptionsPrompt | undefined = isHa
    ? haOptionPrompts(model, clusterId)[operation]
    : createOptionsPrompt(operation);
  if (prompt !== undefined) await preflightSteps(access, title, subjects);
  const options =
    prompt === undefined ? {} : await runPrompt(() => prompt(active, [only, ...others]), connection.name);
  if (options === undefined) return;
  const effects = isHa
    ? haImpact(model, clusterId, { verb: operation, guests, options }, systemClock.now())
    : // Containers cannot be migrated live.
      operation === 'migrate'
      ? { downtime: migrationDowntime('migrate_with_ha', guests) }
      : {};
  const confirmation = operationConfirmation(operation, guests, name, getProtection(clusterId), effects);
  const steps = subjects.map((subject) => ({ ...subject, options }));
  if (confirmation !== null) {
    await preflightSteps(access, title, steps);
    if (!(await requestConfirmation(confirmation))) return;
  }
  const request: RunRequest = {
    connection,
    cluster,
    steps,
    progressTitle: operationLabels[operation].progressTitle,
    targetLabel:
      guests.length === 1 ? changeLabel(only) : operationCommandMessages.guestCount({ count: guests.length }),
    isCancellable: guests.length > 1 || operationLabels[operation].isCancellable === true,
  };
  await startAndTrackRun(views, {
    ...request,
    report: (run, summary) => offerProtectedBackup(views, request, run, summary),
  });
}

/**
 * Offers a protected backup for guests whose storage is at its backup limit, as is usual with a nightly job. Resolves
 * to `false` if no step failed for that reason.
 */
async function offerProtectedBackup(
  views: ChangeViews,
  request: RunRequest,
  { results }: IntentRun,
  summary: string,
): Promise<boolean> {
  const steps = request.steps
    .filter((_step, index) => results[index]?.reason === 'backup_limit')
    .map((step) => ({ ...step, options: { ...step.options, protected: true } }));
  if (steps.length === 0) return false;
  if ((await showWarning(summary, operationCommandMessages.createProtectedBackup())) !== undefined)
    await startAndTrackRun(views, { ...request, steps });
  return true;
}

/** Runs a prompt, and converts any aggregator error into a user-facing error. */
async function runPrompt<T>(prompt: () => Promise<T>, connectionName: string): Promise<T> {
  try {
    return await prompt();
  } catch (error) {
    throw error instanceof UserFacingError
      ? error
      : new UserFacingError(formatIntentError(error, connectionName));
  }
}
