import { isDiskKey } from '../../../../../base/deviceKeys.ts';
import { revert as declaration } from '../../../../../contract/operate/guest/revert.ts';
import { pendingKeys } from '../../../../../pve/guestPending.ts';
import { pendingSettings } from '../../../../collect/model/pendingSettings.ts';
import { readGuestState } from '../../../facts/cluster/guestState.ts';
import { guestOperation } from '../guestOperation.ts';
import { guestStepMessages } from '../guestStepMessages.ts';
import type { GuestSubject } from '../guestSubject.ts';
import type { SentOperation } from '../operation.ts';

/** The operation that discards pending configuration changes. */

/** Returns whether the guest has started since the call, which would have applied its pending changes instead. */
function hasStarted({ status, uptimeSeconds }: GuestSubject, sent: SentOperation | null): boolean {
  return (
    sent !== null && status !== 'stopped' && uptimeSeconds !== null && uptimeSeconds < sent.elapsedSeconds - 1
  );
}

function revertDetail(key: string, current: string | null, pending: string | null): string {
  if (current === null)
    return (isDiskKey('qemu', key) ? guestStepMessages.revertNewDisk : guestStepMessages.revertAddition)({
      pending: pending ?? '',
    });
  return pending === null
    ? guestStepMessages.revertRemoval({ current })
    : guestStepMessages.revertChange({ current, pending });
}
export const revert = guestOperation(declaration, {
  async isInDesiredState(guest, { settings }, api, sent) {
    const stillPending = pendingKeys(await readGuestState(api, guest.node, guest.kind, guest.vmid));
    return !settings.some((key) => stillPending.includes(key)) && !hasStarted(guest, sent);
  },
  // A revert takes effect immediately, so a change that is still pending proves that the call was not accepted.
  isRecorded: (guest, _options, sent) => (hasStarted(guest, sent) ? null : false),
  choices: {
    async settings({ node, kind, vmid }, { api }) {
      const pending = pendingSettings(await readGuestState(api, node, kind, vmid));
      return {
        unavailableReason: pending.length === 0 ? guestStepMessages.noPendingChanges() : null,
        choices: pending.map(({ key, currentValue, next }) => ({
          value: key,
          detail: revertDetail(key, currentValue, next),
          hasWarning: false,
          unavailableReason: null,
        })),
      };
    },
  },
});
