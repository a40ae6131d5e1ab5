import { revert as declared } from '../../../../contract/operate/guest/revert.ts';
import { pendingKeys } from '../../../../pve/guestPending.ts';
import { pendingSettings } from '../../../model/pendingSettings.ts';
import { readGuestState } from '../../probe/guestState.ts';
import { guestVerb } from '../guestVerb.ts';
import type { OperatedGuest } from '../operatedGuest.ts';
import type { SentOperation } from '../verb.ts';

/** Whether a guest was started since it was ordered: what waited may have been applied then, rather than taken back. */
function hasStarted({ status, uptimeS }: OperatedGuest, sent: SentOperation | null): boolean {
  return sent !== null && status !== 'stopped' && uptimeS !== null && uptimeS < sent.sinceS - 1;
}

const isDisk = /^(?:scsi|virtio|ide|sata|efidisk|tpmstate)\d+$/;

export const revert = guestVerb(declared, {
  async isSo(guest, { settings }, api, sent) {
    const waiting = pendingKeys(await readGuestState(api, guest.node, guest.kind, guest.vmid));
    return !settings.some((key) => waiting.includes(key)) && !hasStarted(guest, sent);
  },
  // What it takes back waits no longer, so an order was never taken while that still waits.
  isNoted: (guest, _options, sent) => (hasStarted(guest, sent) ? null : false),
  choices: {
    async settings({ node, kind, vmid }, { api }) {
      const pending = pendingSettings(await readGuestState(api, node, kind, vmid));
      return {
        obstacle: pending.length === 0 ? 'Nothing waits for its next start.' : null,
        choices: pending.map(({ key, now, next }) => ({
          value: key,
          detail: [
            now === null ? 'stays unset' : `stays ${now}`,
            next === null ? 'is not removed' : `not ${next}`,
            ...(now === null && isDisk.test(key)
              ? ['the new disk is left as an unused disk of the guest: remove it in Proxmox']
              : []),
          ].join(', '),
          is_doubtful: false,
          obstacle: null,
        })),
      };
    },
  },
});
