import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { Command } from 'commander';
import { decodeConfig } from '../../../base/decodeConfig.ts';
import { toFleetError } from '../../../client/clientError.ts';
import { identityRoutes } from '../../../contract/intent/identity.ts';
import { CommandError, parseOptions, printLines, printNotes, UsageError } from '../../commandLine.ts';
import { confirm, isInteractive } from '../../confirm.ts';
import { exitCodes } from '../../exitCodes.ts';
import { openTerminalPrompter } from '../../init/prompter.ts';
import {
  findSavedServer,
  readSavedServers,
  savedServersFile,
  writeSavedServers,
} from '../../savedServers.ts';
import { normalizeServerUrl, readGivenKey, type ServerTarget, withTarget } from '../../serverConnection.ts';
import { addCredentialOptions, type ServerOptions } from '../../serverOptions.ts';
import {
  type CommandHeading,
  createOperatorCommand,
  type OperatorCommand,
} from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { tableLines } from '../common/table.ts';

/** The commands that save, list, select and remove servers. */

function defineLocalCommand<Options extends object>(
  configure: (command: Command) => Command,
  run: (args: readonly string[], options: Options) => Promise<void> | void,
): OperatorCommand {
  const declare = (heading: CommandHeading): Command => configure(createOperatorCommand(heading));
  return {
    declare,
    async run(args, heading) {
      const command = declare(heading);
      const options = parseOptions<Options>(command, args);
      if (options !== null) await run(command.args, options);
      return exitCodes.ok;
    },
  };
}

export const loginCommand = defineLocalCommand<ServerOptions & { readonly name?: string }>(
  (command) =>
    addCredentialOptions(
      command.argument('<URL>', messages.urlArgument()).option('--name <NAME>', messages.serverNameOption()),
    ),
  async ([address = ''], options) => {
    const url = normalizeServerUrl(address.includes('://') ? address : `https://${address}`);
    const saved = readSavedServers();
    const previous = saved.servers.find((server) => server.url === url);
    const name = options.name ?? previous?.name ?? new URL(url).host;
    if (!/^[\w.:[\]-]+$/.test(name)) throw new UsageError(messages.invalidServerName());
    const caFile = options.caFile ?? (process.env.PROXBOX_CA_FILE || undefined);
    const { target, actor } = await signIn({
      url,
      key: readGivenKey(options) || (await askForKey()),
      caFile: caFile && path.resolve(caFile),
      fingerprint: options.fingerprint,
    });
    const others = saved.servers.filter((server) => server.name !== name);
    writeSavedServers({ ...saved, current: name, servers: [...others, { name, ...target }] });
    printNotes(messages.loggedIn({ name, actor, file: savedServersFile() }));
  },
);

async function askForKey(): Promise<string> {
  if (!process.stdin.isTTY) return decodeConfig(await buffer(process.stdin)).trim();
  if (!isInteractive()) return '';
  const prompter = openTerminalPrompter();
  return prompter.askSecret(messages.askKey()).finally(prompter.close);
}

/** Tests the key. In a terminal, the user can trust an unknown certificate, to which the key has not been sent. */
async function signIn(target: ServerTarget): Promise<{ target: ServerTarget; actor: string }> {
  try {
    const { actor } = await withTarget(target, ({ call }) => call(identityRoutes.me));
    return { target, actor: actor ?? '?' };
  } catch (error) {
    const failure =
      error instanceof CommandError && error.cause !== undefined ? toFleetError(error.cause) : null;
    if (failure?.code !== 'tlsUntrusted' || failure.certificate == null || !isInteractive()) throw error;
    const fingerprint = failure.certificate.fingerprint256;
    await confirm(
      {
        kind: 'modal',
        title: messages.trustTitle(),
        detail: messages.trustDetail({ fingerprint }),
        button: '',
      },
      {},
    );
    return signIn({ ...target, fingerprint });
  }
}

export const serversCommand = defineLocalCommand(
  (command) => command,
  () => {
    const { current, servers } = readSavedServers();
    const rows = servers.map(({ name, url }) => [name, url, name === current ? messages.isDefault() : null]);
    printLines(tableLines(messages.serverColumns(), rows));
    if (rows.length === 0) printNotes(messages.noServers());
  },
);

export const useCommand = defineLocalCommand(
  (command) => command.argument('<SERVER>', messages.serverArgument()),
  ([name = '']) => {
    const saved = readSavedServers();
    writeSavedServers({ ...saved, current: findSavedServer(saved, name).name });
  },
);

export const logoutCommand = defineLocalCommand(
  (command) => command.argument('[SERVER]', messages.serverArgument()),
  ([given]) => {
    const saved = readSavedServers();
    const name = given ?? saved.current;
    if (name === undefined) throw new CommandError(messages.noServers());
    const removed = findSavedServer(saved, name);
    // No other server becomes the default, so that a command cannot reach it by surprise.
    const current = saved.current === name ? undefined : saved.current;
    writeSavedServers({ ...saved, current, servers: saved.servers.filter((server) => server !== removed) });
    printNotes(messages.loggedOut({ name }));
  },
);
