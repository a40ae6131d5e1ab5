import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the status bar item and its tooltip. */
export const statusBarMessages = defineMessages('statusBar', {
  moreAlarms: '{count} more {count:alarm|alarms}',
  votes: '{name} {votes}/{expected}',
  quorateWithoutVotes: '{name} quorate',
  minimumDown: '{count}+ down',
  guestsUnknown: 'guests not checked',
  guestsUnknownShort: '? down',
  otherAlarms: '+{count} {count:alarm|alarms}',
  otherAlarmsShort: '+{count}',
  demo: 'Demo',
  loading: 'Checking {name}…',
  noClusters: 'No clusters',
  standaloneNodes: '{count} standalone {count:node|nodes}',
  clusterCount: '{count} {count:cluster|clusters}',

  accessibleAlarm: 'Proxbox: {headline}.',
  accessibleMoreAlarms: '{count} more {count:alarm|alarms}.',
  accessibleQuorum: 'Proxbox quorum: {status}',

  tooltipNoClusters: 'No clusters have been loaded.',
  testConnection: 'Test Connection',
  haStatus: 'HA Status',
  silence: 'Silence…',
  whatIf: 'What If',
  spareVotes: 'Spare votes',
  nodeFailure: 'Node failure',
  ha: 'HA',
  age: 'Age',
  never: 'Never',
  minorityNode: '{node} (minority)',
  moreClusters: '{count} more {count:cluster|clusters}.',
  moreHealthyClusters: '{count} more {count:cluster|clusters} without alarms.',
  alarmCounts: 'Alarms: {counts}',

  allQuorate: 'Quorum OK',
  guestsRunning: '{count} {count:guest|guests} running',
});
