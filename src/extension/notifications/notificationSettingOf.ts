import type { NotificationKind } from '../../domain/alarms/alarmKinds.ts';

/** The settings that are not named like their kind. */
const settingNames: { readonly [Kind in NotificationKind]?: string } = {
  connectivity: 'reading',
  approval: 'deletion',
  startup: 'start',
};

/** Returns the setting that turns a kind of notification on or off, without the `proxbox.` prefix. */
export function notificationSettingOf(kind: NotificationKind): string {
  return `notifications.${settingNames[kind] ?? kind}`;
}
