import type { ClassifiedFinding, Verdict } from '../../../../contract/intent/plan.ts';
import type { CheckResult } from '../findings/checkResult.ts';

/** Selects the result that decides a verdict. */

const weight: Readonly<Record<Verdict, number>> = { permitted: 0, warning: 1, unknown: 2, blocked: 2 };

/** Returns the first of the most severe findings, or `null` when there are only notes and advice. */
export function mostSevere<Result extends ClassifiedFinding>(findings: readonly Result[]): Result | null {
  let worst: Result | null = null;
  for (const finding of findings)
    if (finding.exemption !== 'advice' && weight[finding.verdict] > weight[worst?.verdict ?? 'permitted'])
      worst = finding;
  return worst;
}

/** Returns the first finding that prevents the change, or `null`. */
export function firstBlocker(findings: readonly CheckResult[]): CheckResult | null {
  return findings.find(({ verdict }) => verdict === 'blocked') ?? null;
}
