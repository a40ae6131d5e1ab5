import type { OperationStep, StepCheck } from '../../../../contract/operate/operationRoutes.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { accessFindings } from './accessFindings.ts';
import { type CheckOptions, checkSteps, type ParsedStep } from './checkStep.ts';

/**
 * Checks a step whose guest an earlier step will create. The settings of a clone are checked on its original. For any other
 * step, only access can be checked before the guest exists.
 */
export async function checkFutureStep(
  step: OperationStep,
  parsed: ParsedStep,
  source: OperationStep,
  options: CheckOptions,
): Promise<StepCheck> {
  if (step.operation === 'configure' && source.operation === 'clone' && source.vmid !== undefined) {
    const subject = { ...parsed.subject, vmid: source.vmid };
    const [result] = await checkSteps([{ ...parsed, subject, expectedName: null }], options);
    if (result !== undefined) return result;
  }
  const [problem] = await accessFindings([step], new ClusterProbe(options.cluster.api), options);
  return problem === undefined
    ? { verdict: 'ready', reason: null, message: null }
    : { verdict: 'refused', reason: problem.code, message: problem.message };
}
