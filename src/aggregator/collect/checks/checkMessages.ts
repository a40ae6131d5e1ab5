import { defineMessages } from '../../../base/messageCatalog.ts';

/** The reasons why a background check has no result. */
export const checkMessages = defineMessages('healthCheck', {
  pending: 'The check has not run yet.',
  turnedOff: 'The check is turned off in the thresholds.',
  missingPrivilege: 'The token lacks {privilege}.',
  hiddenNeeds:
    'Without {privilege}, the token cannot see whether some of the things that guests need still exist.',
  noUsage: 'No disk usage was reported.',
  noSmart: '{count} {count:disk reports|disks report} no SMART result.',
  agentDisabled: 'The guest agent is not enabled.',
  agentNotRunning: 'The guest agent is not running.',
  agentUnsupported: 'The guest agent does not support or allow listing file systems.',
  rootNotReported: 'The guest agent does not report the root file system. It omits some types, such as ZFS.',
  needsMonitor:
    'On Proxmox VE 8, this check needs VM.Monitor, which also allows running commands as root in VMs. Grant it only if you accept that risk.',
  slowClock: 'The node responded too slowly to compare its clock.',
  userHidden: '{id} is not visible. Grant Sys.Audit on /access/groups.',
});
