import type { HaGroupVerb, HaRuleVerb } from '../../contract/operate/haConfigVerbs.ts';
import type { HaResourceVerb } from '../../contract/operate/haVerbNames.ts';
import type { HaStackVerb } from '../../contract/operate/haVerbs.ts';
import type { VerbWords } from './verbWord.ts';

export const haVerbWords: Readonly<
  Record<HaResourceVerb | HaStackVerb | HaGroupVerb | HaRuleVerb, VerbWords>
> = {
  add_to_ha: {
    title: 'Add to HA',
    doing: 'Adding to HA:',
    icon: 'shield',
    command: 'proxbox.ha.add',
    stops: null,
  },
  remove_from_ha: {
    title: 'Remove from HA',
    doing: 'Removing from HA:',
    icon: 'remove',
    command: 'proxbox.ha.remove',
    stops: 'When its node fails, nobody starts it elsewhere any more. The guest itself stays as it is.',
  },
  set_ha_state: {
    title: 'Set Requested State',
    doing: 'Setting the requested state of',
    icon: 'target',
    command: 'proxbox.ha.setState',
    stops: null,
  },
  change_ha_resource: {
    title: 'Change HA Settings',
    doing: 'Changing HA settings of',
    icon: 'settings-gear',
    command: 'proxbox.ha.change',
    stops: null,
  },
  migrate_with_ha: {
    title: 'Migrate with HA',
    doing: 'HA migrates',
    icon: 'arrow-swap',
    command: 'proxbox.ha.migrate',
    stops: null,
  },
  relocate_with_ha: {
    title: 'Relocate with HA',
    doing: 'HA relocates',
    icon: 'arrow-circle-right',
    command: 'proxbox.ha.relocate',
    stops: 'It is shut down, moved and started again: its services are down meanwhile.',
  },
  arm_ha: {
    title: 'Arm HA',
    doing: 'Arming',
    icon: 'shield',
    command: 'proxbox.ha.arm',
    stops: null,
    on: 'HA',
  },
  disarm_ha: {
    title: 'Disarm HA',
    doing: 'Disarming',
    icon: 'unlock',
    command: 'proxbox.ha.disarm',
    stops: 'When a node fails, nobody fences it and starts its guests elsewhere until HA is armed again.',
    on: 'HA',
  },
  create_ha_group: {
    title: 'Create HA Group',
    doing: 'Creating',
    icon: 'add',
    command: 'proxbox.ha.createGroup',
    stops: null,
    on: 'group',
  },
  change_ha_group: {
    title: 'Change HA Group',
    doing: 'Changing',
    icon: 'edit',
    command: 'proxbox.ha.changeGroup',
    stops: null,
    on: 'group',
  },
  delete_ha_group: {
    title: 'Delete HA Group',
    doing: 'Deleting',
    icon: 'trash',
    command: 'proxbox.ha.deleteGroup',
    stops: null,
    on: 'group',
  },
  create_ha_rule: {
    title: 'Create HA Rule',
    doing: 'Creating',
    icon: 'add',
    command: 'proxbox.ha.createRule',
    stops: null,
    on: 'rule',
  },
  change_ha_rule: {
    title: 'Change HA Rule',
    doing: 'Changing',
    icon: 'edit',
    command: 'proxbox.ha.changeRule',
    stops: null,
    on: 'rule',
  },
  delete_ha_rule: {
    title: 'Delete HA Rule',
    doing: 'Deleting',
    icon: 'trash',
    command: 'proxbox.ha.deleteRule',
    stops: null,
    on: 'rule',
  },
};
