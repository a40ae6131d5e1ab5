import { forEachBounded } from '../../../base/boundedWork.ts';
import { redactText } from '../../../base/redact.ts';
import type { StepCheck } from '../../../contract/operate/operateRoutes.ts';
import { blockerMessage, operationBlocker } from '../../../contract/operate/preconditions.ts';
import { requiredPrivileges } from '../../../contract/operate/privileges.ts';
import type { OperationName } from '../../../contract/operate/verbs.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import type { GuardedStep } from '../approvals/snapshotGuard.ts';
import { changeServiceMessages } from '../changeServiceMessages.ts';
import type { IntentActor } from '../intentActor.ts';
import type { ClusterApi, IntentCluster } from '../intentCluster.ts';
import { type ReadIntentSettings, writeBlocker } from '../intentSettings.ts';
import { preflightMessages } from '../preflight/preflightMessages.ts';
import { lackFindings } from '../preflight/rightsFindings.ts';
import { ClusterProbe } from '../probe/clusterProbe.ts';
import { type Membership, readMembership } from '../probe/membership.ts';
import type { Patiently } from '../runs/patience.ts';
import { NodeOffline } from './operatedGuest.ts';
import { alreadySo } from './operationEnd.ts';
import { operationStepMessages } from './operationStepMessages.ts';
import type { Subject, SubjectName } from './subject.ts';
import type { Operation, StepBlocker } from './verb.ts';

/** Checks the preconditions of operations against the live cluster. */

/** An operation with its subject and options. */
export interface ReadStep {
  readonly name: OperationName;
  readonly operation: Operation<Subject, unknown>;
  /** `undefined` if they are not chosen yet, in which case checks that depend on them are skipped. */
  readonly options: unknown;
  readonly subject: SubjectName;
  /** The name that the subject must have; `null` if any will do. */
  readonly expectedName: string | null;
}

export interface CheckOptions {
  readonly cluster: IntentCluster;
  readonly actor: IntentActor;
  readonly settings: ReadIntentSettings;
  readonly patiently: Patiently;
  /** Why an open approval request prevents the step; `null` if none does. */
  readonly approvalBlocker?: (cluster: string, step: GuardedStep) => Promise<StepBlocker | null>;
}

/** Why a step is not sent: it cannot work, or there is nothing to do. */
export interface Halt {
  readonly status: 'failed' | 'skipped';
  readonly reason: string;
  readonly message: string;
}

/** Checks every precondition of a step against the live cluster, and returns its subject if the step may be sent. */
export async function checkStep(
  step: ReadStep,
  { cluster, actor, settings, patiently, approvalBlocker }: CheckOptions,
): Promise<{ readonly subject: Subject } | Halt> {
  const { operation, options, expectedName } = step;
  const { api } = cluster;
  const [person, switches] = await patiently(() => Promise.all([actor.renewed(), settings()]));
  if (person === null) return halt('key_revoked', operationStepMessages.keyRevoked({ actor: actor.actor }));
  if (!person.has(operation.on.permission))
    return halt(
      'permission_missing',
      operationStepMessages.permissionMissing({ actor: actor.actor, permission: operation.on.permission }),
    );
  const readOnly = writeBlocker(switches, cluster);
  if (readOnly !== null) return halt(readOnly.code, readOnly.message);
  const target = {
    subject: operation.on.label(step.subject) ?? operationStepMessages.unnamedSubject(),
    cluster: cluster.key,
  };
  try {
    const probe = new ClusterProbe(api);
    const membershipPromise = readMembership(api);
    const isOffline = async (node: string): Promise<boolean> => (await membershipPromise).offlineNodes.has(node);
    const [membership, subject] = await Promise.all([
      membershipPromise,
      operation.on.read(api, step.subject, isOffline),
      probe.privileges(),
    ]);
    if (subject === null) return halt('guest_gone', operationStepMessages.subjectGone(target));
    if (expectedName !== null && subject.name !== expectedName)
      return halt(
        'guest_renamed',
        subject.name === null
          ? operationStepMessages.nameRemoved({ ...target, expected: expectedName })
          : operationStepMessages.renamed({ ...target, name: subject.name, expected: expectedName }),
        operationStepMessages.confirmIdentity(),
      );
    if (options !== undefined && (await operation.isSo(subject, options, api, null)))
      return { ...alreadySo(operation, subject, options), status: 'skipped', reason: 'already_so' };
    const guardedStep: GuardedStep = { verb: step.name, vmid: subject.vmid, options };
    const blocker =
      (await sharedBlocker(step, subject, membership, api, probe)) ??
      (options === undefined
        ? null
        : ((await operation.blocker(subject, options, api)) ??
          (await patiently(async () => approvalBlocker?.(cluster.key, guardedStep))) ??
          null));
    return blocker === null ? { subject } : halt(blocker.code, blocker.message);
  } catch (error) {
    if (error instanceof NodeOffline)
      return halt(
        'node_offline',
        blockerMessage({ code: 'node_offline', node: error.node }, step.subject.vmid),
      );
    if (!(error instanceof HttpFailure)) throw error;
    return halt(
      'cluster_unreachable',
      operationStepMessages.subjectUnreadable({ ...target, error: error.message }),
      changeServiceMessages.retryWhenReachable(),
    );
  }
}

const checksAtOnce = 4;

/** Checks steps independently of each other, and returns the results in their order. */
export async function checkSteps(steps: readonly ReadStep[], options: CheckOptions): Promise<StepCheck[]> {
  const results: StepCheck[] = [];
  await forEachBounded(steps.entries(), checksAtOnce, async ([index, step]) => {
    const checked = await checkStep(step, options);
    results[index] =
      'subject' in checked
        ? { verdict: 'ready', reason: null, message: null }
        : {
            verdict: checked.status === 'failed' ? 'refused' : 'skipped',
            reason: checked.reason,
            message: redactText(checked.message),
          };
  });
  return results;
}

/** Applies the rules that the extension also uses for its menus, then checks the token's privileges. */
async function sharedBlocker(
  { name, operation, options }: ReadStep,
  subject: Subject,
  { isQuorate }: Membership,
  api: ClusterApi,
  probe: ClusterProbe,
): Promise<StepBlocker | null> {
  const blocker = operationBlocker(name, { isQuorate, ...(await operation.on.conditions?.(subject, api)) });
  if (blocker !== null) return { code: blocker.code, message: blockerMessage(blocker, subject.vmid) };
  const needs = requiredPrivileges(name, subject, options).map(({ privileges, path }) => ({
    privileges,
    paths: [path] as const,
    what: preflightMessages.forOperation(),
  }));
  const [lacking = null] = await lackFindings(needs, probe);
  return lacking;
}

function halt(reason: string, cause: string, nextStep?: string): Halt {
  const message = [
    cause,
    changeServiceMessages.nothingChanged(),
    ...(nextStep === undefined ? [] : [nextStep]),
  ].join(' ');
  return { status: 'failed', reason, message };
}
