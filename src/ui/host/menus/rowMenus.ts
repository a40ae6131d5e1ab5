import { declarationOf, guestOperationNames } from '../../../contract/operate/guest/guestOperations.ts';
import type { MenuFlag } from './menuConditions.ts';
import {
  disabledBy,
  guests,
  having,
  inTree,
  onPages,
  type Rows,
  real,
  rows,
  without,
} from './menuConditions.ts';
import { menuMessages } from './menuMessages.ts';

/**
 * The menus of records. One item appears in the tree, in tables and on the record's page, and its command gets the open
 * or selected record in the Command Palette.
 */

/** A command or a submenu in a menu. */
export interface MenuItem extends Rows {
  /** The id without `proxbox.`. The ids of submenus start with `menu.`. */
  readonly id: string;
  readonly group: string;
  /** The conditions that do not depend on the row. */
  readonly when: readonly MenuFlag[];
}

const item = (id: string, group: string, selection: Rows, ...when: readonly MenuFlag[]): MenuItem => ({
  id,
  group,
  when,
  ...selection,
});

const writes = 'proxbox.supportsChanges';
const trusted = 'isWorkspaceTrusted';
const otherRecords = rows('cluster|node|group|rule|storage');
const linkableKinds = 'cluster|node';
const guestOrResource = rows('guest|ha');
const notTemplate = guests(without('template'), 'snapshot');
const sshGuest = rows('guest|ha', without('template'), 'snapshot');
/** On a read-only cluster, the entry that enables write access takes the place of the edits. */
const editable = guests(without('reason_writesOff'), 'reason_writesOff');
const clustered = (kinds: string): Required<Rows> => rows(kinds, without('standalone'), 'standalone');
const monitored = (kinds: string): Rows => rows(kinds, without('onlyGuests'), 'onlyGuests');
const withStorage = (kinds: string): Rows => rows(kinds, without('noCreation'), 'noCreation');
const creationTarget = rows('cluster|node', without('lost|noCreation'), 'noCreation');
const downloadTarget = rows('cluster|node', without('lost|onlyGuests'), 'onlyGuests');
const onlineNode = rows('node', without('lost'), 'reboot_node');
const managed: Rows = {
  tree: { pattern: '^(ha\\b|guest\\+managed)' },
  page: rows('guest|ha', '', 'remove_from_ha').page,
};

/** Returns the guest operations that declare their position in this menu. */
function guestOperations(menu: string, section = '3_operate'): MenuItem[] {
  return guestOperationNames.flatMap((operation) => {
    const { command, menu: position } = declarationOf(operation);
    if (position?.startsWith(`${menu}@`) !== true) return [];
    const group = position.replace(menu, section);
    return [item(command.slice('proxbox.'.length), group, guests(without(operation), operation), writes)];
  });
}

/**
 * The top-level entries. The editor hides a submenu that has no items for the row. A guest has no submenus: its daily
 * actions are here, and the others in {@link moreGuestActions}.
 */
export const rowMenu: readonly MenuItem[] = [
  item('row.openConsole', '0_daily@1', notTemplate),
  ...guestOperations('daily', '0_daily'),

  item('cluster.open', '1_open@1', rows('cluster')),
  item('openNode', '1_open@1', rows('node')),
  item('guest.open', '1_open@1', guests()),
  item('connection.test', '1_open@1', inTree(rows('connection'))),
  item('row.openConsole', '1_open@2', rows('node')),
  item('menu.ssh', '1_open@2', rows('node')),
  item('row.openSsh', '1_open@2', sshGuest),
  item('cluster.openHaStatus', '1_open@2', clustered('cluster')),
  item('cluster.whatIf', '1_open@3', monitored('cluster|node|storage')),
  item('guest.export', '8_export', rows('cluster')),

  item('off.noQuorum', '2_remedy', disabledBy('noQuorum')),
  item('off.nodeLost', '2_remedy', disabledBy('nodeLost')),
  item('off.notPermitted', '2_remedy', disabledBy('notPermitted')),
  item('intent.turnOnWrites', '2_remedy', disabledBy('writesOff'), trusted),
  item('ha.recover', '2_remedy', disabledBy('inError')),
  item('ha.arm', '2_remedy', disabledBy('haDisarmed')),
  item('guest.unlock', '2_remedy', guests(having('locked'), 'unlock')),
  item('connection.updateKey', '2_remedy', inTree(rows('cluster', having('key')))),
  item('connection.reviewSettings', '2_remedy', inTree(rows('cluster|connection', having('withheld')))),
  item('connection.reviewCertificate', '2_remedy', inTree(rows('cluster', having('certificate')))),

  item('menu.power', '3_operate@1', rows('node')),
  ...guestOperations('top'),
  item('menu.maintenance', '3_operate@3', clustered('node')),
  item('ha.add', '3_operate@3', rows('guest', without('managed|template|add_to_ha'), 'add_to_ha'), writes),
  item('ha.setState', '3_operate@3', managed, writes),
  item('menu.ha', '3_operate@4', rows('cluster|rule|group'), writes),
  item('storage.upload', '3_operate@4', rows('storage'), trusted, writes),
  item('guest.restoreBackup', '3_operate@5', rows('storage'), trusted, writes),
  item('storage.freeSpace', '3_operate@4', rows('storage'), trusted, writes),
  item('guest.editHardware', '1_open@3', editable, trusted, writes),
  item('guest.editNotes', '1_open@4', editable, trusted, writes),
  item('menu.create', '3_operate@5', withStorage('cluster|node'), trusted, writes),
  item('menu.manage', '3_operate@6', rows('cluster')),
  item('menu.alarms', '3_operate@7', rows('cluster|node|storage')),
  item('menu.demo', '3_operate@8', inTree(rows('cluster|node|connection', having('demo')))),
  item('connection.edit', '3_operate@1', inTree(rows('connection'))),
  item('connection.updateKey', '3_operate@2', inTree(rows('connection'))),
  item('connection.reviewCertificate', '3_operate@3', inTree(rows('connection'))),
  item('connection.remove', '4_remove', inTree(rows('connection'))),

  item('guest.rollBack', '4_replace@1', notTemplate, trusted, writes),
  item('guest.restoreBackup', '4_replace@2', withStorage('guest|ha'), trusted, writes),
  item('guest.delete', '4_replace@3', guests(), trusted, writes),

  item('menu.goTo', '9_other@1', otherRecords),
  item('menu.copy', '9_other@2', otherRecords),
  item('cluster.timeline', '9_other@1', guestOrResource),
  item('row.manageInProxmox', '9_other@2', real(guestOrResource)),
  item('guest.moreActions', '9_other@3', guestOrResource),
];

