import { isUnsupportedRoute } from '../../client/apiCaller.ts';
import { queryRoutes } from '../../contract/queryRoutes.ts';
import { routes } from '../../contract/routes.ts';
import { CommandError } from '../commandLine.ts';
import { parseWholeList, readAlarms } from '../readAlarms.ts';
import { type ServerOptions, withServer } from '../serverConnection.ts';
import type { FleetData } from './fleetStatus.ts';
import { statusMessages } from './statusMessages.ts';

/** Reads the fleet and its alarms from a running aggregator. @throws CommandError or UsageError */
export function readFromServer(options: ServerOptions, timeoutMs: number): Promise<FleetData> {
  return withServer(options, async (server) => {
    const alarms = await readAlarms(server, timeoutMs).catch((error: unknown) => {
      throw isUnsupportedRoute(error)
        ? new CommandError(statusMessages.notSupported({ server: server.origin }))
        : error;
    });
    // Aggregators before 0.4.0 have no summaries.
    const summary = await server.call(queryRoutes.summary, { timeoutMs }).catch((error: unknown) => {
      if (!isUnsupportedRoute(error)) throw error;
    });
    const fleet = await server.callText(routes.fleet, { timeoutMs });
    return {
      ...parseWholeList(server, routes.fleet.reply, fleet, 'clusters'),
      alarms,
      summaries: summary?.clusters,
    };
  });
}
