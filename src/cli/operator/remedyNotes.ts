import { plainText } from '../../base/text.ts';
import type { Remedy } from '../../contract/model/alarms/remedy.ts';
import { printNotes } from '../commandLine.ts';
import type { CommonOptions } from './operatorCommand.ts';
import { operatorMessages as messages } from './operatorMessages.ts';

/** Whether remedies are printed, which they are only for a person at a terminal. */
export function showsRemedies({ json }: CommonOptions): boolean {
  return json !== true && process.stderr.isTTY;
}

/** Prints the command that fixes each problem, if standard error is a terminal. Scripts find the commands in the JSON. */
export function printRemedies(
  options: CommonOptions,
  problems: readonly { readonly text: string; readonly remedies?: readonly Remedy[] | undefined }[],
): void {
  const lines = problems.flatMap(({ text, remedies = [] }) => {
    const {
      type,
      command = null,
      node = null,
      advice,
    } = remedies.find((remedy) => remedy.command !== null) ?? {};
    if (command === null) return [];
    const problem = plainText(text, 200).replace(/\.$/, '');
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
