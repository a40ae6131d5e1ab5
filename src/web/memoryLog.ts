import { type Logger, nullLogger } from '../base/logger.ts';
import { redactText } from '../base/redact.ts';

const maxLines = 500;

/** A log that the user can read without developer tools, which phones lack. */
export interface MemoryLog extends Logger {
  text(): string;
}

/** Creates a log that keeps its latest lines. */
export function createMemoryLog(): MemoryLog {
  const lines: string[] = [];
  const write: Logger['info'] = (message, data) => {
    const details = JSON.stringify(data, (_name, value: unknown) =>
      value instanceof Error ? value.message : value,
    );
    lines.push(redactText(`${new Date().toISOString()} ${message} ${details ?? ''}`));
    if (lines.length > maxLines) lines.shift();
  };
  return { ...nullLogger, info: write, warn: write, error: write, text: () => lines.join('\n') };
}
