import type { PendingSetting } from '../../../contract/model/guests/guestDetail.ts';
import { redactedConfig } from '../../../pve/guestDetail.ts';
import { type PendingConfig, pendingKeys } from '../../../pve/guestPending.ts';
import { clusterRecordMessages } from './clusterRecordMessages.ts';

/** Returns the settings that will change when a guest next starts. The values of secrets are hidden. */
export function pendingSettings({ live, next }: Pick<PendingConfig, 'live' | 'next'>): PendingSetting[] {
  const redactedLive = redactedConfig(live);
  const redactedNext = redactedConfig(next);
  const displayValue = (value: string | undefined, redactedValue: string | undefined): string | null =>
    value === undefined ? null : (redactedValue ?? clusterRecordMessages.hiddenValue());
  return pendingKeys({ live, next }).map((key) => ({
    key,
    currentValue: displayValue(live[key], redactedLive?.[key]),
    next: displayValue(next[key], redactedNext?.[key]),
  }));
}
