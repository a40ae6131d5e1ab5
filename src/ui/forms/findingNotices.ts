import { plainText } from '../../base/text.ts';
import type { Finding } from '../../contract/operate/finding.ts';
import { addsToSummary, isWarningFinding } from '../preview/toPreview.ts';
import type { PlanNotice } from './form.ts';

/**
 * Returns the notices that make up a form's preview. They leave out what the form's own summary says.
 *
 * @param fieldOf returns the field that also shows a warning.
 */
export function findingNotices(
  findings: readonly Finding[],
  fieldOf: (finding: Finding) => string | undefined = () => undefined,
): PlanNotice[] {
  return findings.filter(addsToSummary).map((finding) => ({
    ...findingNotice(finding),
    field: isWarningFinding(finding) ? fieldOf(finding) : undefined,
  }));
}

/** Returns the notice that shows a finding as part of a form's preview. */
export function findingNotice(finding: Finding): PlanNotice {
  const text = plainText(finding.explanation ?? finding.value, 400);
  return { finding, tone: isWarningFinding(finding) ? 'warn' : 'neutral', text };
}
