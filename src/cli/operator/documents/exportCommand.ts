import { queryRoutes } from '../../../contract/fleet/queryRoutes.ts';
import type { GuestState } from '../../../contract/model/fleetQueries.ts';
import { parseSource } from '../../../contract/source/sourceTree.ts';
import { CommandError } from '../../commandLine.ts';
import { exitCodes } from '../../exitCodes.ts';
import { defineCommand, withCluster } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { printResult } from '../common/output.ts';
import { resolveGuest } from '../common/targets.ts';

/** The command that writes existing guests as an intent document. */
export const exportCommand = defineCommand<{ readonly pool?: string; readonly complete?: true }>(
  (command) =>
    withCluster(command)
      .argument('[GUEST...]', messages.exportArgument())
      .option('--pool <POOL>', messages.poolOption())
      .option('--complete', messages.completeOption()),
  async (server, names, options) => {
    const guests: GuestState[] = [];
    for (const name of names) guests.push(await resolveGuest(server, name, options.cluster));
    const selected =
      guests.length > 0
        ? guests
        : (await server.call(queryRoutes.summary, { query: { cluster: options.cluster } })).clusters;
    const clusters = [...new Set(selected.map(({ cluster }) => cluster))];
    const [cluster] = clusters;
    if (cluster === undefined || clusters.length > 1)
      throw new CommandError(messages.exportOneCluster({ clusters: clusters.join(', ') }));
    const query = { pool: options.pool, vmids: guests.map(({ vmid }) => vmid).join() || undefined };
    const text = await server.exportDocument(cluster, query, { isComplete: options.complete });
    printResult(options, parseSource(text, 'yaml').value, () => text.trimEnd().split('\n'));
    return exitCodes.ok;
  },
);