/** The submenus by name. */
export const submenus: Readonly<
  Record<string, { readonly label: string; readonly items: readonly MenuItem[] }>
> = {
  power: {
    label: menuMessages.power(),
    items: [
      item('node.reboot', '3_operate@1', onlineNode, writes),
      item('node.shutDown', '3_operate@2', rows('node', without('lost'), 'shut_down_node'), writes),
      item('node.wake', '3_operate@3', rows('node', having('lost'), 'wake_node'), writes),
    ],
  },
  ssh: {
    label: menuMessages.ssh(),
    items: ['openSsh', 'openRemoteWindow', 'copySshCommand', 'changeSshDestination'].map((name, index) =>
      item(`row.${name}`, `1_ssh@${index + 1}`, rows('node')),
    ),
  },
  maintenance: {
    label: menuMessages.maintenance(),
    items: [
      item('node.drain', '2_guests@1', onlineNode, writes),
      item('node.returnGuests', '2_guests@2', onlineNode, writes),
      item('node.enterMaintenance', '3_mode@1', rows('node', without('lost|maintenance'), 'reboot_node')),
      item(
        'node.leaveMaintenance',
        '3_mode@2',
        rows('node', without('lost') + having('maintenance'), 'reboot_node'),
      ),
    ],
  },
  ha: {
    label: menuMessages.ha(),
    items: [
      item('ha.arm', '5_arm', rows('cluster', without('arm_ha'), 'arm_ha')),
      item('ha.changeRule', '6_rules@1', rows('rule')),
      item('ha.deleteRule', '6_rules@2', rows('rule')),
      item('ha.createRule', '6_rules@3', rows('cluster|rule', without('create_ha_rule'), 'create_ha_rule')),
      item('ha.changeGroup', '6_rules@4', rows('group')),
      item('ha.deleteGroup', '6_rules@5', rows('group')),
      item(
        'ha.createGroup',
        '6_rules@6',
        rows('cluster|group', without('create_ha_group'), 'create_ha_group'),
      ),
      item('ha.disarm', '7_disarm', rows('cluster', without('disarm_ha'), 'disarm_ha')),
    ],
  },
  create: {
    label: menuMessages.create(),
    items: [
      item('guest.createVm', '1_create@1', creationTarget),
      item('guest.createContainer', '1_create@2', creationTarget),
      item('node.downloadIso', '2_download@1', downloadTarget),
      item('node.downloadTemplate', '2_download@2', downloadTarget),
      item('storage.upload', '2_download@3', downloadTarget),
    ],
  },
  manage: {
    label: menuMessages.manage(),
    items: [
      item('guest.restoreBackup', '3_operate@1', withStorage('cluster'), trusted, writes),
      item('cluster.recoverGuests', '3_operate@2', withStorage('cluster'), trusted, writes),
      item('rollingUpdate.start', '2_update', clustered('cluster'), writes),
      item('cluster.setProtection', '3_operate@1', rows('cluster')),
      item(
        'intent.turnOffWrites',
        '3_operate@2',
        rows('cluster', without('reason_writesOff'), 'reason_writesOff'),
        trusted,
        writes,
      ),
    ],
  },
  alarms: {
    label: menuMessages.alarms(),
    items: [
      item('showAlarms', '1_show', rows('cluster|node|storage')),
      item('alarm.silence', '2_silence', rows('cluster|node|storage')),
    ],
  },
  demo: {
    label: menuMessages.demo(),
    items: [
      item('demo.pullPlug', '1_simulate@1', inTree(rows('node', without('lost')))),
      item('demo.restorePower', '1_simulate@1', inTree(rows('node', having('lost')))),
      item('demo.changeNode', '1_simulate@2', inTree(rows('node'))),
      item('demo.changeCluster', '1_simulate@1', inTree(rows('cluster'))),
      item('demo.runScenario', '1_simulate@2', inTree(rows('cluster'))),
      item('demo.remove', '2_remove', inTree(rows('cluster|connection'))),
    ],
  },
  goTo: {
    label: menuMessages.goTo(),
    items: [
      item('showGuests', '1_pages@1', rows('cluster|node')),
      item('cluster.timeline', '1_pages@2', rows(linkableKinds)),

      item('cluster.failedTasks', '1_pages@3', rows('cluster|node')),
      item('cluster.capacity', '1_pages@4', monitored('cluster|storage')),
      item('cluster.openHaStatus', '1_pages@5', rows('group|rule')),
      item('showBackups', '1_pages@4', monitored('cluster')),

      item('showUpdates', '1_pages@5', monitored('cluster|node')),
      item('row.revealInTree', '2_tree@1', onPages(otherRecords)),
      item('row.openInProxmox', '3_external@1', real(rows(linkableKinds))),
      item('row.manageInProxmox', '3_external@2', real(rows(linkableKinds))),
      item('row.openInNetBox', '3_external@3', rows(linkableKinds), 'proxbox.hasNetBox'),
    ],
  },
  copy: {
    label: menuMessages.copy(),
    items: [
      item('row.copyId', '1_copy@1', otherRecords),
      item('row.copyName', '1_copy@2', otherRecords),
      item('row.copyMarkdown', '1_copy@3', otherRecords),
      item('row.copyJson', '1_copy@4', otherRecords),
      item('cluster.copySummary', '1_copy@5', rows('cluster')),
    ],
  },
};

