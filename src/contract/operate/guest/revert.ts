import { noEffects } from '../effects.ts';
import { declareGuestOperation } from './guestOperationDeclaration.ts';
import { guestOperationMessages } from './guestOperationMessages.ts';

/** Discards pending changes, which Proxmox could not apply to a running guest and would apply at its next start. */
export const revert = declareGuestOperation({
  title: 'Revert Pending Changes',
  progressTitle: guestOperationMessages.revertProgress(),
  icon: 'discard',
  command: 'proxbox.guest.revert',
  privileges: ['Options', 'CPU', 'Memory', 'Disk', 'CDROM', 'Network', 'HWType', 'Cloudinit'].map(
    (part) => `VM.Config.${part}`,
  ),
  menu: null,
  options: {
    settings: {
      type: 'textList',
      description: guestOperationMessages.revertSettingsOption(),
      validate: (key) =>
        /^[a-z][a-z0-9_-]{1,39}$/.test(key) ? null : guestOperationMessages.invalidSettingName(),
    },
  },
  singleGuestReason: guestOperationMessages.revertOneAtATime(),
  // No confirmation is needed, because the list of settings shows the effect of reverting each one.
  successMessage: ({ settings }) => guestOperationMessages.reverted({ settings: settings.join(', ') }),
  noOpMessage: ({ settings }) => guestOperationMessages.nothingPending({ settings: settings.join(', ') }),
  effects: noEffects,
  call: {
    method: 'PUT',
    path: '{guest}/config',
    // This endpoint can change any setting, so allow only `revert`. Other changes must go through a plan.
    parameters: ['revert'],
    buildParams: ({ settings }) => ({ revert: settings.join(',') }),
    taskTypes: [],
  },
});
