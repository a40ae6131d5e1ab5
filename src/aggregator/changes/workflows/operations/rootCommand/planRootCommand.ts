import type { Clock } from '../../../../../base/clock.ts';
import { deepEqual } from '../../../../../base/deepEqual.ts';
import { redactText } from '../../../../../base/redact.ts';
import { mayHaveConsequences } from '../../../../../contract/operate/consequences.ts';
import { worstFirst } from '../../../../../contract/operate/finding.ts';
import {
  distinct,
  type ExplainedFinding,
  explanationsOf,
} from '../../../../../contract/operate/findingCatalog.ts';
import type {
  OperationStep,
  RootCommand,
  StepCheck,
} from '../../../../../contract/operate/operationRoutes.ts';
import { operations } from '../../../../../contract/operate/operations.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import type { Previewer } from '../../../checks/consequences/proposal.ts';
import { findingsIn } from '../../../checks/findings/checkResult.ts';
import { ChangeRejectedError } from '../../../facts/changeRejectedError.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import type { IntentCluster } from '../../../facts/clusterAccess.ts';
import type { IntentActor } from '../../../facts/intentActor.ts';
import type { IntentSettings } from '../../../facts/intentSettings.ts';
import { type CheckOptions, checkStep, toStepCheck } from '../checkStep.ts';
import type { CallContext } from '../operation.ts';
import { parseStep } from '../operationService.ts';
import type { OperationCall } from '../sendOperationCall.ts';
import { VmidAllocator } from '../vmidAllocator.ts';
import { PlannedJobEdit } from './plannedJobEdit.ts';
import { hasRootCommand, pveshLine } from './pveshLine.ts';
import { rootCommandMessages as messages } from './rootCommandMessages.ts';

/** Neither permissions nor the write switches apply to `root`, but every safety rule does. */
const root: IntentActor = {
  actor: 'root',
  keyId: '',
  keyIssuer: null,
  keyIssuers: [],
  has: () => true,
  refresh: async () => root,
};
const rootSettings: IntentSettings = {
  writesEnabled: true,
  allowsWrites: () => true,
  selfApprovalAllowed: false,
  warnPlaintextPassword: true,
  requestTtlDays: 0,
};

/** Returns a read-only cluster whose checks assume that `root` makes the change. */
export function asRoot(
  cluster: IntentCluster,
  unchecked: ExplainedFinding[] = [],
  jobEdit = new PlannedJobEdit(),
): IntentCluster {
  const get = async (path: string, timeoutMs?: number): Promise<unknown> => {
    try {
      return jobEdit.applyTo(path, await cluster.api.get(path, timeoutMs));
    } catch (error) {
      if (error instanceof HttpFailure && error.httpStatus === 403)
        unchecked.push(messages.readDenied.finding({ path: path.replace(/\?.*/, '') }));
      throw error;
    }
  };
  const write = () => Promise.reject(new Error('A check must not write'));
  return { ...cluster, api: { ...cluster.api, get, write, forRoot: { unchecked } } };
}

/**
 * Checks steps like a run, and returns their calls as a command. It stores and reserves nothing. Rejects with a 422
 * {@link ChangeRejectedError}, or with `HttpFailure`.
 */