/** The list that a guest's More Actions opens. Only the conditions for pages apply, also to a row of the tree. */
export const moreGuestActions: readonly { readonly label: string; readonly items: readonly MenuItem[] }[] = [
  {
    label: menuMessages.manage(),
    items: [
      item('alarm.silence', '1_alarms', guests()),
      item('guest.testRestore', '2_test', guests(without('noCreation'), 'noCreation'), trusted, writes),
      ...guestOperations('manage'),
    ],
  },
  {
    label: menuMessages.snapshots(),
    items: [item('guest.compareSnapshots', '1_compare', notTemplate), ...guestOperations('snapshots')],
  },
  {
    label: menuMessages.edit(),
    items: [
      item('guest.editTags', '1_options@1', editable, trusted, writes),
      item('guest.rename', '1_options@2', editable, trusted, writes),
      item('guest.editStartAtBoot', '1_options@3', notTemplate, trusted, writes),
      item('guest.resizeDisk', '2_hardware', notTemplate, trusted, writes),
      item('guest.export', '3_document', guests(), trusted, writes),
    ],
  },
  {
    label: menuMessages.ha(),
    items: [
      item('ha.recover', '1_recover', rows('guest|ha', '', 'recover'), writes),
      item('ha.change', '2_state@1', managed, writes),
      item('ha.remove', '2_state@2', managed, writes),
      item('ha.createRule', '3_rules', rows('ha', '', 'create_ha_rule'), writes),
      item('guest.explainPlacement', '4_pages@1', managed),
      item('cluster.openHaStatus', '4_pages@2', rows('ha')),
    ],
  },
  {
    label: menuMessages.ssh(),
    items: ['openRemoteWindow', 'copySshCommand', 'changeSshDestination'].map((name, index) =>
      item(`row.${name}`, `1_ssh@${index + 1}`, sshGuest),
    ),
  },
  {
    label: menuMessages.goTo(),
    items: [
      item('row.revealInTree', '1_tree@1', guestOrResource),
      item('row.revealNode', '1_tree@2', { page: { ...guestOrResource.page, needsNode: true } }),
      item('row.openInProxmox', '2_external@1', real(guestOrResource)),
      item('row.openInNetBox', '2_external@2', guestOrResource, 'proxbox.hasNetBox'),
    ],
  },
  {
    label: menuMessages.copy(),
    items: ['Id', 'Name', 'Markdown', 'Json'].map((format, index) =>
      item(`row.copy${format}`, `1_copy@${index + 1}`, guestOrResource),
    ),
  },
];
