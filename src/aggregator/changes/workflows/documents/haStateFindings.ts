import { parseFlag } from '../../../../base/propertyString.ts';
import type { PlanChange } from '../../../../contract/intent/plan.ts';
import { orNull } from '../../../../http/orNull.ts';
import { riskMessages as messages } from '../../checks/documentEntries/riskMessages.ts';
import { type CheckResult, warning } from '../../checks/findings/checkResult.ts';
import type { OperationScope } from './planOperations.ts';

const leavesGuestAlone = (state: string | null): boolean => state === 'unmanaged' || state === 'ignored';

/**
 * Warns if a new HA state stops or starts an existing guest, or leaves nothing that starts it after a reboot.
 *
 * @param changes the changes to the guest's configuration and to its HA settings
 */
export async function haStateFindings(
  vmid: number,
  changes: readonly PlanChange[],
  { facts, probe }: OperationScope,
): Promise<CheckResult[]> {
  const guest = facts.guests.get(vmid);
  const { before = null, after: state = null } = changes.find(({ key }) => key === 'ha.state') ?? {};
  if (guest === undefined || state === null) return [];
  const { kind, node } = guest;
  // The guest list can miss a recent start or stop.
  const status = node === null ? null : (await orNull(probe.guestStatus(node, kind, vmid)))?.status;
  if (state === 'started')
    return status === 'running' && leavesGuestAlone(before)
      ? []
      : [warning('may_expose', messages.haStarts.finding(), 'ha.state')];
  if (status === 'stopped' && before !== 'started') return [];
  if (!leavesGuestAlone(state))
    return [warning('may_cut_off', messages.haStops.finding({ state }), 'ha.state')];
  if (leavesGuestAlone(before)) return [];
  const config = node === null ? null : await orNull(probe.guestConfig(node, kind, vmid));
  const { after: onboot } = changes.find(({ key }) => key === 'onboot') ?? { after: config?.values.onboot };
  return parseFlag(onboot ?? '0') === true
    ? []
    : [warning('may_not_boot', messages.haReleases.finding({ state }), 'ha.state')];
}
