import { defineFindings, unchecked } from '../../../../contract/operate/findingCatalog.ts';

/** Findings about volumes that several guests use. */
export const volumeUseMessages = defineFindings('volumeUse', {
  usedAs: '{guest} uses {volume} as {key}.',
  usedInSnapshot: '{guest} uses {volume} in its snapshot {snapshot}.',
  usedAsBase: '{guest} is a linked clone of {volume}.',
  moreUsers: 'Also affected: {guests}.',
  dataWouldBeLost:
    'That data would be lost. Detach the volume from the other guest, or give that guest its own copy.',
  guestsUnreadable: unchecked(
    'Shared disks',
    'Not checked',
    'Could not read {guests} to check for shared disks. Check their configurations, or try again when their nodes respond.',
  ),
  guestsHidden: 'Some guests may be hidden from the API token, and were not checked for shared disks.',
  storageHidden:
    'The storage {storage} was not checked for its state, its limits, and disks that are shared by path or through another storage.',
  listUnreadable:
    'Could not read all storages and guests to check for shared disks. Try again when Proxmox lists them.',
  keepOriginal: 'To move the disk now, choose to keep the original.',
  notChecked: 'Could not check whether other guests use the disks of this guest: {error}.',
  uncheckedSinceApproval:
    'The approval does not cover this risk. If the cause persists, reject the request and create a new one.',
});
