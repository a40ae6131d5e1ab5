import { isVolumeKey } from '../../../../../base/deviceKeys.ts';
import { parseDisk } from '../../../../../base/guestDisk.ts';
import { type ExplainedFinding, explain } from '../../../../../contract/findingCatalog.ts';
import { describeSetting } from '../../../checks/findings/describeSetting.ts';
import { approvedActionMessages } from './approvedActionMessages.ts';
import { type ActionEffect, toEffect } from './guardedAction.ts';

/** Compares a guest's settings with those in a snapshot or backup. */

/**
 * Configuration keys that a rollback or restore does not apply, or that are internal to Proxmox. In a snapshot's
 * configuration, `description` describes the snapshot.
 */
const ignoredKeys: ReadonlySet<string> = new Set([
  'digest',
  'description',
  'parent',
  'lock',
  'vmgenid',
  'snaptime',
  'snapstate',
  'vmstate',
  'runningmachine',
  'runningcpu',
]);

function describeSettingChange(
  key: string,
  current: string | undefined,
  restored: string | undefined,
): ExplainedFinding {
  const change = describeSetting(key, current ?? null, restored ?? null);
  if (restored !== undefined)
    return explain(
      change,
      current === undefined
        ? approvedActionMessages.settingRestored({ key, restored })
        : approvedActionMessages.settingChanges({ key, current, restored }),
    );
  return isVolumeKey(key) && parseDisk(key, current ?? '').role === 'data'
    ? approvedActionMessages.diskDetached.finding({ key, current: current ?? '' })
    : explain(change, approvedActionMessages.settingRemoved({ key, current: current ?? '' }));
}

/** Returns one side effect per setting that will change. Both configurations must be free of secrets. */
export function settingChanges(
  current: Readonly<Record<string, string>>,
  restored: Readonly<Record<string, string>>,
): ActionEffect[] {
  return [...new Set([...Object.keys(current), ...Object.keys(restored)])]
    .sort()
    .filter((key) => !ignoredKeys.has(key) && current[key] !== restored[key])
    .map((key) => toEffect('setting', key, describeSettingChange(key, current[key], restored[key])));
}
