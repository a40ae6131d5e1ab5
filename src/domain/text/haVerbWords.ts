import type { HaGroupOperation, HaRuleOperation } from '../../contract/operate/haConfigVerbs.ts';
import type { HaResourceOperation } from '../../contract/operate/haVerbNames.ts';
import type { HaStackOperation } from '../../contract/operate/haVerbs.ts';
import { operationLabelMessages as messages } from './operationLabelMessages.ts';
import type { OperationLabels } from './verbWord.ts';

/** How each HA operation is presented. */
export const haOperationLabels: Readonly<
  Record<HaResourceOperation | HaStackOperation | HaGroupOperation | HaRuleOperation, OperationLabels>
> = {
  add_to_ha: {
    title: messages.addToHa(),
    doing: messages.addToHaProgress(),
    icon: 'shield',
    command: 'proxbox.ha.add',
    stops: null,
  },
  remove_from_ha: {
    title: messages.removeFromHa(),
    doing: messages.removeFromHaProgress(),
    icon: 'remove',
    command: 'proxbox.ha.remove',
    stops: messages.removeFromHaWarning(),
  },
  set_ha_state: {
    title: messages.setHaState(),
    doing: messages.setHaStateProgress(),
    icon: 'target',
    command: 'proxbox.ha.setState',
    stops: null,
  },
  change_ha_resource: {
    title: messages.changeHaResource(),
    doing: messages.changeHaResourceProgress(),
    icon: 'settings-gear',
    command: 'proxbox.ha.change',
    stops: null,
  },
  migrate_with_ha: {
    title: messages.migrateWithHa(),
    doing: messages.migrateWithHaProgress(),
    icon: 'arrow-swap',
    command: 'proxbox.ha.migrate',
    stops: null,
  },
  relocate_with_ha: {
    title: messages.relocateWithHa(),
    doing: messages.relocateWithHaProgress(),
    icon: 'arrow-circle-right',
    command: 'proxbox.ha.relocate',
    stops: messages.relocateWithHaWarning(),
  },
  arm_ha: {
    title: messages.armHa(),
    doing: messages.armHaProgress(),
    icon: 'shield',
    command: 'proxbox.ha.arm',
    stops: null,
    on: 'HA',
  },
  disarm_ha: {
    title: messages.disarmHa(),
    doing: messages.disarmHaProgress(),
    icon: 'unlock',
    command: 'proxbox.ha.disarm',
    stops: messages.disarmHaWarning(),
    on: 'HA',
  },
  create_ha_group: {
    title: messages.createHaGroup(),
    doing: messages.createProgress(),
    icon: 'add',
    command: 'proxbox.ha.createGroup',
    stops: null,
    on: 'group',
  },
  change_ha_group: {
    title: messages.changeHaGroup(),
    doing: messages.changeProgress(),
    icon: 'edit',
    command: 'proxbox.ha.changeGroup',
    stops: null,
    on: 'group',
  },
  delete_ha_group: {
    title: messages.deleteHaGroup(),
    doing: messages.deleteProgress(),
    icon: 'trash',
    command: 'proxbox.ha.deleteGroup',
    stops: null,
    on: 'group',
  },
  create_ha_rule: {
    title: messages.createHaRule(),
    doing: messages.createProgress(),
    icon: 'add',
    command: 'proxbox.ha.createRule',
    stops: null,
    on: 'rule',
  },
  change_ha_rule: {
    title: messages.changeHaRule(),
    doing: messages.changeProgress(),
    icon: 'edit',
    command: 'proxbox.ha.changeRule',
    stops: null,
    on: 'rule',
  },
  delete_ha_rule: {
    title: messages.deleteHaRule(),
    doing: messages.deleteProgress(),
    icon: 'trash',
    command: 'proxbox.ha.deleteRule',
    stops: null,
    on: 'rule',
  },
};
