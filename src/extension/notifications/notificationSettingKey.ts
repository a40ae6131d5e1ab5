import type { NotificationKind } from '../../domain/alarms/alarmKinds.ts';

/** Maps each kind of notification to the setting that turns it on or off. */

/** Setting names for the notification kinds whose setting has a different name. */
const settingNames: { readonly [Kind in NotificationKind]?: string } = {
  connectivity: 'reading',
  approval: 'deletion',
  startup: 'start',
};

/** Returns the setting that turns a kind of notification on or off, without the `proxbox.` prefix. */
export function notificationSettingKey(kind: NotificationKind): string {
  return `notifications.${settingNames[kind] ?? kind}`;
}
