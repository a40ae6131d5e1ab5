import type { Person } from '../aggregator/store/accounts/personRepository.ts';
import { plainText } from '../base/text.ts';
import { type PersonLink, personLinkSchema } from '../contract/access/accessRoutes.ts';
import { cliHelpMessages as help } from './cliHelpMessages.ts';
import { cliMessages, peopleMessages as messages } from './cliMessages.ts';
import { CommandError, createCommand, helpSection, parseOptions, print, UsageError } from './commandLine.ts';
import { loadStoreConfig } from './configFile.ts';
import { commandLineActor, withStore } from './withStore.ts';

const actions = ['list', 'link', 'unlink'] as const;

interface PeopleOptions {
  readonly config?: string;
  readonly id?: string;
  readonly keyActor?: string;
  readonly netboxUser?: string;
}

/** Runs `aggregator people …` directly on the store. */
export async function runPeopleCommand(args: readonly string[]): Promise<number> {
  const actionHelp = Object.fromEntries(actions.map((name) => [name, messages[name]()]));
  const command = createCommand('proxbox-aggregator people', messages.description())
    .usage('ACTION --config FILE [options]')
    .argument('[ACTION]', help.action())
    .option('--config <FILE>', help.config())
    .option('--id <ID>', messages.idOption())
    .option('--key-actor <NAME>', messages.keyOption())
    .option('--netbox-user <NAME>', messages.netboxOption())
    .addHelpText('after', helpSection(help.actionsHeading(), actionHelp));
  const options = parseOptions<PeopleOptions>(command, args);
  if (options === null) return 0;
  const action = actions.find((name) => name === command.args[0]);
  if (action === undefined) throw new UsageError(cliMessages.actionRequired({ actions: actions.join(', ') }));
  if (options.config === undefined) throw new UsageError(cliMessages.configRequired());
  const change = action === 'list' ? null : { action, link: parseLink(options) };
  const shown = await withStore(loadStoreConfig(options.config), async ({ people }) => {
    if (change === null) return people.list();
    const selected = async () => (await people.list()).filter(({ id }) => id === options.id);
    const [person] = await selected();
    if (person === undefined) throw new CommandError(messages.unknownPerson());
    const { link } = change;
    if (
      action === 'unlink' &&
      !person.links.some(({ type, name }) => type === link.type && name === link.name)
    )
      throw new CommandError(messages.unknownLink());
    await people[change.action](person, link, commandLineActor());
    return selected();
  });
  print(shown.map(formatPerson).join('\n') || messages.none());
  return 0;
}

function parseLink({ id, keyActor, netboxUser }: PeopleOptions): PersonLink {
  const link = personLinkSchema.safeParse(
    keyActor === undefined ? { type: 'netbox', name: netboxUser } : { type: 'key', name: keyActor },
  );
  if (id === undefined || !link.success || (keyActor !== undefined && netboxUser !== undefined))
    throw new UsageError(messages.linkRequired());
  return link.data;
}

function formatPerson({ id, actor, issuer, subject, links }: Person): string {
  return [
    id,
    actor,
    issuer,
    plainText(subject, 255),
    ...links.map(({ type, name }) => `${type}:${name}`),
  ].join('  ');
}
