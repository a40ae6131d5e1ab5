import type { Clock } from '../../../../base/clock.ts';
import { forEachBounded } from '../../../../base/forEachBounded.ts';
import { redactText } from '../../../../base/redact.ts';
import { permissionParams } from '../../../../contract/access/permissionMessages.ts';
import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import { type Finding, worstFirst } from '../../../../contract/operate/finding.ts';
import {
  about,
  distinct,
  type ExplainedFinding,
  explanationsOf,
} from '../../../../contract/operate/findingCatalog.ts';
import type { OperationStep, StepCheck } from '../../../../contract/operate/operationRoutes.ts';
import type { OperationName } from '../../../../contract/operate/operations.ts';
import { cliCommandOf, effectsOf, operations } from '../../../../contract/operate/operations.ts';
import { blockerMessage, operationBlocker } from '../../../../contract/operate/preconditions.ts';
import type { RiskKind } from '../../../../contract/operate/risks.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { orNull } from '../../../../http/orNull.ts';
import { readObject } from '../../../../pve/values.ts';
import type { Previewer } from '../../checks/consequences/proposal.ts';
import { storageUserMessages } from '../../checks/feasibility/storageUserMessages.ts';
import { toRiskFinding } from '../../checks/findings/outageRiskFindings.ts';
import { readAddressRisks } from '../../checks/guards/duplicates/addressRisks.ts';
import { type EffectOutages, readEffectOutages } from '../../checks/guards/effectOutages.ts';
import { guardEffects } from '../../checks/guards/guardEffects.ts';
import { decideOutage, outageOf } from '../../checks/guards/nodes/outageGuard.ts';
import { refuseRisks } from '../../checks/guards/refuseRisks.ts';
import type { RetryOnStoreOutage } from '../../execution/runs/storeRetry.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { type Membership, readMembership } from '../../facts/cluster/membership.ts';
import type { ClusterApi, IntentCluster } from '../../facts/clusterAccess.ts';
import { adviceForFailedRead } from '../../facts/clusterUnreadable.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import { type ReadIntentSettings, writeBlocker } from '../../facts/intentSettings.ts';
import { findPrivilegeBlocker } from './accessFindings.ts';
import { describeRefusal } from './describeRefusal.ts';
import { guardHaMoves } from './guardHaMoves.ts';
import { NodeOfflineError, readGuestSubject } from './guestSubject.ts';
import { readMainEffects, subjectOf } from './mainEffects.ts';
import type { Operation, StepBlocker } from './operation.ts';
import { noOpResult } from './operationResults.ts';
import { operationStepMessages } from './operationStepMessages.ts';
import { hasRootCommand } from './rootCommand/pveshLine.ts';
import { rootCommandMessages } from './rootCommand/rootCommandMessages.ts';
import { followsServerStart, stoppedVmidsOf } from './storageOrder.ts';
import type { Subject, SubjectRef } from './subject.ts';

/** Checks the preconditions of operations against the live cluster. */

/** An operation with its subject and options. */
export interface ParsedStep {
  readonly name: OperationName;
  readonly operation: Operation<Subject, unknown>;
  /** The operation's options; `undefined` if not chosen yet, which skips the checks that depend on them. */
  readonly options: unknown;
  readonly acceptedRisks: readonly RiskKind[];
  readonly subject: SubjectRef;
  /** The name that the subject must have; `null` to skip this check. */
  readonly expectedName: string | null;
}

export interface CheckOptions {
  readonly cluster: IntentCluster;
  readonly actor: IntentActor;
  readonly clock: Clock;
  readonly settings: ReadIntentSettings;
  readonly withStoreRetry: RetryOnStoreOutage;
  /** Absent without a store. */
  readonly preview?: Previewer | undefined;
}

/** A step that may be sent. */
interface CheckedStep {
  readonly subject: Subject;
  /** The options to send. They differ from those of the step if a deletion is left out. */
  readonly options: unknown;
  readonly outages: EffectOutages;
  /** The operation's own risks, and the warnings of the rules that could not check it. */
  readonly cautions: readonly ExplainedFinding[];
}

