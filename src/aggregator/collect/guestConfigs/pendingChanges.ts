import type { SettingChange } from '../../../contract/model/history.ts';
import { type PendingConfig, pendingKeys } from '../../../pve/guestPending.ts';
import { redactSetting, toComparable, toSettingChange } from './compareSettings.ts';

/** Tracks the changes that wait for a guest's next start. */

type Settings = Readonly<Record<string, string>>;

/** The redacted settings of a guest. */
export interface TrackedSettings {
  /** Includes the pending changes. */
  readonly settings: Settings;
  /** The value in effect of each setting that has a pending change. It is empty if the setting is unset. */
  readonly active: Settings;
  /** For each volume whose creation was noticed, the earliest time at which it can have been created, in epoch milliseconds. */
  readonly newVolumes: Readonly<Record<string, number>>;
}

/** No key of Proxmox contains a colon. */
const activePrefix = 'active:';
/** Begins the stored keys of {@link TrackedSettings.newVolumes}. */
export const newVolumePrefix = 'created:';

/** Returns {@link TrackedSettings.active} for a guest. */
export function activeValues(config: PendingConfig): Settings {
  return Object.fromEntries(
    pendingKeys(config).map((key) => [key, config.live[key] ? redactSetting(key, config.live[key]) : '']),
  );
}

/** Returns the changes that were pending and are now in effect. */
export function findActivated(before: TrackedSettings, after: TrackedSettings): SettingChange[] {
  return Object.entries(before.active)
    .filter(([key]) => !(key in after.active) && before.settings[key] === after.settings[key])
    .map(([key, value]) => toSettingChange(key, value || null, after.settings[key] ?? null));
}

/** Returns the keys whose pending change was discarded. */
export function findReverted(before: TrackedSettings, after: TrackedSettings): string[] {
  return Object.keys(before.active).filter(
    (key) =>
      !(key in after.active) &&
      before.active[key] === (after.settings[key] ?? '') &&
      before.settings[key] !== after.settings[key],
  );
}

/** Converts settings to the flat record of a stored baseline. */
export function toStoredSettings({ settings, active, newVolumes }: TrackedSettings): Settings {
  return {
    ...settings,
    ...Object.fromEntries(Object.entries(active).map(([key, value]) => [activePrefix + key, value])),
    ...Object.fromEntries(
      Object.entries(newVolumes).map(([volume, atMs]) => [newVolumePrefix + volume, String(atMs)]),
    ),
  };
}

/** The inverse of {@link toStoredSettings}. */
export function fromStoredSettings(stored: Settings): TrackedSettings {
  const settings: Record<string, string> = {};
  const active: Record<string, string> = {};
  const newVolumes: Record<string, number> = {};
  for (const [key, value] of Object.entries(stored))
    if (key.startsWith(activePrefix)) active[key.slice(activePrefix.length)] = value;
    else if (key.startsWith(newVolumePrefix)) newVolumes[key.slice(newVolumePrefix.length)] = Number(value);
    else settings[key] = toComparable(key, value);
  return { settings, active, newVolumes };
}
