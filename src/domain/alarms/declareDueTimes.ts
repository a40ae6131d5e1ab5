import { stableAfterMs } from '../model/nodeDepartures.ts';
import { maintenanceOutageMs, readToleranceMs } from '../model/nodeOutages.ts';
import { disarmReminderMs } from '../states/haStackStates.ts';
import type { AlarmContext } from './alarmContext.ts';

/** Declares when the states that many rules share can change with time. A rule declares the times that only it uses. */

/** Every limit and countdown of an outage has ended after this long. */
const outageSettleMs = maintenanceOutageMs + readToleranceMs;

/** Declares the due times of a cluster's freshness, its nodes' transitions and its suppressions. */
export function declareDueTimes({ source, entry, context, nowMs, due }: AlarmContext): void {
  const { record, connection } = entry;
  // Live data cannot become stale before the periodic evaluation.
  if (!context.isLive || context.staleReason !== null || record.quorum.state === 'split') due.continuously();
  for (const id of source.index(entry.id).ids.node) {
    const isInTransition =
      nowMs - (source.outageOf(id)?.seenMs ?? Number.NEGATIVE_INFINITY) < outageSettleMs ||
      source.nodeShutdown(id) !== undefined ||
      source.recentRejoin(id, nowMs - readToleranceMs) !== undefined ||
      // Proxmox does not flag the old report of such an LRM, so its timestamp is compared with the others.
      source.node(id)?.lrm?.state === 'maintenance';
    if (isInTransition) due.continuously();
    const returnedMs = source.departuresOf(id)?.returnedMs;
    if (returnedMs != null) due.at(returnedMs + stableAfterMs);
  }
  const { fencing, silences, acknowledgements, dismissals = [] } = record;
  const serverTimes = [
    fencing.sinceMs === null ? null : fencing.sinceMs + disarmReminderMs,
    ...silences.flatMap(({ startsAtMs, expiresAtMs }) => [startsAtMs, expiresAtMs]),
    ...acknowledgements.map(({ expiresAtMs }) => expiresAtMs),
    ...dismissals.map(({ untilMs }) => untilMs),
  ];
  for (const atMs of serverTimes) if (atMs !== null) due.at(source.toLocalTime(connection.id, atMs));
  due.at(source.advisoryChecks(entry.id)?.expiresAtMs);
}
