import type { ClassifiedFinding, HaConsequence, PlanVerdict } from '../../../../contract/intent/plan.ts';
import type { Finding, FindingSubject } from '../../../../contract/operate/finding.ts';
import { type ExplainedFinding, explain } from '../../../../contract/operate/findingCatalog.ts';

/** Findings and refusals with the codes and fields under which released replies list them. */

/** A refusal, or a finding whose explanation is the `message`. */
export type CheckResult = Omit<ClassifiedFinding, 'verdict'> & {
  /** The plain name of the setting that the finding is about. */
  readonly setting?: string;
} & (
    | { readonly verdict: 'blocked'; readonly finding?: ExplainedFinding }
    | { readonly verdict: 'warning' | 'permitted'; readonly finding: ExplainedFinding }
  );

/** A finding about HA, with the object and the message that released replies and stored requests have. */
export type HaEffect = HaConsequence & { readonly finding: ExplainedFinding };

/** The verdict on an entry of a plan, before it is turned into a reply. */
export type CheckedEntry = Omit<PlanVerdict, 'findings' | 'ha' | 'ranked_findings'> & {
  findings: CheckResult[];
  ha: HaEffect[];
  /** What the entry destroys. */
  readonly loss?: Finding | undefined;
};

/** Returns a result or an effect on HA in its released form. */
export function toReleased<Result extends { readonly finding?: Finding; readonly setting?: string }>({
  finding: _finding,
  setting: _setting,
  ...released
}: Result): Omit<Result, 'finding' | 'setting'> {
  return released;
}

/** Returns the findings among results. Those without a subject are about `subject`. */
export function findingsIn(
  results: readonly (CheckResult | HaEffect)[],
  subject: FindingSubject | null = null,
): ExplainedFinding[] {
  return results.flatMap((result) => {
    if (result.finding === undefined || ('verdict' in result && result.verdict === 'blocked')) return [];
    const owner = result.finding.subject ?? subject;
    const setting = 'setting' in result ? result.setting : undefined;
    return { ...result.finding, subject: owner && { ...owner, ...(setting && { setting }) } };
  });
}

/** Turns a result into a warning. `fallback` ranks a refusal, which has no finding of its own. */
export function asWarning(
  result: CheckResult,
  fallback: Finding,
): CheckResult & { finding: ExplainedFinding } {
  return { ...result, verdict: 'warning', finding: result.finding ?? explain(fallback, result.message) };
}

/** Returns a result that blocks the change. `suggestion` is a valid value for the field, if one is known. */
export function blocked(
  code: string,
  message: string,
  field: string | null = null,
  suggestion: string | null = null,
): CheckResult {
  return { code, verdict: 'blocked', message, field, ...(suggestion === null ? {} : { suggestion }) };
}

/** Returns a finding that warns about the change without blocking it. */
export function warning(code: string, finding: ExplainedFinding, field: string | null = null): CheckResult {
  return { code, verdict: 'warning', message: finding.explanation, field, finding };
}

/** Returns a finding that clients show as a warning, but that leaves the verdict of its change alone. */
export function advice(code: string, finding: ExplainedFinding, field: string | null = null): CheckResult {
  return { ...warning(code, finding, field), exemption: 'advice' };
}

/** Returns an informational finding, which neither blocks the change nor counts as a warning. */
export function note(code: string, finding: ExplainedFinding, field: string | null = null): CheckResult {
  return { code, verdict: 'permitted', message: finding.explanation, field, finding };
}
