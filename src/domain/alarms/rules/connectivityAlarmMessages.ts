import { defineMessages } from '../../../base/messageCatalog.ts';

/** Alarms about clusters and servers whose data cannot be loaded. */
export const connectivityAlarmMessages = defineMessages('connectivityAlarm', {
  unreachable: 'Unreachable',
  aggregatorUnreachable: 'Aggregator unreachable',
  aggregatorNextStep: 'If the aggregator has stopped, start it, because it is sending no notifications.',
  allAddressesFail: 'All {count} addresses are unreachable, so the status of the guests is unknown.',
  hostOff: 'intentionally off',
  hostOffExplanation:
    'The host is unreachable and marked as intentionally off. No guests were running on it.',
  hostOffNextStep: 'Remove the mark if the host should be running.',
  noData: 'No new data',
  showRecoveryList: 'Show Recovery List',
  consoleNextStep:
    'At its console, "ip link" and "journalctl -k" show a renamed or hung network card, or a link that drops because of its cable or switch.',
  recoveryNextStep:
    'If the hardware is lost, its recovery list ("proxbox what-if-lost --cluster {cluster}") shows what can be restored.',
  daemonDown:
    'The connected node is running, but its pvedaemon service is not responding. That does not stop its guests.',
  daemonDownNextStep: 'Run "systemctl status pvedaemon" on that node, and start the service.',
  noDataExplanation: 'No new data is being received.',
  dataTimestamp: 'The data shown is from {time}.',
  quorumUnknown: 'Quorum not checked',
  guestsUnknown: '{count} {count:guest|guests} not checked',
  lastSeenQuorate: 'last seen quorate',
  lastSeenWithoutQuorum: 'last seen without quorum',
  lastSeenPartitioned: 'last seen partitioned',
  haIncomplete: 'HA status not checked',
  haResourcesUnknown: '{count} HA {count:resource|resources} not checked',
  haResourcesUnknownExplanation: 'The state of these HA resources was not reported.',
  haIncompleteNextStep: 'Try refreshing. If the problem persists, see the Proxbox log.',
  statusUnavailable: 'Guests and storage not checked',
  statusUnavailableExplanation:
    'The list of guests and storages cannot be read, so stopped guests and full storages cannot be detected.',
  statusUnavailableNextStep: 'Check pveproxy, pvestatd and pve-cluster on the connected node.',
  guestStatusIncomplete: 'Guest status not checked',
  guestsWithoutStatusExplanation:
    'Proxmox is not reporting a valid status for these guests, so they may be down.',
  askAboutNodes: 'Ask your Proxmox administrator to check {nodes}, which may be offline.',
  grantPrivilege: 'Grant the missing privilege to the token.',
  guestsUnlisted: '{guests} {guests:guest|guests} no longer visible',
  storagesUnlisted: '{storages} {storages:storage|storages} no longer visible',
  guestsAndStoragesUnlisted:
    '{guests} {guests:guest|guests} and {storages} {storages:storage|storages} no longer visible',
  unlistedExplanation:
    'Proxmox no longer lists {names}, and has not confirmed a deletion. New problems there cannot be detected, and earlier alarms stay unresolved.',
  unlistedNextStep: "Restore the token's privileges. If the change is intended, silence this alarm.",
  tasksUnavailable: 'Tasks not checked',
  tasksUnavailableExplanation:
    'The task list cannot be read, so crashed guests and failed backups cannot be detected.',
  readError: 'The request failed: {error}',
  unexplainedStops: '{count} {count:guest|guests} stopped for an unknown reason',
  noResponse: 'No response',
  noResponseExplanation: 'The server has not responded yet, so its clusters cannot be listed.',
  clustersNotMonitored: 'clusters not monitored',
  errorHeading: '{source}: {error}',
});
