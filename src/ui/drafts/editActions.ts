import type { Span } from '../../contract/pages/page.ts';
import type { ActionButton, EditableSetting } from '../../contract/pages/pageElements.ts';
import { editMessages as messages } from './editMessages.ts';

/** Links and buttons for editing a guest's settings. */

/** The command and the title of each edit, in menu order. */
export const guestEdits = {
  tags: { command: 'proxbox.guest.editTags', title: messages.tagsTitle() },
  notes: { command: 'proxbox.guest.editNotes', title: messages.notesTitle() },
  name: { command: 'proxbox.guest.rename', title: messages.nameTitle() },
  onboot: { command: 'proxbox.guest.editStartAtBoot', title: messages.onbootTitle() },
  cpu: { command: 'proxbox.guest.editCpu', title: messages.cpuTitle() },
  memory: { command: 'proxbox.guest.editMemory', title: messages.memoryTitle() },
  disk: { command: 'proxbox.guest.resizeDisk', title: messages.diskTitle() },
  iso: { command: 'proxbox.guest.changeIso', title: messages.isoTitle() },
  network: { command: 'proxbox.guest.editNetworkDevice', title: messages.networkTitle() },
  bootOrder: { command: 'proxbox.guest.editBootOrder', title: messages.bootOrderTitle() },
  newDisk: { command: 'proxbox.guest.addDisk', title: messages.newDiskTitle() },
  newNetwork: { command: 'proxbox.guest.addNetworkDevice', title: messages.newNetworkTitle() },
  cloudInit: { command: 'proxbox.guest.editCloudInit', title: messages.cloudInitTitle() },
  devices: { command: 'proxbox.guest.editDevices', title: messages.devicesTitle() },
} as const satisfies Record<EditableSetting, { readonly command: string; readonly title: string }>;

/** Returns the button that edits a setting of guests. Only tags can be edited on several guests at once. */
export function editButton(
  setting: EditableSetting,
  ids: readonly string[],
  disabledReason: string | null = null,
): ActionButton {
  return {
    label: messages.titleWithEllipsis({ title: guestEdits[setting].title }),
    action: { kind: 'editGuest', setting, ids: [...ids] },
    disabledReason,
    isReasonShownElsewhere: true,
  };
}

/** Returns the edit link that is shown after a guest's tags. */
export function tagsLink(id: string): Span {
  const { label, action } = editButton('tags', [id]);
  return { link: label, action };
}

/**
 * Returns the link in a row of the hardware table.
 *
 * @param device the row's label, for screen readers
 */
export function editLink(
  id: string,
  edit: { readonly setting: EditableSetting; readonly disk?: string },
  device: string,
): Span {
  return {
    link: edit.setting === 'disk' ? messages.resizeLink() : messages.editLink(),
    accessibleLabel: device,
    action: { kind: 'editGuest', ids: [id], ...edit },
  };
}
