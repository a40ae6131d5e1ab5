import type { HaGroupOperation, HaRuleOperation } from '../../contract/operate/haConfigOperations.ts';
import type { HaResourceOperation } from '../../contract/operate/haOperationNames.ts';
import type { HaStackOperation } from '../../contract/operate/haOperations.ts';
import { operationLabelMessages as messages } from './operationLabelMessages.ts';
import type { OperationLabels } from './operationLabelTypes.ts';

/** The user-facing labels of each HA operation. */
export const haOperationLabels: Readonly<
  Record<HaResourceOperation | HaStackOperation | HaGroupOperation | HaRuleOperation, OperationLabels>
> = {
  add_to_ha: {
    title: messages.addToHa(),
    progressTitle: messages.addToHaProgress(),
    icon: 'shield',
    command: 'proxbox.ha.add',
    warning: null,
  },
  remove_from_ha: {
    title: messages.removeFromHa(),
    progressTitle: messages.removeFromHaProgress(),
    icon: 'remove',
    command: 'proxbox.ha.remove',
    warning: messages.removeFromHaWarning(),
  },
  set_ha_state: {
    title: messages.setHaState(),
    progressTitle: messages.setHaStateProgress(),
    icon: 'target',
    command: 'proxbox.ha.setState',
    warning: null,
  },
  change_ha_resource: {
    title: messages.changeHaResource(),
    progressTitle: messages.changeHaResourceProgress(),
    icon: 'settings-gear',
    command: 'proxbox.ha.change',
    warning: null,
  },
  migrate_with_ha: {
    title: messages.migrateWithHa(),
    progressTitle: messages.migrateWithHaProgress(),
    icon: 'arrow-swap',
    command: 'proxbox.ha.migrate',
    warning: null,
  },
  relocate_with_ha: {
    title: messages.relocateWithHa(),
    progressTitle: messages.relocateWithHaProgress(),
    icon: 'arrow-circle-right',
    command: 'proxbox.ha.relocate',
    warning: messages.relocateWithHaWarning(),
  },
  arm_ha: {
    title: messages.armHa(),
    progressTitle: messages.armHaProgress(),
    icon: 'shield',
    command: 'proxbox.ha.arm',
    warning: null,
    targetKind: 'HA',
  },
  disarm_ha: {
    title: messages.disarmHa(),
    progressTitle: messages.disarmHaProgress(),
    icon: 'unlock',
    command: 'proxbox.ha.disarm',
    warning: messages.disarmHaWarning(),
    targetKind: 'HA',
  },
  create_ha_group: {
    title: messages.createHaGroup(),
    progressTitle: messages.createProgress(),
    icon: 'add',
    command: 'proxbox.ha.createGroup',
    warning: null,
    targetKind: 'group',
  },
  change_ha_group: {
    title: messages.changeHaGroup(),
    progressTitle: messages.changeProgress(),
    icon: 'edit',
    command: 'proxbox.ha.changeGroup',
    warning: null,
    targetKind: 'group',
  },
  delete_ha_group: {
    title: messages.deleteHaGroup(),
    progressTitle: messages.deleteProgress(),
    icon: 'trash',
    command: 'proxbox.ha.deleteGroup',
    warning: null,
    targetKind: 'group',
  },
  create_ha_rule: {
    title: messages.createHaRule(),
    progressTitle: messages.createProgress(),
    icon: 'add',
    command: 'proxbox.ha.createRule',
    warning: null,
    targetKind: 'rule',
  },
  change_ha_rule: {
    title: messages.changeHaRule(),
    progressTitle: messages.changeProgress(),
    icon: 'edit',
    command: 'proxbox.ha.changeRule',
    warning: null,
    targetKind: 'rule',
  },
  delete_ha_rule: {
    title: messages.deleteHaRule(),
    progressTitle: messages.deleteProgress(),
    icon: 'trash',
    command: 'proxbox.ha.deleteRule',
    warning: null,
    targetKind: 'rule',
  },
};
