import type { ClassifiedFinding, PlanFinding, Verdict } from '../../../contract/intent/plan.ts';

/** Creates and ranks plan findings. */

/** Returns a finding that blocks the change. `suggestion` is a valid value for the field, if one is known. */
export function blocked(
  code: string,
  message: string,
  field: string | null = null,
  suggestion: string | null = null,
): PlanFinding {
  return { code, verdict: 'blocked', message, field, ...(suggestion === null ? {} : { suggestion }) };
}

/** Returns a finding that warns about the change without blocking it. */
export function warning(code: string, message: string, field: string | null = null): PlanFinding {
  return { code, verdict: 'warning', message, field };
}

/** Returns a finding that clients show as a warning, but that leaves the verdict of its change alone. */
export function advice(code: string, message: string, field: string | null = null): ClassifiedFinding {
  return { ...warning(code, message, field), exemption: 'advice' };
}

/** Returns an informational finding, which neither blocks the change nor counts as a warning. */
export function note(code: string, message: string, field: string | null = null): PlanFinding {
  return { code, verdict: 'permitted', message, field };
}

const weight: Readonly<Record<Verdict, number>> = { permitted: 0, warning: 1, unknown: 2, blocked: 2 };

/** Returns the first of the most severe findings, or `null` when there are only notes and advice. */
export function mostSevere(findings: readonly ClassifiedFinding[]): PlanFinding | null {
  let worst: PlanFinding | null = null;
  for (const finding of findings)
    if (finding.exemption !== 'advice' && weight[finding.verdict] > weight[worst?.verdict ?? 'permitted'])
      worst = finding;
  return worst;
}

/** Returns the first finding that prevents the change, or `null`. */
export function firstBlocker(findings: readonly PlanFinding[]): PlanFinding | null {
  return findings.find(({ verdict }) => verdict === 'blocked') ?? null;
}
