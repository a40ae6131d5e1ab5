import { guestLabel } from '../../../../contract/guestName.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import type { PlanChange } from '../../../../contract/intent/plan.ts';
import { blocked, type CheckResult } from '../findings/checkResult.ts';
import { bootOrderOf } from '../settings/bootDisk.ts';
import { editableDevices, editableSettings } from '../settings/editableSettings.ts';
import { planFindingMessages } from './planFindingMessages.ts';

/**
 * Blocks an update whose `expect` field no longer matches the guest. The plan's hash detects only changes made after
 * planning, but a user can spend minutes editing settings or notes before that.
 *
 * @param config the guest's configuration, including pending changes
 * @param changes what the update would change; an update without changes is never blocked
 */
export function expectationFindings(
  { kind, payload: { vmid, expect } }: ParsedDiff,
  config: Readonly<Record<string, string>>,
  changes: readonly PlanChange[],
): CheckResult[] {
  if (expect === undefined || changes.length === 0) return [];
  const actual = editableSettings(kind, config);
  const { disks = {}, devices = {}, options = {}, boot_order: bootOrder, description, ...others } = expect;
  const actualDevices = editableDevices(kind, config);
  const expected = { ...others, description: description?.trimEnd() };
  const changedFields = [
    ...(['name', 'description', 'onboot', 'cores', 'memory_mib'] as const).filter(
      (field) => expected[field] !== undefined && expected[field] !== actual[field],
    ),
    ...Object.keys(options).filter((field) => actual.options?.[field] !== options[field]),
    ...(expect.ssh_keys === undefined || expect.ssh_keys.join('\n') === actual.ssh_keys?.join('\n')
      ? []
      : ['cloud_init.ssh_keys']),
    ...Object.keys(disks).filter(
      (disk) => actual.disks.find(({ key }) => key === disk)?.size_gib !== disks[disk],
    ),
    ...Object.keys(devices).filter((key) => (actualDevices[key] ?? null) !== devices[key]),
    ...(bootOrder === undefined || bootOrder.join() === (bootOrderOf(config) ?? []).join()
      ? []
      : ['boot_order']),
  ];
  return changedFields.length === 0
    ? []
    : [
        blocked(
          'changed_since_edit',
          planFindingMessages.changedSinceEdit({
            guest: guestLabel({ kind, vmid }),
            fields: changedFields.join(', '),
          }),
          'expect',
        ),
      ];
}
