import type { ChannelDelivery, DeliveryReason } from '../../../contract/alarms/notificationRoutes.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { type Incident, isOpenAtReceiver, type OutboxEntry } from '../../store/records/incident.ts';
import { deliveryStatusMessages as messages } from './deliveryStatusMessages.ts';
import type { Hold } from './notificationRules.ts';
import type { ChannelFilter } from './resolveNotifications.ts';

/** Reports what a channel has done with an alarm. It only reads the decisions of the tracker and the sender. */

/** What a channel knows about one alarm. */
export interface AlarmDelivery {
  readonly channel: Pick<ChannelFilter, 'name' | 'clusters' | 'minSeverity'> & { readonly type: string };
  /** Why the tracker queues no message. */
  readonly hold?: Hold | undefined;
  readonly incident?: Incident | undefined;
  /** The unconfirmed events of its incident. */
  readonly queued?: readonly OutboxEntry[];
  /** Why the channel's last attempt failed. */
  readonly error?: string | null;
}

/** The reasons that only delay a message. */
const delays: readonly DeliveryReason[] = [
  'flapping',
  'settling',
  'loading',
  'reconnecting',
  'clusterStart',
  'unconfirmed',
  'queued',
  'retrying',
  'otherSender',
];

/** @param canView whether the caller may see the alarms of a cluster, or with `null`, those of the aggregator. */
export function toChannelDelivery(
  delivery: AlarmDelivery,
  canView: (cluster: FleetAlarm['cluster']) => boolean,
): ChannelDelivery {
  const { channel, hold } = delivery;
  const incident = delivery.incident && isOpenAtReceiver(delivery.incident) ? delivery.incident : undefined;
  const reason = findReason(delivery, incident);
  const cause = reason === 'partOfOther' && hold?.cause && canView(hold.cause.cluster) ? hold.cause : null;
  // A receiver's error can name recipients and files, like the alarm about a failing channel.
  const error = reason === 'retrying' && canView(null) ? (delivery.error ?? null) : null;
  const explain = (code: DeliveryReason): string => {
    if (cause !== null) return messages.partOfAlarm({ summary: cause.summary });
    if (error !== null) return messages.retryingWithError({ error });
    return code === 'severity' ? messages.severity({ severity: channel.minSeverity }) : messages[code]();
  };
  return {
    name: channel.name,
    type: channel.type,
    status: statusOf(reason, incident),
    sentAtMs: incident?.sentAtMs ?? null,
    reason,
    explanation: reason === null ? null : explain(reason),
    error,
    partOf: cause && { id: cause.id, summary: cause.summary },
  };
}

function findReason(
  { hold, queued = [], error }: AlarmDelivery,
  incident: Incident | undefined,
): DeliveryReason | null {
  if (queued.some(({ event }) => event.incident.id === incident?.id))
    return error == null ? 'queued' : 'retrying';
  if (incident?.isUnconfirmed) return 'dropped';
  return hold?.reason ?? (incident === undefined ? 'unconfirmed' : null);
}

function statusOf(reason: DeliveryReason | null, incident: Incident | undefined): ChannelDelivery['status'] {
  if (reason === 'storeFailed') return 'unknown';
  if (reason !== null && delays.includes(reason)) return 'waiting';
  return incident === undefined || reason === 'dropped' || reason === 'rateLimit' ? 'notSent' : 'sent';
}