/** Why a step is not sent: it cannot work, or there is nothing to do. */
export interface StepRejection {
  readonly status: 'failed' | 'skipped';
  readonly reason: string;
  readonly message: string;
  /** The subject, if it was read before the step was rejected. */
  readonly rejectedSubject?: Subject;
  readonly retryOptions?: StepBlocker['retryOptions'];
  /** Set if only its risks prevent the step. */
  readonly risky?: CheckedStep;
}

/**
 * Checks the preconditions and the risks of a step against the live cluster, and returns its subject if the step may be
 * sent. The outage of a node is decided separately, together with its claim.
 *
 * @param stoppedVmids the guests that earlier steps will stop.
 */
export async function checkStep(
  step: ParsedStep,
  checkOptions: CheckOptions,
  stoppedVmids?: ReadonlySet<number>,
): Promise<CheckedStep | StepRejection> {
  const checked = await checkPreconditions(step, checkOptions, stoppedVmids);
  if (!('subject' in checked)) return checked;
  const refusal = refuseRisks(findingsOf(checked), step.acceptedRisks);
  if (refusal === null) return checked;
  const options = step.options === undefined ? undefined : step.operation.withoutDeletion?.(step.options);
  if (options === undefined)
    return { ...rejectStep(refusal.code, refusal.message), rejectedSubject: checked.subject, risky: checked };
  const harmless = await checkStep(
    { ...step, options, operation: { ...step.operation, withoutDeletion: () => undefined } },
    checkOptions,
    stoppedVmids,
  );
  const kept = operationStepMessages.deletionOmitted.finding({ reason: refusal.message });
  return 'subject' in harmless ? { ...harmless, cautions: [kept, ...harmless.cautions] } : harmless;
}

/** Returns what the check of a step has found, with its risks. */
export function findingsOf({ outages: { stops, users }, cautions }: CheckedStep): ExplainedFinding[] {
  return [...(stops ?? []), ...(users ?? []), ...cautions];
}

