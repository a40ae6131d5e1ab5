import { defineMessages } from '../../../base/messageCatalog.ts';

/** The labels of the submenus. */
export const menuMessages = defineMessages('menu', {
  ssh: 'SSH',
  power: 'Power',
  maintenance: 'Maintenance',
  snapshots: 'Snapshots',
  ha: 'High Availability',
  edit: 'Edit',
  create: 'Create',
  manage: 'Manage',
  alarms: 'Alarms',
  demo: 'Demo',
  goTo: 'Go To',
  copy: 'Copy',
});
