import type { PlanFinding, Verdict } from '../../../contract/intent/plan.ts';

/** @param suggestion what the field should say, where that is known */
export function blocked(
  code: string,
  message: string,
  field: string | null = null,
  suggestion: string | null = null,
): PlanFinding {
  return { code, verdict: 'blocked', message, field, ...(suggestion === null ? {} : { suggestion }) };
}

export function warning(code: string, message: string, field: string | null = null): PlanFinding {
  return { code, verdict: 'warning', message, field };
}

/** Returns a finding that the plan page shows and that leaves the change permitted. */
export function note(code: string, message: string, field: string | null = null): PlanFinding {
  return { code, verdict: 'permitted', message, field };
}

const weight: Readonly<Record<Verdict, number>> = { permitted: 0, warning: 1, unknown: 2, blocked: 2 };

/** The finding that decides: the first of the worst. `null` when there are only notes. */
export function decisive(findings: readonly PlanFinding[]): PlanFinding | null {
  let worst: PlanFinding | null = null;
  for (const finding of findings)
    if (weight[finding.verdict] > weight[worst?.verdict ?? 'permitted']) worst = finding;
  return worst;
}
