import { readFileSync } from 'node:fs';
import type * as z from 'zod';
import { delay, systemClock } from '../../../base/clock.ts';
import { plainText } from '../../../base/text.ts';
import { alarmRoutes } from '../../../contract/alarmRoutes.ts';
import { apiKeyHeader, routes } from '../../../contract/routes.ts';
import { loadCaFile } from '../../../http/caFile.ts';
import { HttpConnection } from '../../../http/httpConnection.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { isRow } from '../../../pve/values.ts';
import { parseStoredJson } from '../../store/storedJson.ts';
import { CommandError } from '../commandLine.ts';
import { type FleetReading, isNotRead } from './fleetStatus.ts';
import { statusMessages } from './statusMessages.ts';

/** A running aggregator. */
export interface ServerAddress {
  /** May include the path under which a reverse proxy serves it. */
  readonly url: URL;
  readonly key: string;
  readonly caFile: string | null;
}

/** The snapshot of 100,000 guests is about 100 MiB. */
const maxBodyBytes = 400 * 1024 * 1024;
const retryMs = 500;

/** Reads the fleet and its alarms from a running aggregator. @throws CommandError */
export async function readFromServer(
  { url, key, caFile }: ServerAddress,
  timeoutMs: number,
): Promise<FleetReading> {
  const startedMs = systemClock.monotonicMs();
  const server = url.origin;
  const open = (): HttpConnection =>
    new HttpConnection({
      origin: server,
      trust:
        caFile === null
          ? { mode: 'verified' }
          : { mode: 'customCa', caPem: loadCaFile(caFile, readFileSync, url.host) },
      maxSockets: 1,
      maxBodyBytes,
    });
  let connection: HttpConnection | undefined;
  /** Lenient parsing drops unreadable rows, which could turn an alarm into an OK, so their number is compared. */
  const get = async <Reply extends z.ZodType<Record<List, readonly unknown[]>>, List extends string>(
    route: { readonly path: string; readonly reply: Reply },
    list: List,
  ): Promise<z.output<Reply>> => {
    connection ??= open();
    const { status, body } = await connection.request({
      method: 'GET',
      path: `${url.pathname.replace(/\/$/, '')}${route.path}`,
      headers: { [apiKeyHeader]: key },
      deadlineMs: timeoutMs,
    });
    const json = parseStoredJson(body);
    if (status === 404) throw new CommandError(statusMessages.notOffered({ server }));
    if (status !== 200)
      throw new CommandError(statusMessages.rejected({ server, status, reason: reasonOf(json) }));
    const rows = isRow(json) ? json[list] : null;
    const { data } = route.reply.safeParse(json);
    if (data === undefined || !Array.isArray(rows) || rows.length !== data[list].length)
      throw new CommandError(statusMessages.invalidReply({ server }));
    return data;
  };
  try {
    let { alarms } = await get(alarmRoutes.alarms, 'alarms');
    // An idle aggregator starts polling with the first request.
    while (alarms.some(isNotRead) && systemClock.monotonicMs() - startedMs < timeoutMs / 2) {
      await delay(systemClock, retryMs);
      ({ alarms } = await get(alarmRoutes.alarms, 'alarms'));
    }
    return { ...(await get(routes.fleet, 'clusters')), alarms };
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    throw new CommandError(statusMessages.unreachable({ server, reason: error.message.replace(/\.$/, '') }));
  } finally {
    connection?.dispose();
  }
}

function reasonOf(body: unknown): string {
  const text = isRow(body) ? (body.message ?? body.detail) : null;
  return typeof text === 'string' ? plainText(text).replace(/\.$/, '') : statusMessages.noReason();
}
