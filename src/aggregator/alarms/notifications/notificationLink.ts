import { linkedPages } from '../../../contract/alarms/notificationRoutes.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { incidentKey, type Notification } from '../../store/records/incident.ts';
import { testKind } from './notificationRules.ts';

/** Builds the links from notifications to the browser console. `src/web/pageAddress.ts` parses them. */

/** Pushover's limit, which is the lowest. */
const maxLinkLength = 512;

/** Returns the link to a message's most severe alarm, or `undefined` if the aggregator has no public URL. */
export function notificationLink({ publicUrl, events }: Notification): string | undefined {
  return alarmLink(publicUrl, events[0].incident.alarm);
}

/** Returns the link to the page of an alarm, a request or a rolling update. It contains no character that is markup in a chat. */
export function alarmLink(publicUrl: string | undefined, alarm: FleetAlarm): string | undefined {
  if (publicUrl === undefined) return undefined;
  const { origin, pathname } = new URL(publicUrl);
  const base = `${origin}${pathname.replace(/\/+$/, '')}/ui/`;
  const link = base + pageOf(alarm);
  return link.length <= maxLinkLength ? link : base + linkedPages.alarms;
}

function pageOf(alarm: FleetAlarm): string {
  const subjectId = / (?:request|run):([\w-]+)/.exec(alarm.id)?.[1];
  switch (alarm.kind) {
    case testKind:
      return linkedPages.alarms;
    case 'approvalWaiting':
    case 'approvalUpdated':
      return `${linkedPages.request}?id=${subjectId}`;
    case 'rollingUpdateWaiting':
    case 'rollingUpdateEnded':
      return `${linkedPages.rollingUpdate}?id=${subjectId}`;
    case 'selfApprovalEnabled':
    case 'originalsKeptOff':
    case 'backupsProtected':
    case 'testCopyRunning':
      return linkedPages.activity;
    default:
      return `${linkedPages.alarm}?${new URLSearchParams({ id: incidentKey(alarm) })}`.replace(
        /[*_.]/g,
        (character) => `%${character.charCodeAt(0).toString(16)}`,
      );
  }
}
