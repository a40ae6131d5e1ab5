import type { Preview } from '../../contract/operate/consequences.ts';
import type { Finding, FindingRank } from '../../contract/operate/finding.ts';

/** Turns the sentences of a server before 0.9.0 into findings. */

/** An older server does not rank its warnings, so each gets a rank that is never collapsed. */
export const unrankedWarning: FindingRank = 'outage';

/** Returns sentences as findings without a label. */
export function sentenceFindings(rank: FindingRank, sentences: readonly string[]): Finding[] {
  return sentences.map((value) => ({
    code: 'sentence',
    params: { value },
    subject: null,
    rank,
    label: '',
    value,
  }));
}

/** Returns the findings of predicted consequences, from a server of any version. */
export function consequenceFindings({ ranked_findings: ranked, consequences, ha }: Preview): Finding[] {
  return (
    ranked ?? [
      ...consequences.flatMap(({ verdict, message }) =>
        sentenceFindings(verdict === 'permitted' ? 'information' : unrankedWarning, [message]),
      ),
      ...sentenceFindings(
        unrankedWarning,
        ha.map(({ message }) => message),
      ),
    ]
  );
}
