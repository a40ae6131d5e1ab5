import { isNicKey, isVolumeKey } from '../../../../../base/deviceKeys.ts';
import { parseDisk } from '../../../../../base/guestDisk.ts';
import { parsePropertyString } from '../../../../../base/propertyString.ts';
import type { Finding } from '../../../../../contract/operate/finding.ts';
import { type ExplainedFinding, explain } from '../../../../../contract/operate/findingCatalog.ts';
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
  'meta',
  'vmgenid',
  'snaptime',
  'snapstate',
  'vmstate',
  'runningmachine',
  'runningcpu',
]);

/** A guest that loses a network device, or returns on another network, may be unreachable. */
function describeChange(key: string, current: string | undefined, restored: string | undefined): Finding {
  const change = describeSetting(key, current ?? null, restored ?? null);
  if (!isNicKey(key) || current === undefined) return change;
  if (restored === undefined) return approvedActionMessages.networkRemoved.finding({ key });
  const [before, after] = [current, restored].map((value) => parsePropertyString(value).pairs);
  const moves = ['bridge', 'tag'].some((option) => before?.get(option) !== after?.get(option));
  return moves ? approvedActionMessages.networkMoves.finding({ key, change: change.value }) : change;
}

function describeSettingChange(
  key: string,
  current: string | undefined,
  restored: string | undefined,
): ExplainedFinding {
  const change = describeChange(key, current, restored);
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
