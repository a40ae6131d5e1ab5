import { redactFreeText } from '../../../../../base/redactFreeText.ts';
import { shellLine } from '../../../../../base/shellLine.ts';
import type { Operation } from '../operation.ts';
import type { OperationCall } from '../sendOperationCall.ts';
import type { Subject } from '../subject.ts';

/** Whether commands can do everything that an operation does. */
export function hasRootCommand({ followUp, rootCommands }: Operation<Subject, unknown>): boolean {
  return followUp === undefined || rootCommands !== undefined;
}

/** Returns the command that sends a call from any node; `null` if it cannot be shown safely. */
export function pveshLine(call: OperationCall): string | null {
  if ('deletePath' in call) return shellLine`pvesh delete ${call.deletePath}`;
  const parts = [
    shellLine`pvesh ${call.method === 'PUT' ? 'set' : 'create'} ${call.path}`,
    ...Object.entries(call.params).map(([name, value]) =>
      redactFreeText(String(value)) === String(value) ? shellLine`--${name} ${String(value)}` : null,
    ),
  ];
  return parts.includes(null) ? null : parts.join(' ');
}
