import { forEachBounded } from '../../../base/boundedWork.ts';
import { redactText } from '../../../base/redact.ts';
import type { StepCheck } from '../../../contract/operate/operateRoutes.ts';
import { blockerMessage, operationBlocker } from '../../../contract/operate/preconditions.ts';
import { requiredPrivileges } from '../../../contract/operate/privileges.ts';
import type { VerbName } from '../../../contract/operate/verbs.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import type { IntentActor } from '../intentActor.ts';
import type { ClusterApi, IntentCluster } from '../intentCluster.ts';
import { type ReadIntentSettings, writeBlocker } from '../intentSettings.ts';
import { lackFindings } from '../preflight/rightsFindings.ts';
import { ClusterProbe } from '../probe/clusterProbe.ts';
import { type Membership, readMembership } from '../probe/membership.ts';
import type { Patiently } from '../runs/patience.ts';
import { NodeOffline } from './operatedGuest.ts';
import { alreadySo } from './operationEnd.ts';
import type { Subject, SubjectName } from './subject.ts';
import type { Verb, VerbObstacle } from './verb.ts';

/** An operation with its subject and options. */
export interface ReadStep {
  readonly name: VerbName;
  readonly verb: Verb<Subject, unknown>;
  /** `undefined` if they are not chosen yet; only what does not depend on them is checked then. */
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
  readonly approvalBlocker?: (
    cluster: string,
    step: { readonly verb: VerbName; readonly vmid: number | null; readonly options: unknown },
  ) => Promise<VerbObstacle | null>;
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
  const { verb, options, expectedName } = step;
  const { api } = cluster;
  const [person, switches] = await patiently(() => Promise.all([actor.renewed(), settings()]));
  if (person === null) return halt('key_revoked', `The key of ${actor.actor} is no longer valid.`);
  if (!person.has(verb.on.permission))
    return halt(
      'permission_missing',
      `The key of ${actor.actor} lacks the permission ${verb.on.permission}.`,
    );
  const readOnly = writeBlocker(switches, cluster);
  if (readOnly !== null) return halt(readOnly.code, readOnly.message);
  const label = verb.on.label(step.subject) ?? 'it';
  const who = `${label.charAt(0).toUpperCase()}${label.slice(1)} of ${cluster.key}`;
  try {
    const probe = new ClusterProbe(api);
    const reading = readMembership(api);
    const isOffline = async (node: string): Promise<boolean> => (await reading).offlineNodes.has(node);
    const [membership, subject] = await Promise.all([
      reading,
      verb.on.read(api, step.subject, isOffline),
      probe.rights(),
    ]);
    if (subject === null) return halt('guest_gone', `${cluster.key} has no ${label} any more.`);
    if (expectedName !== null && subject.name !== expectedName)
      return halt(
        'guest_renamed',
        `${who} is called ${subject.name ?? 'nothing'} now, not ${expectedName}.`,
        'Look whether it is the one you mean.',
      );
    if (options !== undefined && (await verb.isSo(subject, options, api, null)))
      return { ...alreadySo(verb, subject, options), status: 'skipped', reason: 'already_so' };
    const asked = { verb: step.name, vmid: subject.vmid, options };
    const obstacle =
      (await sharedObstacle(step, subject, membership, api, probe)) ??
      (options === undefined
        ? null
        : ((await verb.obstacle(subject, options, api)) ??
          (await patiently(async () => approvalBlocker?.(cluster.key, asked))) ??
          null));
    return obstacle === null ? { subject } : halt(obstacle.code, obstacle.message);
  } catch (error) {
    if (error instanceof NodeOffline)
      return halt(
        'node_offline',
        blockerMessage({ code: 'node_offline', node: error.node }, step.subject.vmid),
      );
    if (!(error instanceof HttpFailure)) throw error;
    return halt(
      'cluster_unreachable',
      `${who} cannot be read: ${error.message}.`,
      'Try again when it answers.',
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
async function sharedObstacle(
  { name, verb, options }: ReadStep,
  subject: Subject,
  { isQuorate }: Membership,
  api: ClusterApi,
  probe: ClusterProbe,
): Promise<VerbObstacle | null> {
  const blocker = operationBlocker(name, { isQuorate, ...(await verb.on.conditions?.(subject, api)) });
  if (blocker !== null) return { code: blocker.code, message: blockerMessage(blocker, subject.vmid) };
  const needs = requiredPrivileges(name, subject, options).map(({ privileges, path }) => ({
    privileges,
    paths: [path] as const,
    what: 'this operation',
  }));
  const [lacking = null] = await lackFindings(needs, probe);
  return lacking;
}

function halt(reason: string, cause: string, nextStep?: string): Halt {
  const message = [cause, 'Nothing was done.', ...(nextStep === undefined ? [] : [nextStep])].join(' ');
  return { status: 'failed', reason, message };
}
