import type * as z from 'zod';
import { delay, systemClock } from '../base/clock.ts';
import { parseJson } from '../base/parseJson.ts';
import { alarmRoutes } from '../contract/alarms/alarmRoutes.ts';
import type { FleetAlarm } from '../contract/model/alarms/fleetAlarm.ts';
import { parseWire } from '../contract/wireNames.ts';
import { isJsonObject } from '../pve/values.ts';
import { serverConnectionMessages } from './cliMessages.ts';
import { CommandError } from './commandLine.ts';
import type { ServerConnection } from './serverConnection.ts';
import { isDataPendingAlarm } from './status/fleetStatus.ts';

/** Reads the lists from which a command concludes that nothing is wrong. */

const retryMs = 500;

/** Reads the current alarms. An idle aggregator starts polling with the first request, so this waits for its data. */
export async function readAlarms(
  server: ServerConnection,
  timeoutMs: number,
  cluster?: string,
): Promise<FleetAlarm[]> {
  return (await readAlarmList(server, timeoutMs, { cluster })).alarms;
}

/** Like {@link readAlarms}, but can include the advisories, and what their checks could not read. */
export async function readAlarmList(
  server: ServerConnection,
  timeoutMs: number,
  query: { readonly cluster: string | undefined; readonly advisories?: 'true' | undefined },
): Promise<z.output<typeof alarmRoutes.alarms.reply>> {
  const startedMs = systemClock.monotonicMs();
  for (;;) {
    const text = await server.callText(alarmRoutes.alarms, { query, timeoutMs });
    const list = parseWholeList(server, alarmRoutes.alarms.reply, text, 'alarms');
    const isPending = list.isLoading === true || list.alarms.some(isDataPendingAlarm);
    if (!isPending || systemClock.monotonicMs() - startedMs >= timeoutMs / 2) return list;
    await delay(systemClock, retryMs);
  }
}

/** Parses a response. Fails if a row of the list is invalid, because a dropped row could turn the result into OK. */
export function parseWholeList<
  Reply extends z.ZodType<Record<List, readonly unknown[]>>,
  List extends string,
>({ origin: server }: ServerConnection, schema: Reply, text: string, list: List): z.output<Reply> {
  const json = parseJson(text);
  const rows = isJsonObject(json) ? json[list] : null;
  const { data } = parseWire(schema, json);
  if (data === undefined || !Array.isArray(rows) || rows.length !== data[list].length)
    throw new CommandError(serverConnectionMessages.invalidReply({ server }));
  return data;
}