async function checkPreconditions(
  step: ParsedStep,
  checkOptions: CheckOptions,
  stoppedVmids: ReadonlySet<number> | undefined,
): Promise<CheckedStep | StepRejection> {
  const { cluster, actor, settings, withStoreRetry, preview } = checkOptions;
  const { operation, options, expectedName } = step;
  const unchecked: ExplainedFinding[] = [];
  const api: ClusterApi = {
    ...cluster.api,
    unchecked,
    readWorkInProgress: () => withStoreRetry(async () => cluster.api.readWorkInProgress?.() ?? null),
  };
  const [currentActor, currentSettings] = await withStoreRetry(() =>
    Promise.all([actor.refresh(), settings()]),
  );
  if (currentActor === null)
    return rejectStep('key_revoked', operationStepMessages.keyRevoked({ actor: actor.actor }));
  if (!currentActor.has(operations[step.name].permission))
    return rejectStep(
      'permission_missing',
      operationStepMessages.permissionMissing({
        actor: actor.actor,
        ...permissionParams(operations[step.name].permission),
      }),
    );
  const readOnlyBlocker = writeBlocker(currentSettings, cluster);
  if (readOnlyBlocker !== null) return rejectStep(readOnlyBlocker.code, readOnlyBlocker.message);
  const target = {
    subject: operation.subjectKind.label(step.subject) ?? operationStepMessages.unnamedSubject(),
    cluster: cluster.key,
  };
  try {
    const probe = new ClusterProbe(api);
    const membershipPromise = readMembership(api);
    const isOffline = async (node: string): Promise<boolean> =>
      (await membershipPromise).offlineNodes.has(node);
    const [membership, subject] = await Promise.all([
      membershipPromise,
      operation.subjectKind.read(api, step.subject, isOffline),
      probe.privileges(),
    ]);
    if (subject === null)
      return rejectStep(reasonCodes.guestDeleted, operationStepMessages.subjectNotFound(target));
    const permission = operation.extraPermission?.(subject);
    if (permission !== undefined && !currentActor.has(permission))
      return rejectStep(
        'permission_missing',
        operationStepMessages.permissionMissing({ actor: actor.actor, ...permissionParams(permission) }),
      );
    if (expectedName !== null && !(await hasName(subject, expectedName, api)))
      return rejectStep(
        'guest_renamed',
        subject.name === null
          ? operationStepMessages.nameRemoved({ ...target, expected: expectedName })
          : operationStepMessages.renamed({ ...target, name: subject.name, expected: expectedName }),
        operationStepMessages.confirmIdentity(),
      );
    if (options !== undefined && (await operation.isInDesiredState(subject, options, api, null)))
      return {
        ...noOpResult(operation, subject, options),
        status: 'skipped',
        reason: reasonCodes.alreadyInState,
        rejectedSubject: subject,
      };
    const hasOptions = options !== undefined || Object.keys(operations[step.name].options).length === 0;
    const effects = hasOptions ? effectsOf(step.name, options) : [];
    const blocker =
      (await commonBlocker(step, subject, membership, api, probe)) ??
      (options === undefined ? null : await operation.blocker(subject, options, api, cluster.users)) ??
      (await withStoreRetry(() => guardEffects(effects, subject, probe))) ??
      (hasOptions
        ? await guardHaMoves(toRequestStep(step), subject, probe, { cluster: { ...cluster, api }, preview })
        : null);
    if (blocker === null) {
      const [outages, addresses, risks = []] = await Promise.all([
        readEffectOutages(probe, effectsOf(step.name, options), subject, stoppedVmids),
        orNull(readAddressRisks(probe, effects, subject)),
        hasOptions ? operation.risks?.(subject, options ?? {}, probe) : [],
      ]);
      return {
        subject,
        options,
        outages,
        cautions: distinct([...(addresses ?? []), ...risks, ...unchecked]),
      };
    }
    const offersRoot =
      blocker.code === 'token_lacks_privilege' &&
      !api.forRoot &&
      hasRootCommand(operation) &&
      'summary' in operations[step.name].cli;
    const nextStep = offersRoot ? await adviseRootCommand(step, checkOptions) : undefined;
    return {
      ...rejectStep(blocker.code, blocker.message, nextStep),
      rejectedSubject: subject,
      retryOptions: blocker.retryOptions,
    };
  } catch (error) {
    if (error instanceof NodeOfflineError)
      return rejectStep(
        'node_offline',
        blockerMessage({ code: 'node_offline', node: error.node }, step.subject),
      );
    if (!(error instanceof HttpFailure)) throw error;
    return rejectStep(
      'cluster_unreachable',
      operationStepMessages.subjectUnreadable({ ...target, error: error.message }),
      adviceForFailedRead(error),
    );
  }
}

/** Offers the command for `root`, or else says what refuses that too. */
async function adviseRootCommand(step: ParsedStep, options: CheckOptions): Promise<string | undefined> {
  const api = { ...options.cluster.api, forRoot: { unchecked: [] } };
  const checked = await checkStep(step, { ...options, cluster: { ...options.cluster, api } });
  if ('subject' in checked || checked.risky)
    return rootCommandMessages.available({ name: cliCommandOf(step.name) });
  // Some checks, such as that of a migration, need the missing privilege themselves.
  return checked.reason === 'cluster_unreachable' ? undefined : describeRefusal(checked);
}

function toRequestStep({ name: operation, subject: { vmid, name }, options }: ParsedStep): OperationStep {
  return { operation, ...(vmid !== null && { vmid }), name, options: { ...readObject(options) } };
}

/** The name of an HA resource comes from the resource list, which lacks that of a new guest for some seconds. */
async function hasName({ name, vmid }: Subject, expected: string, api: ClusterApi): Promise<boolean> {
  if (name === expected) return true;
  return vmid !== null && (await orNull(readGuestSubject(api, vmid)))?.name === expected;
}

const maxConcurrentChecks = 4;

