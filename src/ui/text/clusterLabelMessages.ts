import { defineMessages } from '../../base/messageCatalog.ts';

/** Cluster labels that the status bar, tooltips and the HA page share. */
export const clusterLabelMessages = defineMessages('clusterLabel', {
  guestStorage: 'Guest storage',
  tls: 'TLS',
  rollingReboot: 'Rolling reboot, {position} of {total}',
  rollingUpdate: 'Rolling update, {position} of {total}',
  quorum: 'Quorum',
  votes: 'Votes',
  quorumDevice: 'Quorum device',
  reportedBy: 'Reported by',
  yesForHaGuests: 'Yes (HA guests)',
  whatIf: 'What If…',
  manager: 'HA manager',
  haStack: 'HA stack',
  haResources: 'HA resources',
  rules: 'Rules',
  alarms: 'Alarms',
  notMonitored: 'Not monitored',
  lastProblem: 'Was: {problem}',
});
