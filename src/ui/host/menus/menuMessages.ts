import { defineMessages } from '../../../base/messageCatalog.ts';

/** The labels of the submenus, and the texts of a guest's More Actions. */
export const menuMessages = defineMessages('menu', {
  moreActions: 'More actions for {subject}',
  selectGuest: 'Select a guest to see its actions',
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
