import { plainText } from '../../../base/text.ts';
import type { Remedy } from '../../../contract/model/alarms/remedy.ts';
import { printNotes } from '../../commandLine.ts';
import type { CommonOptions } from './operatorCommand.ts';
import { operatorMessages as messages } from './operatorMessages.ts';

/** Whether remedies are printed, which they are only for a person at a terminal. */
export function showsRemedies({ json }: CommonOptions): boolean {
  return json !== true && process.stderr.isTTY;
}

interface Problem {
  readonly text: string;
  readonly remedies?: readonly Remedy[] | undefined;
  /** Printed if no remedy has a command. */
  readonly nextStep?: string | null;
}

/** Prints the command that fixes each problem, if standard error is a terminal. Scripts find the commands in the JSON. */
export function printRemedies(options: CommonOptions, problems: readonly Problem[]): void {
  const lines = problems.flatMap(({ text, remedies = [], nextStep }) => {
    const {
      type,
      command = null,
      node = null,
      advice,
    } = remedies.find((remedy) => remedy.command !== null) ?? {};
    const problem = plainText(text, 200).replace(/\.$/, '');
    if (command === null)
      return nextStep ? [messages.nextStep({ problem, step: plainText(nextStep, 1_000) })] : [];
    return [
      type === 'command'
        ? messages.remedyOnNode({ problem, node: node ?? '' })
        : messages.remedy({ problem }),
      ...(advice === undefined ? [] : [`  # ${plainText(advice, 1_000)}`]),
      `  ${command}`,
    ];
  });
  if (showsRemedies(options) && lines.length > 0) printNotes('', ...lines);
}
