import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { propertiesOf } from '../../../domain/alarms/alarmKinds.ts';
import type { noticeKinds } from '../../../domain/alarms/kinds/serverKinds.ts';
import { notificationTextMessages as messages } from './notificationTextMessages.ts';
import { type ChannelFilter, tracksIncidents } from './resolveNotifications.ts';

/** Notices report work in the store to the channels. They have the form of an alarm, but are not listed as alarms. */

/** For each kind, the text that is sent when it ends. `null` marks a single event, which has no end. */
const endTexts = {
  approvalWaiting: messages.approvalEnded,
  approvalUpdated: null,
  selfApprovalEnabled: null,
  rollingUpdateWaiting: messages.manualStepEnded,
  rollingUpdateEnded: null,
  originalsKeptOff: null,
  backupsProtected: null,
  testCopyRunning: messages.testCopyEnded,
} as const satisfies Record<keyof typeof noticeKinds, unknown>;

type NoticeKind = keyof typeof endTexts;
export type Notice = FleetAlarm & {
  readonly kind: NoticeKind;
  /** Chat, mail and push channels are for people, and those that track incidents are for programs. Default: both. */
  readonly audience?: 'people' | 'programs';
};

/** Leaves out the notices for another audience. A notice without a cluster concerns every cluster of the channel. */
export function selectForChannel(
  alarms: readonly (FleetAlarm | Notice)[],
  channel: Pick<ChannelFilter, 'type' | 'groupMessages' | 'clusters'>,
): FleetAlarm[] {
  const own = tracksIncidents(channel) ? 'programs' : 'people';
  return alarms.flatMap((alarm) => {
    if (!('audience' in alarm)) return alarm;
    const { audience, ...notice } = alarm;
    return audience === own ? { ...notice, cluster: notice.cluster ?? channel.clusters?.[0] ?? null } : [];
  });
}

export function isNoticeKind(kind: string): kind is NoticeKind {
  return Object.hasOwn(endTexts, kind);
}

/** Returns whether an alarm reports a single event, for which no "Resolved" is sent. */
export function isSingleEvent({ kind }: FleetAlarm): boolean {
  return isNoticeKind(kind) && endTexts[kind] === null;
}

/** Returns whether a notice reports a step that the next one usually replaces within seconds. */
export function isInterimStep({ kind, id }: FleetAlarm): boolean {
  return kind === 'approvalUpdated' && id.endsWith('/approved');
}

/**
 * Returns whether a channel gets a "Resolved" for an alarm. A person would take it for the success of an approval
 * request, whose decision is its own notice, for the return of lost data, or for a fix of the cause of a crash.
 */
export function announcesEnd(
  alarm: FleetAlarm,
  channel: Pick<ChannelFilter, 'type' | 'groupMessages'>,
): boolean {
  const isMisleading =
    ['approvalWaiting', 'failoverDataLost', 'backupsPruned', 'nodeReturned'].includes(alarm.kind) ||
    (alarm.kind === 'nodeRestarted' && channel.groupMessages === true);
  return !isSingleEvent(alarm) && (!isMisleading || tracksIncidents(channel));
}

/** Returns the text for the end of a notice, or `undefined` for any other alarm. */
export function noticeEndText({ kind }: FleetAlarm): string | undefined {
  return isNoticeKind(kind) ? endTexts[kind]?.() : undefined;
}

/** Returns whether an alarm reports data that its end does not bring back. */
export function reportsLostData({ kind }: FleetAlarm): boolean {
  return propertiesOf(kind).reportsLostData === true;
}
