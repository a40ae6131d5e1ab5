import { minuteMs } from '../../base/units.ts';
import type { NotificationSettings } from '../../domain/notifications/notificationTypes.ts';
import { disarmedLimitMs } from '../settings/disarmedSetting.ts';
import { isOnInEither, shortestDelay } from '../settings/strictestSetting.ts';
import { getOwnAndMerged } from '../settings/userSettings.ts';
import { notificationSettingKey } from './notificationSettingKey.ts';

/** The notification settings, read on each access. Invalid values fall back to the default. */
export const notificationSettings: NotificationSettings = {
  isEnabled: (kind) => isOnInEither(getOwnAndMerged(notificationSettingKey(kind)), true),
  get stuckAfterMs() {
    const values = getOwnAndMerged('notifications.stuckAfterMinutes');
    return shortestDelay(values, { min: 1, max: 10_080, fallback: 3 }) * minuteMs;
  },
  get disarmReminderMs() {
    return disarmedLimitMs();
  },
};
