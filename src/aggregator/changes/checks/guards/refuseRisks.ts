import { joinSentences } from '../../../../base/text.ts';
import type { Finding } from '../../../../contract/operate/finding.ts';
import { type RiskKind, riskNotAccepted, risksIn } from '../../../../contract/operate/risks.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { guardMessages as messages } from './guardMessages.ts';
import { type Refusal, refuse } from './rules.ts';

/** The one rule for risks: a finding with a `risk` refuses every change whose call does not name that risk. */

/** Returns the refusal, with the risks to name, or `null` if the call has accepted all risks among the findings. */
export function refuseRisks(findings: readonly Finding[], accepted: readonly RiskKind[]): Refusal | null {
  const open = findings.filter(({ risk }) => risk !== undefined && !accepted.some((kind) => kind === risk));
  if (open.length === 0) return null;
  const kinds = [...new Set([...accepted, ...risksIn(open)])];
  return refuse(
    riskNotAccepted,
    describeRisks(open),
    messages.acceptRisks({ count: risksIn(open).length, list: JSON.stringify(kinds), kinds: kinds.join() }),
  );
}

/** Like {@link refuseRisks}, but throws a 409. `consequence` is the sentence that ends the message. */
export function requireAcceptedRisks(
  findings: readonly Finding[],
  accepted: readonly RiskKind[],
  consequence: string,
): void {
  const refusal = refuseRisks(findings, accepted);
  if (refusal !== null)
    throw new ChangeRejectedError(409, refusal.code, joinSentences(refusal.message, consequence));
}

/** Joins the explanations of risks. */
export function describeRisks(risks: readonly Finding[]): string {
  return joinSentences(...new Set(risks.map(({ explanation, value }) => explanation ?? value)));
}
