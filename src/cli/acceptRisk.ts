import { type Command, InvalidArgumentError } from 'commander';
import { plainText } from '../base/text.ts';
import type { Finding } from '../contract/operate/finding.ts';
import { type RiskKind, riskKinds, risksIn } from '../contract/operate/risks.ts';
import { cliMessages as messages } from './cliMessages.ts';
import { printNotes } from './commandLine.ts';

/** The option with which a command names the risks that it accepts. */

export interface RiskOptions {
  readonly acceptRisk?: readonly RiskKind[];
}

/** Adds `--accept-risk`, which can be repeated and takes a list. */
export function withAcceptRisk(command: Command): Command {
  return command.option('--accept-risk <RISK>', messages.acceptRiskOption(), parseRisks);
}

function parseRisks(text: string, earlier: readonly RiskKind[] = []): RiskKind[] {
  const named = text.split(',').map((name) => {
    const kind = riskKinds.find((each) => each === name.trim().replaceAll('-', '_'));
    if (kind === undefined)
      throw new InvalidArgumentError(messages.unknownRisk({ kinds: riskKinds.join(', ') }));
    return kind;
  });
  return [...earlier, ...named];
}

/** Prints the risks among findings that are not accepted, and how to accept them. Returns whether there are any. */
export function reportOpenRisks(findings: readonly Finding[], accepted: readonly RiskKind[] = []): boolean {
  const open = findings.filter((finding) => risksIn([finding]).some((kind) => !accepted.includes(kind)));
  if (open.length === 0) return false;
  const kinds = risksIn(open);
  printNotes(
    ...new Set(open.map(({ explanation, value }) => plainText(explanation ?? value, 600))),
    messages.risksNotAccepted({ count: kinds.length, kinds: kinds.join() }),
  );
  return true;
}
