import type * as z from 'zod';
import { toFleetError } from '../../client/clientError.ts';
import { alarmRoutes } from '../../contract/alarms/alarmRoutes.ts';
import { hasServerFeature } from '../../contract/http/serverFeatures.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import { allClusters } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel, ModelConnection } from '../../domain/fleet/fleetModel.ts';
import { asFleetConnection } from '../asFleetConnection.ts';
import type { AlarmFilter } from './alarmFilter.ts';

/** Loads the alarm history from the servers. */

type HistoryReply = z.output<typeof alarmRoutes.alarmHistory.reply>;
export type PastAlarm = HistoryReply['alarms'][number];

/** The history of one server, or why it could not be loaded. */
export interface ServerHistory {
  readonly connection: ModelConnection;
  readonly reply: HistoryReply | FleetError;
}

export interface HistoryQuery extends Pick<AlarmFilter, 'scope' | 'severity'> {
  /** The start of the time range, in local time. */
  readonly sinceMs: number;
  /** How many pages to load from each server. */
  readonly pageCount: number;
}

const pageSize = 200;

/** Loads the alarm history from every server in the scope. One server's failure does not affect the others. */
export function readAlarmHistory(model: FleetModel, query: HistoryQuery): Promise<readonly ServerHistory[]> {
  const { scope, severity, sinceMs, pageCount } = query;
  const entry = model.entryOf(scope);
  const connections =
    scope === allClusters ? model.connections : entry === undefined ? [] : [entry.connection];
  return Promise.all(
    connections.map(async (connection) => {
      const filters = {
        since: String(Math.max(0, Math.floor(sinceMs - model.clockOffsetMs(connection.id)))),
        limit: String(pageSize),
        ...(entry === undefined ? {} : { cluster: entry.record.key }),
        ...(severity === null ? {} : { severity }),
      };
      return { connection, reply: await readPages(connection, filters, pageCount).catch(toFleetError) };
    }),
  );
}

/** Loads the latest occurrences of one alarm, given the server's ID for it. */
export async function readOccurrences(connection: ModelConnection, id: string): Promise<ServerHistory> {
  const reply = await readPages(connection, { id, limit: String(pageSize) }, 1).then(
    (page) => ({ ...page, next: null }),
    toFleetError,
  );
  return { connection, reply };
}

async function readPages(
  connection: ModelConnection,
  filters: Readonly<Record<string, string>>,
  pageCount: number,
): Promise<HistoryReply> {
  const hasAdvisories = hasServerFeature(connection.connection.capabilities?.version, 'advisoryAlarms');
  const query = { ...filters, ...(hasAdvisories && { advisories: 'true' as const }) };
  const page = await asFleetConnection(connection).read(alarmRoutes.alarmHistory, { query });
  if (page.next === null || pageCount <= 1) return page;
  const older = await readPages(connection, { ...filters, before: page.next }, pageCount - 1);
  return { ...older, alarms: [...page.alarms, ...older.alarms] };
}
