import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import type { ChannelFailure } from '../../store/records/incident.ts';
import { deliveryMessages as messages } from './deliveryMessages.ts';

/** Alarms about the delivery of notifications. */

const common = { severity: 'warning', cluster: null, guests: [] as [], acknowledgement: null } as const;

/** Returns the ID of the alarm about a channel. The name is encoded, because spaces separate the parts of an ID. */
export function channelAlarmId(name: string): string {
  return `channelFailing channel:${encodeURIComponent(name)}`;
}

/** Returns the alarm for a channel that cannot deliver its messages. */
export function channelAlarm(name: string, { sinceMs, reason }: ChannelFailure): FleetAlarm {
  return {
    ...common,
    id: channelAlarmId(name),
    kind: 'channelFailing',
    subject: name,
    summary: messages.channelFailing({ name }),
    explanation: reason,
    nextStep: messages.channelFailingNextStep(),
    sinceMs,
  };
}

/** Returns the alarm for a heartbeat URL that cannot be reached. */
export function heartbeatAlarm({ sinceMs, reason }: ChannelFailure): FleetAlarm {
  return {
    ...common,
    id: 'heartbeatFailing heartbeat',
    kind: 'heartbeatFailing',
    subject: 'heartbeat',
    summary: messages.heartbeatFailing(),
    explanation: reason,
    nextStep: messages.heartbeatFailingNextStep(),
    sinceMs,
  };
}

/** Returns the alarm for a cluster whose alarms are not sent. It belongs to the aggregator, which may not know the cluster. */
export function coverageAlarm(
  cluster: string,
  cause: 'senderLacksCluster' | 'noChannel',
  sinceMs: number,
): FleetAlarm {
  return {
    ...common,
    id: `clusterNotCovered coverage:${encodeURIComponent(cluster)}`,
    kind: 'clusterNotCovered',
    subject: cluster,
    summary: messages.clusterNotCovered({ cluster }),
    explanation: messages[cause](),
    nextStep: messages[`${cause}NextStep`](),
    sinceMs,
  };
}
