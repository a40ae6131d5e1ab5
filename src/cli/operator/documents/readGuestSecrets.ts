import { documentSecretMessages } from '../../../ui/plans/documentSecretMessages.ts';
import { secretValueProblem } from '../../../ui/plans/documentSecrets.ts';
import { CommandError } from '../../commandLine.ts';
import { openTerminalPrompter } from '../../init/prompter.ts';

/** No other setting starts with this, so a document cannot read the API key or any other variable. */
const prefix = 'PROXBOX_GUEST_SECRET_';

/** Reads secrets from their variables, or else from the terminal. @throws CommandError */
export async function readGuestSecrets(names: readonly string[]): Promise<Map<string, string>> {
  const values = new Map<string, string>();
  for (const name of names) {
    const value = process.env[`${prefix}${name}`] || (await ask(name));
    const problem = secretValueProblem(name, value);
    if (problem !== null) throw new CommandError(problem);
    values.set(name, value);
  }
  return values;
}

async function ask(name: string): Promise<string> {
  if (!process.stdin.isTTY || !process.stderr.isTTY)
    throw new CommandError(documentSecretMessages.missing({ variable: `${prefix}${name}` }));
  const prompter = openTerminalPrompter();
  try {
    const value = await prompter.askSecret(documentSecretMessages.prompt({ name }));
    if (value !== (await prompter.askSecret(documentSecretMessages.repeat())))
      throw new CommandError(documentSecretMessages.mismatch());
    return value;
  } finally {
    prompter.close();
  }
}
