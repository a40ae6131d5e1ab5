import { defineMessages } from '../../../base/messageCatalog.ts';

/** The reasons why a background check has no result. */
export const checkMessages = defineMessages('healthCheck', {
  pending: 'The check has not run yet.',
  turnedOff: 'The check is turned off in the thresholds.',
  missingPrivilege: 'The token lacks {privilege}.',
  noUsage: 'No disk usage was reported.',
  noSmart: '{count} {count:disk reports|disks report} no SMART result.',
  agentDisabled: 'The guest agent is not enabled.',
  agentNotRunning: 'The guest agent is not running.',
  slowClock: 'The node responded too slowly to compare its clock.',
  userHidden: '{id} is not visible. Grant Sys.Audit on /access/groups.',
});
