import { systemClock } from '../../../base/clock.ts';
import type { IntentRun } from '../../../contract/intent/run.ts';
import type { Guest } from '../../../contract/model/guest.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import { operationLabels } from '../../../domain/text/verbWords.ts';
import { intentSentence } from '../../../ui/changes/intentErrors.ts';
import { changeLabel } from '../../../ui/changes/planWords.ts';
import { haMeaning, moveStops } from '../../../ui/operations/haMeaning.ts';
import { missingGuest } from '../../../ui/operations/missingGuest.ts';
import { operateConfirmation } from '../../../ui/operations/operateConfirmation.ts';
import { type GuestRowOperation, inapplicableReason, isHaOperation } from '../../../ui/operations/operateGate.ts';
import { inRunOrder } from '../../../ui/operations/runOrder.ts';
import type { WriteViews } from '../../deletion/writeViews.ts';
import { confirmed } from '../../intent/typedConfirmation.ts';
import { showWarning } from '../../messages.ts';
import { protectionOf } from '../../settings/protectionSetting.ts';
import { OperatorError } from '../commandRegistry.ts';
import { accessCluster } from './clusterAccess.ts';
import { followOperation, type Operation } from './followOperation.ts';
import { haOptionPrompts } from './haOptions.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';
import { requirePossible } from './requirePossible.ts';
import { type UntypedOptionsPrompt, createOptionsPrompt } from './verbOptions.ts';

/** Runs an operation on guests, with one run per cluster, after prompting for its options and confirmation. */
export async function operateGuests(
  views: WriteViews,
  verb: GuestRowOperation,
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
    const why = inapplicableReason(verb, guest);
    if (why !== null)
      rejections.push(
        operationCommandMessages.notPossibleFor({
          operation: operationLabels[verb].title,
          guest: changeLabel(guest),
          reason: why,
        }),
      );
    else byCluster.set(clusterId, [...(byCluster.get(clusterId) ?? []), guest]);
  }
  if (byCluster.size === 0)
    throw new OperatorError(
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
      operateCluster(views, verb, clusterId, inRunOrder(verb, guests)),
    ),
  );
}

async function operateCluster(
  views: WriteViews,
  verb: GuestRowOperation,
  clusterId: string,
  guests: readonly Guest[],
): Promise<void> {
  const { model } = views.services;
  const entry = model.clusterEntry(clusterId);
  if (entry === undefined) return;
  const name = clusterDisplayName(model, entry);
  const isHa = isHaOperation(verb);
  const access = await accessCluster(
    views,
    clusterId,
    operationLabels[verb].title,
    isHa ? 'manage_ha' : 'operate_guests',
  );
  const [only, ...others] = guests;
  if (access === null || only === undefined) return;
  const { active, connection, cluster } = access;
  const { title } = operationLabels[verb];
  const subjects = guests.map(({ vmid, name }) => ({ verb, vmid, name }));
  const prompt: UntypedOptionsPrompt | undefined = isHa ? haOptionPrompts(model, clusterId)[verb] : createOptionsPrompt(verb);
  if (prompt !== undefined) await requirePossible(access, title, subjects);
  const options =
    prompt === undefined ? {} : await runPrompt(() => prompt(active, [only, ...others]), connection.name);
  if (options === undefined) return;
  const meaning = isHa
    ? haMeaning(model, clusterId, { verb, guests, options }, systemClock.now())
    : // Containers cannot be migrated live.
      verb === 'migrate'
      ? { stops: moveStops('migrate_with_ha', guests) }
      : {};
  const question = operateConfirmation(verb, guests, name, protectionOf(clusterId), meaning);
  const steps = subjects.map((subject) => ({ ...subject, options }));
  if (question !== null) {
    await requirePossible(access, title, steps);
    if (!(await confirmed(question))) return;
  }
  const operation: Operation = {
    connection,
    cluster,
    steps,
    doing: operationLabels[verb].progressTitle,
    whom:
      guests.length === 1 ? changeLabel(only) : operationCommandMessages.guestCount({ count: guests.length }),
    isCancellable: guests.length > 1 || operationLabels[verb].isCancellable === true,
  };
  await followOperation(views, {
    ...operation,
    report: (run, summary) => offerProtectedBackup(views, operation, run, summary),
  });
}

/**
 * Offers a protected backup for guests whose storage is at its backup limit, as is usual with a nightly job. Resolves
 * to `false` if no step failed for that reason.
 */
async function offerProtectedBackup(
  views: WriteViews,
  operation: Operation,
  { results }: IntentRun,
  summary: string,
): Promise<boolean> {
  const steps = operation.steps
    .filter((_step, index) => results[index]?.reason === 'backup_limit')
    .map((step) => ({ ...step, options: { ...step.options, protected: true } }));
  if (steps.length === 0) return false;
  if ((await showWarning(summary, operationCommandMessages.createProtectedBackup())) !== undefined)
    await followOperation(views, { ...operation, steps });
  return true;
}

/** Runs a prompt, and converts any aggregator error into a user-facing error. */
async function runPrompt<T>(prompt: () => Promise<T>, connectionName: string): Promise<T> {
  try {
    return await prompt();
  } catch (error) {
    throw error instanceof OperatorError ? error : new OperatorError(intentSentence(error, connectionName));
  }
}
