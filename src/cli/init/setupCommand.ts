import { shellWord } from '../../base/shellLine.ts';
import {
  defaultConfigFile,
  type InitOptions,
  readInitArguments,
  type SetupCommand,
  serviceDirectory,
} from './initArguments.ts';
import { openTerminalPrompter, type Prompter } from './prompter.ts';

/** Creates a command that asks for missing values, but only in a terminal. */
export function setupCommand(
  name: SetupCommand,
  run: (options: InitOptions, prompter: Prompter | null) => Promise<void>,
): (args: readonly string[]) => Promise<number> {
  return async (args) => {
    const options = readInitArguments(name, args);
    if (options === null) return 0;
    const prompter =
      options.input && process.stdin.isTTY && options.tokenFile !== '-' ? openTerminalPrompter() : null;
    await run(options, prompter).finally(() => prompter?.close());
    return 0;
  };
}

/** Returns the command line of a next step, for the user to copy. */
export function nextCommand({ config = defaultConfigFile }: InitOptions, ...args: string[]): string {
  return ['proxbox-aggregator', ...args, ...(serviceDirectory() === null ? ['--config', config] : [])]
    .map(shellWord)
    .join(' ');
}
