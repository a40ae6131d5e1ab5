import { defineFindings, later, outage, risky } from '../../../../contract/operate/findingCatalog.ts';

/** Texts about the guests that use a storage that another guest serves. */
export const storageUserMessages = defineFindings('storageUsers', {
  freeze: risky(
    'storage_users',
    outage(
      'Storage',
      '{names} will freeze without {storages}',
      '{guest} serves storage {storages}. While it is down, {users} will freeze, and could not start again.',
    ),
  ),
  freezeBriefly: risky(
    'storage_users',
    outage(
      'Storage',
      '{names} will freeze until {storages} is back',
      '{guest} serves storage {storages}. {users} will freeze until that is available again.',
    ),
  ),
  loseStorage: risky(
    'storage_users',
    outage(
      'Storage',
      '{names} cannot run without {storages}',
      '{guest} serves storage {storages}. Without it, {users} cannot run.',
    ),
  ),
  stopWithServer: outage(
    'Downtime',
    'Will be shut down with the server of its storage',
    '{user} will be shut down before {guest}, which serves its storage, and started after it.',
  ),
  waitsForServer: later(
    'Start',
    'Will wait for its storage, and be checked then',
    'An earlier step starts the guest that serves its storage. It will be checked and started once that storage is available.',
  ),
  servesStorage: 'It serves the storage of {count} running {count:guest|guests}.',
  stopUsersFirst: 'If you shut down {guest}, shut {count:that guest|those guests} down first (--stop-users).',
});