export async function planRootCommand(
  source: IntentCluster,
  steps: readonly OperationStep[],
  clock: Clock,
  preview: Previewer | undefined,
): Promise<RootCommand> {
  requireCombinable(steps);
  const unchecked = preview ? [] : [messages.noStore.finding()];
  const jobEdit = new PlannedJobEdit();
  const cluster = asRoot(source, unchecked, jobEdit);
  const { api } = cluster;
  const probe = new ClusterProbe(api);
  const checkOptions: CheckOptions = {
    cluster,
    clock,
    preview,
    actor: root,
    settings: async () => rootSettings,
    withStoreRetry: (work) => work(),
  };
  const context: CallContext = {
    api,
    stepId: '',
    reserveVmid: async (requested) => (await new VmidAllocator().reserve(cluster, requested)).vmid,
    saveChoice: async () => undefined,
  };
  const results: StepCheck[] = [];
  let lines: (string | null)[] = [];
  let ownNode: string | null = null;
  for (const step of steps.map(parseStep)) {
    const { operation } = step;
    if (!hasRootCommand(operation))
      throw new ChangeRejectedError(422, 'no_root_command', messages.noCommand());
    let checked = await checkStep(step, checkOptions);
    // The planned edit for an earlier guest may cover this one, which is then part of the command.
    if (lines.length > 0 && !('subject' in checked) && checked.status === 'skipped')
      checked = await checkStep(step, { ...checkOptions, cluster: asRoot(source, unchecked) });
    const result = await toStepCheck(step, checked, checkOptions, probe);
    results.push(result);
    if (result.verdict !== 'ready' || !('subject' in checked)) continue;
    const { subject, options } = checked;
    const call = await operation.call(subject, options, context);
    const combined = jobEdit.add(call);
    if (combined !== null) lines = [];
    const own = pveshLine(combined ?? (lines.length === 0 ? call : withoutDigest(call)));
    lines.push(...((await operation.rootCommands?.(own, subject, options, api, call)) ?? [own]));
    ownNode ??= subject.node;
  }
  if (lines.includes(null)) throw new ChangeRejectedError(422, 'no_root_command', messages.notPrintable());
  if (lines.length === 0) return { command: null, node: null, notes: [], unchecked: [], results };

  const ready = steps.filter((_step, index) => results[index]?.verdict === 'ready');
  const predicted = ready.some(mayHaveConsequences)
    ? await preview?.(cluster, { guests: [], steps: ready })
    : null;
  const conflict = predicted?.consequences.find(({ verdict }) => verdict === 'blocked');
  if (conflict !== undefined) {
    const refused = { verdict: 'refused', reason: conflict.code, message: conflict.message } as const;
    return { command: null, node: null, notes: [], unchecked: [], results: results.map(() => refused) };
  }
  const notes = [
    ...ready.flatMap(({ operation }) => operations[operation].warning ?? []),
    ...results.flatMap(({ notes: own = [], risks = [] }) => [...own, ...risks.map(({ text }) => text)]),
    ...(predicted ? [...predicted.consequences, ...predicted.ha] : []).map(({ message }) => message),
    messages.runNow(),
  ];
  const online = (await probe.facts()).nodes.flatMap(({ name, online }) => (online === false ? [] : name));
  return {
    command: lines.join(' && '),
    node: online.find((name) => name === ownNode) ?? online[0] ?? ownNode,
    notes: [...new Set(notes)].map(redactText),
    unchecked: explanationsOf(unchecked),
    ranked_findings: worstFirst([
      ...results.flatMap((result) => (result.verdict === 'ready' ? (result.ranked_findings ?? []) : [])),
      ...(predicted ? findingsIn([...predicted.consequences, ...predicted.ha]) : []),
      ...distinct(unchecked),
      messages.runNow.finding(),
    ]),
    results,
  };
}

/** A run checks each step after the one before it. Only job edits need no such order, except that new replicas share space. */
function requireCombinable(steps: readonly OperationStep[]): void {
  const [first, ...others] = steps;
  const isAlike = ({ operation, options }: OperationStep): boolean =>
    operation === first?.operation &&
    deepEqual(options, first.options) &&
    operations[operation].permission === 'manage_jobs' &&
    operation !== 'replicate';
  const hasReferences = steps.some((step) => (step.guest_from ?? step.depends_on) !== undefined);
  if (hasReferences || !others.every(isAlike) || new Set(steps.map(({ vmid }) => vmid)).size < steps.length)
    throw new ChangeRejectedError(422, 'no_root_command', messages.oneAtATime());
}

/** One digest covers all replication jobs, so the first call checks it and changes it. */
function withoutDigest(call: OperationCall): OperationCall {
  if (!('params' in call)) return call;
  const { digest: _digest, ...params } = call.params;
  return { ...call, params };
}
