import { plainText } from '../../base/text.ts';
import type { Remedy } from '../../contract/model/alarms/remedy.ts';
import { printNotes } from '../commandLine.ts';
import type { CommonOptions } from './operatorCommand.ts';
import { operatorMessages as messages } from './operatorMessages.ts';

/** Prints the command that fixes each problem, if standard error is a terminal. Scripts find the commands in the JSON. */
export function printRemedies(
  { json }: CommonOptions,
  problems: readonly { readonly text: string; readonly remedies?: readonly Remedy[] | undefined }[],
): void {
  const lines = problems.flatMap(({ text, remedies = [] }) => {
    const { type, command = null, node = null } = remedies.find((remedy) => remedy.command !== null) ?? {};
    if (command === null) return [];
    const problem = plainText(text, 200).replace(/\.$/, '');
    return [
      type === 'command'
        ? messages.remedyOnNode({ problem, node: node ?? '' })
        : messages.remedy({ problem }),
      `  ${command}`,
    ];
  });
  if (json !== true && process.stderr.isTTY && lines.length > 0) printNotes('', ...lines);
}
