import { defineMessages } from '../../base/messageCatalog.ts';

/** Alarms about clusters and servers whose data cannot be loaded. */
export const connectivityAlarmMessages = defineMessages('connectivityAlarm', {
  unreachable: 'Unreachable',
  allAddressesFail: 'All {count} addresses are unreachable, so the status of the guests is unknown.',
  noData: 'No data',
  noDataExplanation: 'No new data is arriving.',
  dataFrom: 'The data shown is from {time}.',
  quorumUnknown: 'Quorum unknown',
  guestsUnknown: 'status of {count} {count:guest|guests} unknown',
  lastSeenQuorate: 'last seen quorate',
  lastSeenWithoutQuorum: 'last seen without quorum',
  lastSeenPartitioned: 'last seen partitioned',
  haIncomplete: 'HA status incomplete',
  haResourcesUnknown: '{count} HA {count:resource|resources} unknown',
  haResourcesUnknownExplanation: 'The state of these HA resources was not reported.',
  haIncompleteNextStep: 'Refresh. If this persists, see the Proxbox log.',
  noResponse: 'No response',
  noResponseExplanation: 'The server has not responded yet, so its clusters are unknown.',
  clustersNotMonitored: 'clusters not monitored',
  errorHeading: '{source}: {error}',
});