/** Checks steps independently of each other, and returns the results in their order. */
export async function checkSteps(steps: readonly ParsedStep[], options: CheckOptions): Promise<StepCheck[]> {
  const results: StepCheck[] = [];
  const probe = new ClusterProbe(options.cluster.api);
  await forEachBounded(steps.entries(), maxConcurrentChecks, async ([index, step]) => {
    const earlier = steps.slice(0, index).map(toRequestStep);
    const checked = await checkStep(step, options, stoppedVmidsOf(earlier));
    const lacksStorage = 'reason' in checked && checked.reason === 'storage_unavailable';
    results[index] =
      lacksStorage && (await followsServerStart([...earlier, toRequestStep(step)], probe))
        ? waitingForServer(step.name, checked)
        : await toStepCheck(step, checked, options, probe);
  });
  return results;
}

function waitingForServer(name: OperationName, { rejectedSubject }: StepRejection): StepCheck {
  const finding = storageUserMessages.waitsForServer.finding();
  return {
    verdict: 'ready',
    reason: null,
    message: finding.explanation,
    notes: [finding.explanation],
    ranked_findings: about(rejectedSubject ? subjectOf(name, rejectedSubject, undefined) : null, [finding]),
  };
}

/** Returns the result of a check. If the preconditions hold, it has the step's risks and side effects. */
export async function toStepCheck(
  { name, operation, acceptedRisks }: ParsedStep,
  result: CheckedStep | StepRejection,
  checkOptions: CheckOptions,
  probe: ClusterProbe,
): Promise<StepCheck> {
  const checked = 'subject' in result ? result : (result.risky ?? result);
  if (!('subject' in checked))
    return {
      verdict: checked.status === 'failed' ? 'refused' : 'skipped',
      reason: checked.reason,
      message: redactText(describeRefusal(checked)),
      ...(checked.retryOptions && { retry_options: checked.retryOptions }),
    };
  const { subject, options, cautions } = checked;
  const { stops, users } = checked.outages;
  const outage =
    options === undefined ? undefined : outageOf(effectsOf(name, options), subject.node, acceptedRisks);
  const [own, main, decision] = await Promise.all([
    operation.findings && orNull(operation.findings(subject, probe.api, options, probe)),
    orNull(readMainEffects(name, subject, options, probe)),
    outage && decideOutage(outage, checkOptions),
  ]);
  const unread = [stops, users, own, main].includes(null) ? [rootCommandMessages.notesUnread.finding()] : [];
  if (stops === null || own === null) probe.api.forRoot?.unchecked.push(...unread);
  const outages = [...(stops ?? []), ...(users ?? [])];
  const found = distinct([...outages, ...(own ?? []), ...cautions]);
  const notes = explanationsOf(found);
  // A guest that stays down, or a risk for the cluster, is worse than the outage that the user has asked for.
  const findings = worstFirst(
    about<Finding>(subjectOf(name, subject, options), [
      ...(decision?.risks.map(toRiskFinding) ?? []),
      ...outages,
      ...(main ?? []),
      ...found.slice(outages.length),
      ...unread,
    ]),
  );
  const refusal = refuseRisks(findings, acceptedRisks);
  return {
    verdict: refusal === null ? 'ready' : 'refused',
    reason: refusal?.code ?? null,
    message: refusal?.message ?? (decision ? null : notes.join(' ') || null),
    ...((notes.length > 0 || (own != null && subject.vmid === null)) && { notes }),
    ...(decision && { risks: decision.risks }),
    ranked_findings: findings,
  };
}

/** Applies the rules that the extension also uses for its menus, then checks the token's privileges. */
async function commonBlocker(
  { name, operation, options }: ParsedStep,
  subject: Subject,
  { isQuorate }: Membership,
  api: ClusterApi,
  probe: ClusterProbe,
): Promise<StepBlocker | null> {
  const blocker = operationBlocker(name, {
    isQuorate,
    ...(await operation.subjectKind.conditions?.(subject, api)),
  });
  if (blocker !== null) return { code: blocker.code, message: blockerMessage(blocker, subject) };
  return findPrivilegeBlocker(name, subject, options, probe);
}

function rejectStep(reason: string, cause: string, nextStep?: string): StepRejection {
  const message = [
    cause,
    changeServiceMessages.stepChangedNothing(),
    ...(nextStep === undefined ? [] : [nextStep]),
  ].join(' ');
  return { status: 'failed', reason, message };
}
