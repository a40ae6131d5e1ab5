import { defineMessages } from '../../base/messageCatalog.ts';

/** Labels that several views and pages share. */
export const commonMessages = defineMessages('common', {
  actorVia: '{actor} via {user}',
  wasStopped: 'Was stopped',
  unknown: 'Not checked',
  checking: 'Checking…',
  none: 'None',
  yes: 'Yes',
  no: 'No',
  readOnly: 'Read-only',
  refresh: 'Refresh',
  acknowledge: 'Silence…',
  openLog: 'Open Log',
  allClusters: 'All clusters',
  andMore: 'and {count} more',
  listAndMore: '{list} and {count} more',
  nextStep: 'Next step: {step}',
  ago: '{age} ago',
  since: 'since {time}',
  eventAt: '{event} at {time}',
  usedOfTotal: '{used} of {total}',
  guestCount: '{count} {count:guest|guests}',

  cluster: 'Cluster',
  node: 'Node',
  nodes: 'Nodes',
  guest: 'Guest',
  guests: 'Guests',
  state: 'State',
  type: 'Type',
  content: 'Content',
  comment: 'Comment',
  cpu: 'CPU',
  memory: 'Memory',
  storage: 'Storage',
  reason: 'Reason',

  timeRange: 'Time range',
  lastHour: 'Last hour',
  lastDay: 'Last day',
  lastWeek: 'Last week',
  lastMonth: 'Last month',
  lastYear: 'Last year',

  kindVm: 'VM',
  kindContainer: 'Container',

  toneCritical: 'Critical',
  toneWarning: 'Warning',
  tonePlanned: 'Planned',
  toneInTransition: 'In transition',
  toneOk: 'OK',
});

/** The next step for a backup problem of one guest. */
export const backupRemedyMessages = defineMessages('backupRemedy', {
  missed: 'Back up the guest, and check pvescheduler on its node.',
  tooOld: 'Back up the guest, and check its backup schedule.',
  missing: 'Back up the guest, and check the retention settings and prune jobs of the storage.',
  noJob: 'Back up the guest, and add it to a job in Proxmox (Datacenter > Backup).',
  backUp: 'Back up the guest.',
});
