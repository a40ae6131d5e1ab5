import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import { blocked, type CheckResult, warning } from '../findings/checkResult.ts';
import { settingName } from '../findings/describeSetting.ts';
import { formatFields } from '../settings/optionChanges.ts';
import { hasHotplug } from '../settings/requiresStop.ts';
import { planFindingMessages } from './planFindingMessages.ts';

/**
 * Checks the settings that do not take effect in a running guest. They block the update, except that `allow_pending`
 * lets Proxmox save them for its next start.
 *
 * @param keys the changed settings that require a stop
 * @param status the guest's status; `null` if it could not be read
 * @param config the guest's active configuration
 * @param resized the disks that grow. Their pending value would keep the old size.
 */
export function stopFindings(
  diff: ParsedDiff,
  keys: readonly string[],
  status: string | null,
  config: Readonly<Record<string, string>>,
  resized: ReadonlyMap<string, number>,
): CheckResult[] {
  if (status === 'stopped') return [];
  const canBePending = (key: string): boolean =>
    diff.payload.allow_pending === true && status !== null && !resized.has(key);
  const blockedKeys = keys.filter((key) => !canBePending(key));
  if (blockedKeys.length > 0)
    return [
      blocked(
        'update_requires_vm_stop',
        (blockedKeys.some((key) => resized.has(key))
          ? planFindingMessages.requiresStopToResize
          : planFindingMessages.requiresStop)({
          keys: formatFields(diff, blockedKeys),
          status: status ?? changeServiceMessages.unknownState(),
        }),
      ),
    ];
  return keys.map((key) =>
    key === 'memory' && hasHotplug(config, 'memory')
      ? warning('memory_hotplugged', planFindingMessages.memoryHotplugged.finding(), 'memory_mib')
      : {
          ...warning(
            'saved_as_pending',
            planFindingMessages.savedAsPending.finding({ key: formatFields(diff, [key]) }),
            'allow_pending',
          ),
          setting: settingName(key, config[key]),
        },
  );
}
