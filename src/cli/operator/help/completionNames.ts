import type { Command } from 'commander';
import { systemClock } from '../../../base/clock.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import { queryRoutes } from '../../../contract/fleet/queryRoutes.ts';
import { readAlarms } from '../../readAlarms.ts';
import { readSavedServers } from '../../savedServers.ts';
import { type ServerConnection, withServer } from '../../serverConnection.ts';
import { shortAlarmId } from '../alarms/alarmCommands.ts';
import type { CommonOptions } from '../common/operatorCommand.ts';
import { readGuests } from '../common/targets.ts';

/** Reads the names that can complete a command line. */

const timeoutMs = 3_000;

type ReadNames = (server: ServerConnection, cluster: string | undefined) => Promise<string[]>;

const readClusters = async ({ call }: ServerConnection, cluster?: string) =>
  (await call(queryRoutes.summary, { query: { cluster } })).clusters;
const readNodes: ReadNames = async (server, cluster) =>
  (await readClusters(server, cluster)).flatMap(({ nodeNames }) => nodeNames);

/** By the name of an argument or option. */
const readers: Readonly<Record<string, ReadNames>> = {
  cluster: async (server) => (await readClusters(server)).map(({ cluster }) => cluster),
  node: readNodes,
  target: readNodes,
  guest: async (server, cluster) =>
    (await readGuests(server, '', cluster)).guests.map(({ vmid, name }) => name ?? String(vmid)),
  storage: async ({ call }, cluster) =>
    (await call(queryRoutes.storageStates, { query: { cluster } })).storages.map(({ name }) => name),
  alarm: async (server, cluster) =>
    (await readAlarms(server, timeoutMs, cluster)).map(({ id }) => shortAlarmId(id)),
};

/**
 * Returns the values for the next word of a command: that of an option, or else its argument. A failure gives none,
 * because an error would garble the prompt.
 *
 * @param words the complete words after the command's name
 */
export async function completionNames(command: Command, words: readonly string[]): Promise<string[]> {
  const option = command.options.find(({ long, required }) => required && long === words.at(-1));
  if (option?.argChoices !== undefined) return option.argChoices;
  const kind = (option ?? command.registeredArguments[0])?.name().toLowerCase() ?? '';
  let names: string[] = [];
  const read = async (): Promise<void> => {
    if (kind === 'server') names = readSavedServers().servers.map(({ name }) => name);
    else if (Object.hasOwn(readers, kind)) {
      command.parseOptions(option === undefined ? [...words] : words.slice(0, -1));
      const options = command.opts<CommonOptions>();
      names = await withServer(
        options,
        async (server) => (await readers[kind]?.(server, options.cluster)) ?? [],
      );
    }
  };
  await waitWithTimeout(
    read().catch(() => undefined),
    systemClock,
    timeoutMs,
  );
  // The shell would expand any other character.
  return [...new Set(names)].filter((name) => /^[\w.:-]+$/.test(name));
}
