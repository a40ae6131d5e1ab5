import { createInterface } from 'node:readline';
import { Writable } from 'node:stream';
import { CommandError } from '../commandLine.ts';
import { initMessages } from './initMessages.ts';

/** Asks the questions of the `init` command in the terminal. */

/** Asks the user questions. A question rejects with a CommandError if the user cancels. */
export interface Prompter {
  ask(question: string): Promise<string>;
  /** Like {@link ask}, but does not echo the answer. */
  askSecret(question: string): Promise<string>;
  /** Aborted by Ctrl+C, also between two questions. */
  readonly signal?: AbortSignal;
}

/** The lines of a table pasted from `pveum` that contain neither the token's ID nor its secret. */
const tableFillerPattern = /^(?:[\u2500-\u257f]+$|\+[-=+]+$|[│|] (?:key|info) )/;

/** The start of a secret that is entered together with its token's ID. */
const secretStartPattern = /![\w.-]+=./;

/** An error that no other answer to the same question can fix. */
export class FinalError extends CommandError {}

/** Creates a prompter for the terminal. It writes to standard error, so that standard output can be redirected. */
export function openTerminalPrompter(
  input: NodeJS.ReadableStream = process.stdin,
): Prompter & { close(): void } {
  let isMuted = true;
  const output = new Writable({
    write(chunk, _encoding, done) {
      const showsSecret = secretStartPattern.test(terminal.line) && String(chunk) !== '\r\n';
      if (!isMuted && !showsSecret) process.stderr.write(chunk);
      done();
    },
  });
  // Without a history, the up arrow cannot bring a secret back.
  const terminal = createInterface({ input, output, terminal: true, historySize: 0 });
  // The iterator buffers lines, so that pasting several answers at once loses none.
  const lines = terminal[Symbol.asyncIterator]();
  // The rest of a paste, and input typed before the next prompt, may be a secret.
  terminal.on('line', () => {
    isMuted = true;
  });
  const interruption = new AbortController();
  terminal.on('SIGINT', () => {
    interruption.abort(new FinalError(initMessages.canceled()));
    terminal.close();
  });
  let isClosed = false;
  terminal.on('close', () => {
    isClosed = true;
  });
  const ask = async (question: string, isSecret: boolean): Promise<string> => {
    isMuted = isSecret;
    terminal.setPrompt(`${question} `);
    // `prompt` would also show the part of the answer that has already been entered.
    if (isSecret) process.stderr.write(terminal.getPrompt());
    else if (!isClosed) terminal.prompt(true);
    let line = await lines.next();
    while (line.done !== true && tableFillerPattern.test(line.value.trim())) line = await lines.next();
    isMuted = true;
    if (isSecret || line.done === true) process.stderr.write('\n');
    if (line.done === true) throw new FinalError(initMessages.canceled());
    // If a table was pasted without its last line break, its bottom border precedes the next answer.
    return line.value.replace(/^(?:└.*┘|\+-[-+]+\+)/, '').trim();
  };
  return {
    ask: (question) => ask(question, false),
    askSecret: (question) => ask(question, true),
    signal: interruption.signal,
    close: () => terminal.close(),
  };
}

/**
 * Asks until the answer is valid.
 *
 * @param parse throws a CommandError with the reason for an invalid answer, or a {@link FinalError}.
 */
export async function askUntilValid<T>(
  ask: () => Promise<string>,
  parse: (answer: string) => T | Promise<T>,
): Promise<T> {
  for (;;) {
    const answer = await ask();
    try {
      return await parse(answer);
    } catch (error) {
      if (!(error instanceof CommandError) || error instanceof FinalError) throw error;
      printInfo(error.message);
    }
  }
}

/** Asks until the answer is yes, no or empty. */
export function askYesOrNo(prompter: Prompter, question: string, defaultAnswer: boolean): Promise<boolean> {
  return askUntilValid(
    () => prompter.ask(question),
    (answer) => {
      if (!/^(y(es)?|no?)?$/i.test(answer)) throw new CommandError(initMessages.yesOrNo());
      return answer === '' ? defaultAnswer : /^y/i.test(answer);
    },
  );
}

/** Writes a line for the user. Standard output is reserved for the key. */
export function printInfo(text: string): void {
  process.stderr.write(`${text}\n`);
}
