import { KeyedQueue } from '../../../base/keyedQueue.ts';
import { plainText } from '../../../base/text.ts';
import type { IntentRun } from '../../../contract/intent/run.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { serversOfUser } from '../../../contract/model/storage/storageNeeds.ts';
import { mayHaveConsequences } from '../../../contract/operate/consequences.ts';
import { operations } from '../../../contract/operate/operations.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import { supportsRemedies, supportsRetention } from '../../../domain/model/writePermissions.ts';
import { operationLabelMessages } from '../../../domain/text/operationLabelMessages.ts';
import { formatIntentError } from '../../changes/intentErrors.ts';
import { formatGuestLabel } from '../../changes/planText.ts';
import { replicaRequestMessages } from '../../changes/replicaRequestMessages.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { fetchPreview, needsConfirmation } from '../../operations/consequenceText.ts';
import {
  type GuestRowOperation,
  inapplicableReason,
  isHaOperation,
} from '../../operations/operationChecks.ts';
import {
  guestOperationImpact,
  guestsLabel,
  operationConfirmation,
} from '../../operations/operationConfirmation.ts';
import { withOperationPreview } from '../../operations/operationPreview.ts';
import { placeholderGuest } from '../../operations/placeholderGuest.ts';
import { findRequiredRequest } from '../../operations/replicaRequest.ts';
import { sortForRun } from '../../operations/runOrder.ts';
import {
  acceptingShownRisks,
  canRun,
  checkAllSteps,
  confirmsWithNotes,
  mayHaveWarnings,
  stepFindings,
} from '../../operations/stepChecks.ts';
import { withHaSteps } from '../../operations/withHaSteps.ts';
import { isWarningFinding } from '../../preview/toPreview.ts';
import { submitRequest } from '../approvals/submitRequest.ts';
import type { FlowContext } from '../flowContext.ts';
import { readProtection } from '../protection.ts';
import { type ClusterAccess, checkClusterAccess } from './clusterAccess.ts';
import { haOptionPrompts } from './haOptionPrompts.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';
import { createOptionsPrompt, type OptionsPrompt } from './optionPrompts.ts';
import { preflightSteps } from './preflight.ts';
import { describeSkipped, reasonToSkip, type SkippedGuest } from './skippedGuests.ts';
import { type RunRequest, startAndTrackRun } from './trackRun.ts';

/** Commands that run an operation, such as start or migrate, on one or more guests. */

/** State that is shared by the per-cluster runs of one command. */
interface Batch {
  readonly guestCount: number;
  /** The options that the command's row supplied. The user is not asked for them. */
  readonly presetOptions: Readonly<Record<string, unknown>> | undefined;
  /** The second operation of the button. */
  readonly followUp: string | undefined;
  /** Serializes the prompts, because VS Code would dismiss one cluster's prompt when it shows the next. */
  readonly prompts: KeyedQueue;
  /** Canceling the prompt for one cluster also skips the clusters that follow. */
  isCanceled: boolean;
}

/** Runs an operation on guests, with one run per cluster, after prompting for its options and confirmation. */
export async function runGuestOperation(
  context: FlowContext,
  operation: GuestRowOperation,
  guestIds: readonly string[],
  presetOptions?: Batch['presetOptions'],
  followUp?: string,
): Promise<void> {
  const { model } = context;
  const byCluster = new Map<string, Guest[]>();
  const skipped: SkippedGuest[] = [];
  for (const id of guestIds) {
    // An HA resource can outlive its guest. In that case the resource row represents the guest.
    const resource = model.resource(id);
    const guest = model.guest(id) ?? (resource === undefined ? undefined : placeholderGuest(resource));
    const clusterId = model.clusterIdOf(id);
    if (guest == null || clusterId === undefined) continue;
    const reason =
      inapplicableReason(operation, guest) ??
      (guestIds.length > 1 ? reasonToSkip(model, operation, id) : null);
    if (reason !== null) skipped.push({ guest, reason });
    else byCluster.set(clusterId, [...(byCluster.get(clusterId) ?? []), guest]);
  }
  const skippedText = describeSkipped(operation, skipped);
  if (byCluster.size === 0)
    throw new UserFacingError(skippedText || operationCommandMessages.guestsNotFound());
  if (skippedText !== '') void context.host.notify('warning', skippedText);
  if (operation === 'snapshot' || operation === 'clone')
    return openOperationForm(context, operation, byCluster);
  const batch: Batch = {
    guestCount: guestIds.length - skipped.length,
    presetOptions,
    followUp,
    prompts: new KeyedQueue(),
    isCanceled: false,
  };
  await Promise.all(
    [...byCluster].map(([clusterId, guests]) =>
      runOnCluster(
        context,
        operation,
        clusterId,
        sortForRun(operation, guests, ({ vmid }) =>
          serversOfUser(context.model.cluster(clusterId)?.checks?.servedStorages ?? [], vmid),
        ),
        batch,
      ),
    ),
  );
}

