import { defineFindings, later } from '../../contract/operate/findingCatalog.ts';

/** Texts of the Test Restore command. */
export const testRestoreViewMessages = defineFindings('testRestoreView', {
  selectGuest: 'Select a guest whose backup to test',
  tooMany: 'A test covers at most {count} guests. Select fewer.',
  unsupported: '{name} cannot test restores. Update it to version 0.5.0 or later.',
  planning: 'Checking backups, space and memory…',
  title: 'Test the backup of {target} on {cluster}',
  action: 'Test {count} {count:backup|backups}',
  explanation:
    'Each backup is restored to a new VMID, started without a network, and stopped. The original is not touched. The copy uses space until its deletion request is approved and executed.',
  explanationWithDeletion:
    'Each backup is restored to a new VMID, started without a network, and stopped. The original is not touched. A copy is deleted only if its test passes and it was not used.',
  planned: '{guest}: the backup of {time} becomes {copy} on {node}, storage {storage}.',
  plannedOnSavedStorages: '{guest}: the backup of {time} becomes {copy} on {node}.',
  refused: '{guest} cannot be tested. {reason}',
  notTested: later('Not tested', '{reason}'),
  more: 'Guests not listed here: {count}.',
  unknownTime: 'an unknown time',
  confirm: 'Test Restore',
  testAndDelete: 'Test and Delete {count:Copy|Copies}',
  testAndKeep: 'Test and Keep {count:Copy|Copies}',
});
