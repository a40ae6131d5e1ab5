import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts about what uses the space of a storage. */
export const spaceMessages = defineMessages('space', {
  title: 'What uses the space',
  size: 'Size',
  disks: '{count} {count:disk|disks}',
  replicas: '{count} {count:replica|replicas}',
  leftovers: '{count} leftover {count:disk|disks}',
  newerData: '{count} {count:disk|disks} with data from before a failover (only copy)',
  leftoverAdvice:
    'A leftover disk belongs to a guest that was deleted or is on another node, and no replication job updates it. Check that no guest refers to it before you delete it.',
  backups: '{count} {count:backup|backups}',
  isoImages: '{count} ISO {count:image|images}',
  templates: '{count} container {count:template|templates}',
  files: '{count} {count:file|files}',
  unlistedGuest: 'VMID {vmid} (not in the guest list)',
  others: '{count} smaller {count:entry uses|entries use} {size}.',
  openInProxmox: 'Open in Proxmox',
  free: 'Free',
  usedOfTotal: '{used} of {total} used',
  aboutDays: 'About {days} {days:day|days}',
  withinDay: 'Less than a day',
  noForecast: 'No forecast yet',
  otherData: 'Other data',
  share: '{label}: {size}',
  details: 'Details',
  limits:
    'Thin disks and deduplicated backups can use less than their size. Snapshots and volumes that the token may not see are not listed.',
});