/** Opens the form of an operation for the guests in the clusters that the user may change. */
async function openOperationForm(
  context: FlowContext,
  operation: 'snapshot' | 'clone',
  byCluster: ReadonlyMap<string, readonly Guest[]>,
): Promise<void> {
  const { model, host } = context;
  const permitted = await Promise.all(
    [...byCluster].map(async ([clusterId, guests]) =>
      (await checkClusterAccess(context, clusterId, operations[operation].title, operation)) === null
        ? []
        : guests.map(({ vmid }) => model.guestId(clusterId, vmid)),
    ),
  );
  const [id, ...others] = permitted.flat();
  if (id === undefined) return;
  await host.form(
    others.length === 0
      ? { kind: operation, subject: id }
      : { kind: operation, subject: 'selection', presets: { guests: [id, ...others].join(' ') } },
  );
}

/** Prompts for the options and the confirmation on one cluster. Resolves to `null` if there is nothing to run. */
async function promptForSteps(
  context: FlowContext,
  operation: GuestRowOperation,
  { clusterId, access }: { readonly clusterId: string; readonly access: ClusterAccess },
  guests: readonly Guest[],
  { guestCount, presetOptions, followUp }: Batch,
): Promise<RunRequest['steps'] | null> {
  const { model } = context;
  const entry = model.clusterEntry(clusterId);
  const [first, ...others] = guests;
  if (entry === undefined || first === undefined) return null;
  const name = clusterDisplayName(model, entry);
  const isHa = isHaOperation(operation);
  const { active, connection } = access;
  const { title } = operations[operation];
  const baseSteps = guests.map(({ vmid, name }) => ({ operation, vmid, name }));
  // An older server rejects `at_limit`.
  const { at_limit: _, ...olderPresets } = presetOptions ?? {};
  const knownPresets = supportsRemedies(model.permissions(entry.connection.id))
    ? presetOptions
    : olderPresets;
  const prompt: OptionsPrompt | undefined = isHa
    ? haOptionPrompts(context, clusterId)[operation]
    : createOptionsPrompt(context, operation, title, knownPresets);
  if (prompt !== undefined) await preflightSteps(access, title, baseSteps);
  const options =
    prompt === undefined || (isHa && presetOptions !== undefined)
      ? (presetOptions ?? {})
      : await runPrompt(() => prompt(active, [first, ...others]), connection.name);
  if (options === undefined) return null;
  const request = await runPrompt(
    () => findRequiredRequest(active.intent, operation, guests, options),
    connection.name,
  );
  if (request !== null) {
    await submitRequest(
      context,
      access,
      request,
      replicaRequestMessages.command({ guest: formatGuestLabel(first) }),
    );
    return null;
  }
  let steps = baseSteps.map((baseStep) => ({ ...baseStep, options }));
  if (
    (operation === 'enable_backup_job' || operation === 'add_to_backup_job') &&
    supportsRetention(model.permissions(connection.id))
  ) {
    const checks = await runPrompt(
      () => checkAllSteps(active.intent, access.cluster, steps),
      connection.name,
    );
    if ('job' in options && checks.some(({ reason }) => reason === 'shorter_retention')) {
      const presets: Record<string, string> =
        operation === 'enable_backup_job'
          ? { enable: 'true' }
          : { guests: guests.map(({ vmid }) => vmid).join(' ') };
      await context.host.form({ kind: 'retention', subject: `${clusterId}/${options.job}`, presets });
      return null;
    }
    const { message, retry_options: retry } = checks.find((check) => check.retry_options !== undefined) ?? {};
    if (retry?.without !== undefined) {
      const enable = operationLabelMessages.enableJobWithout({ without: retry.without });
      const question = operationCommandMessages.enableWithout({ without: retry.without });
      if ((await context.host.ask(question, plainText(message ?? '', 1_000), { enable })) === undefined)
        return null;
      steps = steps.map((step) => ({ ...step, options: { ...options, ...retry } }));
    }
  }
  const withHa = followUp === 'add_to_ha' ? await withHaSteps(model, entry, active.intent, steps) : null;
  const effects = guestOperationImpact(operation, guests, options, guestCount);
  // A button that supplies the options must not start the operation unseen.
  const isAlwaysConfirmed =
    withHa !== null || confirmsWithNotes(operation) || (!isHa && presetOptions !== undefined);
  // Only a confirmation needs the checks, because the run repeats them.
  const needsChecks =
    isAlwaysConfirmed || operationConfirmation(operation, guests, name, null, effects) !== null;
  const review =
    needsChecks && withHa === null && mayHaveConsequences({ operation })
      ? await active.intent.reviewSteps(access.cluster, steps).catch(() => null)
      : null;
  const preview =
    withHa?.preview ?? review?.preview ?? (await fetchPreview(active.intent, access.cluster, steps));
  const readChecks = () => checkAllSteps(active.intent, access.cluster, steps);
  // A failed check must not prevent a stop. Other operations cannot be described without it.
  const checks =
    review?.results ??
    (confirmsWithNotes(operation)
      ? await runPrompt(readChecks, connection.name)
      : needsChecks || needsConfirmation(operation, preview) || steps.some(mayHaveWarnings)
        ? await readChecks().catch(() => null)
        : []);
  const hasWarnings =
    isAlwaysConfirmed ||
    stepFindings(checks?.filter(canRun) ?? []).some(isWarningFinding) ||
    needsConfirmation(operation, preview);
  const level = await readProtection(context, clusterId);
  const question = operationConfirmation(operation, guests, name, level, { ...effects, hasWarnings });
  if (question === null) return steps;
  await preflightSteps(access, title, steps, checks ?? []);
  const confirmation = withOperationPreview(
    question,
    { operation, guests, impact: effects, checks, consequences: preview },
    { nowMs: context.clock.now() - model.clockOffsetMs(connection.id), remarks: withHa ? [withHa.note] : [] },
  );
  return (await context.host.confirm(confirmation))
    ? (withHa?.steps ?? acceptingShownRisks(steps, checks ?? []))
    : null;
}

