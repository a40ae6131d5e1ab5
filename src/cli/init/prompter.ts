import { createInterface } from 'node:readline';
import { Writable } from 'node:stream';
import { CommandError } from '../commandLine.ts';
import { initMessages } from './initMessages.ts';

/** Asks the questions of the `init` command in the terminal. */

/** Asks the user questions. Both methods reject with a CommandError if the user cancels. */
export interface Prompter {
  ask(question: string): Promise<string>;
  /** Like {@link ask}, but does not echo the answer. */
  askSecret(question: string): Promise<string>;
}

/** Creates a prompter for the terminal. It writes to standard error, so that standard output can be redirected. */
export function openTerminalPrompter(): Prompter & { close(): void } {
  let isMuted = false;
  const output = new Writable({
    write(chunk, _encoding, done) {
      if (!isMuted) process.stderr.write(chunk);
      done();
    },
  });
  // Without a history, the up arrow cannot bring a secret back.
  const terminal = createInterface({ input: process.stdin, output, terminal: true, historySize: 0 });
  // The iterator buffers lines, so that pasting several answers at once loses none.
  const lines = terminal[Symbol.asyncIterator]();
  terminal.on('SIGINT', () => terminal.close());
  let isClosed = false;
  terminal.on('close', () => {
    isClosed = true;
  });
  const ask = async (question: string, isSecret: boolean): Promise<string> => {
    isMuted = false;
    terminal.setPrompt(`${question} `);
    if (!isClosed) terminal.prompt();
    isMuted = isSecret;
    const line = await lines.next();
    // Keep the echo off, because input typed before the next prompt may be a secret.
    isMuted = true;
    if (isSecret || line.done === true) process.stderr.write('\n');
    if (line.done === true) throw new CommandError(initMessages.canceled());
    return line.value.trim();
  };
  return {
    ask: (question) => ask(question, false),
    askSecret: (question) => ask(question, true),
    close: () => terminal.close(),
  };
}

/**
 * Asks until the answer is valid.
 *
 * @param parse throws a CommandError with the reason for an invalid answer.
 */
export async function askUntilValid<T>(ask: () => Promise<string>, parse: (answer: string) => T): Promise<T> {
  for (;;) {
    const answer = await ask();
    try {
      return parse(answer);
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      printInfo(error.message);
    }
  }
}

/** Writes a line for the user. Standard output is reserved for the key. */
export function printInfo(text: string): void {
  process.stderr.write(`${text}\n`);
}
