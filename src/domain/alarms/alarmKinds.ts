import { type MessageParams, renderTemplate } from '../../base/messageCatalog.ts';
import { advisoryKinds } from './kinds/advisoryKinds.ts';
import { backupKinds } from './kinds/backupKinds.ts';
import { cephKinds } from './kinds/cephKinds.ts';
import { guestKinds } from './kinds/guestKinds.ts';
import { haKinds } from './kinds/haKinds.ts';
import type { AlarmArea, AlarmKindDefinition, NotificationRule, OutageRole } from './kinds/kindDefinition.ts';
import { monitoringKinds } from './kinds/monitoringKinds.ts';
import { nodeKinds } from './kinds/nodeKinds.ts';
import { replicationKinds } from './kinds/replicationKinds.ts';
import { storageKinds } from './kinds/storageKinds.ts';

/** Looks up the alarm kinds that `kinds/` defines. */

export { type NotificationKind, type NotificationRule, notificationKinds } from './kinds/kindDefinition.ts';

const definitions = {
  ...haKinds,
  ...nodeKinds,
  ...guestKinds,
  ...storageKinds,
  ...cephKinds,
  ...replicationKinds,
  ...backupKinds,
  ...monitoringKinds,
  ...advisoryKinds,
};

export type AlarmKind = keyof typeof definitions;

/** The kinds that cause a notification. */
export type NotifyingAlarmKind = {
  [Kind in AlarmKind]: (typeof definitions)[Kind] extends { notification: object } ? Kind : never;
}[AlarmKind];

/** All kinds, most severe first. */
export const alarmKinds: readonly AlarmKind[] = (Object.keys(definitions) as AlarmKind[]).sort(
  (a, b) => definitions[a].order - definitions[b].order,
);

/** Returns the kinds of these areas, most severe first. */
export function alarmKindsIn(...areas: AlarmArea[]): AlarmKind[] {
  return alarmKinds.filter((kind) => areas.includes(definitions[kind].area));
}

/** Returns the role of any kind in an outage. */
export function outageRoleOf(kind: string): OutageRole {
  return isAlarmKind(kind) ? definitions[kind].outageRole : 'independent';
}

/** Formats the label of a kind for a narrow row. */
export function shortAlarmLabel(kind: AlarmKind, params: MessageParams = {}): string {
  const { name, shortLabel } = alarmKind(kind);
  return renderTemplate(shortLabel ?? name, params);
}

/** Whether this version defines a kind. */
export function isAlarmKind(kind: string): kind is AlarmKind {
  return Object.hasOwn(definitions, kind);
}

/** Returns the properties of any kind. The aggregator's own alarms and notices have none. */
export function propertiesOf(kind: string): Partial<AlarmKindDefinition> {
  return isAlarmKind(kind) ? definitions[kind] : {};
}

/** Returns the properties of a kind. */
export function alarmKind(kind: AlarmKind): AlarmKindDefinition {
  return definitions[kind];
}

/** The settle time of kinds that define none. */
const defaultSettleMs = 15_000;

/**
 * Returns how long an alarm must last before channels are notified. It accepts any kind, because the aggregator also
 * raises alarms about itself.
 */
export function channelSettleTimeMs(kind: string): number {
  const definition = isAlarmKind(kind) ? alarmKind(kind) : undefined;
  return definition?.channelSettleMs ?? definition?.notification?.settleMs ?? defaultSettleMs;
}

/** Whether a kind causes a notification. */
export function causesNotification(kind: AlarmKind): kind is NotifyingAlarmKind {
  return 'notification' in definitions[kind];
}

/** Returns the notification rule of a kind. */
export function notificationRuleOf(kind: NotifyingAlarmKind): NotificationRule {
  return definitions[kind].notification;
}