async function runOnCluster(
  context: FlowContext,
  operation: GuestRowOperation,
  clusterId: string,
  guests: readonly Guest[],
  batch: Batch,
): Promise<void> {
  const { title, progressTitle, isCancellable } = operations[operation];
  const access = await checkClusterAccess(context, clusterId, title, operation);
  if (access === null) return;
  if (operation === 'create_backup_job') {
    const presets = {
      guests: guests.map(({ vmid }) => vmid).join(' '),
      now: String(batch.followUp === 'backup'),
    };
    return context.host.form({ kind: 'backup-job', subject: clusterId, presets });
  }
  const steps = await batch.prompts.run('', async () => {
    if (batch.isCanceled) return null;
    const answer = await promptForSteps(context, operation, { clusterId, access }, guests, batch);
    batch.isCanceled = answer === null;
    return answer;
  });
  if (steps === null) return;
  const { connection, cluster } = access;
  const request: RunRequest = {
    connection,
    cluster,
    steps,
    progressTitle,
    targetLabel: guestsLabel(guests),
    isCancellable: guests.length > 1 || isCancellable === true,
  };
  await startAndTrackRun(context, {
    ...request,
    report: (run, summary) => promptForProtectedBackup(context, request, run, summary),
  });
}

/**
 * Offers a protected backup for guests whose storage is at its backup limit, as is usual with a nightly job. Resolves
 * to `false` if no step failed for that reason.
 */
async function promptForProtectedBackup(
  context: FlowContext,
  request: RunRequest,
  { results }: IntentRun,
  summary: string,
): Promise<boolean> {
  const steps = request.steps
    .filter((_step, index) => results[index]?.reason === 'backup_limit')
    .map((step) => ({ ...step, options: { ...step.options, protected: true } }));
  if (steps.length === 0) return false;
  if (
    (await context.host.notify('warning', summary, {
      create: operationCommandMessages.createProtectedBackup(),
    })) !== undefined
  )
    await startAndTrackRun(context, { ...request, steps });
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
