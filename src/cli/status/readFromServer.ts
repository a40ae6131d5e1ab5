import type * as z from 'zod';
import { delay, systemClock } from '../../base/clock.ts';
import { alarmRoutes } from '../../contract/alarmRoutes.ts';
import { queryRoutes } from '../../contract/queryRoutes.ts';
import { routes } from '../../contract/routes.ts';
import { parseWire } from '../../contract/wireNames.ts';
import { isJsonObject } from '../../pve/values.ts';
import { CommandError } from '../commandLine.ts';
import { ServerConnection, type ServerOptions } from '../serverConnection.ts';
import { serverConnectionMessages } from '../serverConnectionMessages.ts';
import { type FleetData, isDataPendingAlarm } from './fleetStatus.ts';
import { statusMessages } from './statusMessages.ts';

const retryMs = 500;

/** Reads the fleet and its alarms from a running aggregator. @throws CommandError or UsageError */
export async function readFromServer(options: ServerOptions, timeoutMs: number): Promise<FleetData> {
  const startedMs = systemClock.monotonicMs();
  const connection = new ServerConnection(options);
  const server = connection.origin;
  /** Fetches a list. Fails if parsing dropped any row, because a dropped alarm could turn the status into OK. */
  const get = async <Reply extends z.ZodType<Record<List, readonly unknown[]>>, List extends string>(
    route: { readonly path: string; readonly reply: Reply },
    list: List,
  ): Promise<z.output<Reply>> => {
    const reply = await connection.request('GET', route.path, timeoutMs);
    if (reply.status === 404) throw new CommandError(statusMessages.notSupported({ server }));
    if (reply.status !== 200) throw new CommandError(connection.rejectionText(reply));
    const rows = isJsonObject(reply.json) ? reply.json[list] : null;
    const { data } = parseWire(route.reply, reply.json);
    if (data === undefined || !Array.isArray(rows) || rows.length !== data[list].length)
      throw new CommandError(serverConnectionMessages.invalidReply({ server }));
    return data;
  };
  try {
    let { alarms } = await get(alarmRoutes.alarms, 'alarms');
    // An idle aggregator starts polling with the first request.
    while (alarms.some(isDataPendingAlarm) && systemClock.monotonicMs() - startedMs < timeoutMs / 2) {
      await delay(systemClock, retryMs);
      ({ alarms } = await get(alarmRoutes.alarms, 'alarms'));
    }
    const { path, reply } = queryRoutes.summary;
    const summaries = parseWire(reply, (await connection.request('GET', path, timeoutMs)).json).data
      ?.clusters;
    return { ...(await get(routes.fleet, 'clusters')), alarms, summaries };
  } finally {
    connection.dispose();
  }
}
