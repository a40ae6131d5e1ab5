import { type Effect, noEffects } from './effects.ts';
import { migrate, targetNode } from './guest/migrate.ts';
import { type OperationTable, privilegesOn } from './operationDeclaration.ts';
import { operationMessages as messages } from './operationMessages.ts';
import type { OptionsOf, OptionValues } from './optionDeclarations.ts';
import { optionValidationMessages } from './optionValidationMessages.ts';

/** States that can be requested for an HA resource. */
export const haRequestedStates = ['started', 'stopped', 'disabled', 'ignored'] as const;
export type HaRequestedState = (typeof haRequestedStates)[number];

const clearable = { isOptional: true, isClearable: true } as const;
const state = { type: 'enum', values: haRequestedStates, description: messages.stateOption() } as const;
const comment = { type: 'haComment', description: messages.commentOption(), ...clearable } as const;
const digest = {
  type: 'haDigest',
  description: messages.digestOption(),
  isOptional: true,
  cli: 'derived',
} as const;
const nodes = { type: 'haNodes', description: messages.nodesOption() } as const;
const onlyNodes = { type: 'flag', description: messages.onlyNodesOption(), ...clearable } as const;

const settings = {
  max_restart: { type: 'haAttempts', description: messages.maxRestartOption(), isOptional: true },
  max_relocate: { type: 'haAttempts', description: messages.maxRelocateOption(), isOptional: true },
  group: { type: 'haGroup', description: messages.groupOption(), ...clearable },
  failback: { type: 'flag', description: messages.failbackOption(), ...clearable },
  comment,
} as const;

function effectsOfState({ state: requested }: OptionValues): Effect[] {
  if (requested === 'started') return [{ kind: 'runGuest' }];
  return requested === 'stopped' || requested === 'disabled' ? [{ kind: 'stopGuest' }] : [];
}

const onCluster = {
  subject: 'cluster',
  options: {},
  permission: 'manage_ha',
  requiredPrivileges: () => privilegesOn('/', 'Sys.Console'),
  preconditions: { quorum: 'always', ignoredLocks: 'any' },
} as const;

const onResource = { ...onCluster, subject: 'haResource', preview: 'haConfig' } as const;

const move = {
  ...onResource,
  options: { target: targetNode },
  preconditions: { quorum: 'always', needsNode: true, needsHa: 'always', isBlockedByHaError: true },
  effects: migrate.effects,
  preview: 'placement',
} as const;

/** The step's `name` identifies a group or rule, and its options replace all settings. */
const onGroup = {
  ...onCluster,
  subject: 'group',
  effects: noEffects,
  preview: 'haConfig',
  options: {
    digest,
    nodes,
    restricted: onlyNodes,
    nofailback: { type: 'flag', description: messages.nofailbackOption(), ...clearable },
    comment,
  },
} as const;
export type HaGroupOptions = OptionsOf<typeof onGroup.options>;

/** `haRuleOptionsSchema` decides which options belong to which type of rule. */
const onRule = {
  ...onGroup,
  subject: 'rule',
  options: {
    digest,
    resources: { type: 'haResources', description: messages.resourcesOption() },
    nodes: { ...nodes, isOptional: true },
    strict: onlyNodes,
    affinity: {
      type: 'enum',
      values: ['positive', 'negative'],
      description: messages.affinityOption(),
      isOptional: true,
    },
    disabled: { type: 'flag', description: messages.disabledOption(), ...clearable },
    comment,
  },
} as const;

/** The operations on HA resources, groups and rules, and on a cluster's HA as a whole. */
export const haOperations = {
  add_to_ha: {
    ...onResource,
    title: messages.addToHa(),
    progressTitle: messages.addToHaProgress(),
    command: 'proxbox.ha.add',
    cli: { summary: messages.addToHaSummary() },
    options: {
      ...settings,
      state: { ...state, description: messages.initialStateOption(), isOptional: true },
    },
    preconditions: { ...onResource.preconditions, needsHa: 'always' },
    effects: effectsOfState,
  },
  remove_from_ha: {
    ...onResource,
    title: messages.removeFromHa(),
    progressTitle: messages.removeFromHaProgress(),
    command: 'proxbox.ha.remove',
    cli: { summary: messages.removeFromHaSummary() },
    warning: messages.removeFromHaWarning(),
    effects: noEffects,
  },
  set_ha_state: {
    ...onResource,
    title: messages.setHaState(),
    progressTitle: messages.setHaStateProgress(),
    command: 'proxbox.ha.setState',
    cli: { summary: messages.setHaStateSummary() },
    options: { state },
    // A resource in the HA error state can still be set to `disabled`.
    preconditions: { ...onResource.preconditions, needsHa: 'always' },
    effects: effectsOfState,
  },
  change_ha_resource: {
    ...onResource,
    title: messages.changeHaResource(),
    progressTitle: messages.changeHaResourceProgress(),
    command: 'proxbox.ha.change',
    cli: { summary: messages.changeHaResourceSummary() },
    options: settings,
    validate: (options) => (Object.keys(options).length > 0 ? null : optionValidationMessages.noSettings()),
    preconditions: { ...onResource.preconditions, isBlockedByHaError: true },
    effects: noEffects,
  },
  migrate_with_ha: {
    ...move,
    title: messages.migrateWithHa(),
    progressTitle: messages.migrateWithHaProgress(),
    command: 'proxbox.ha.migrate',
    cli: { summary: messages.migrateWithHaSummary() },
  },
  relocate_with_ha: {
    ...move,
    title: messages.relocateWithHa(),
    progressTitle: messages.relocateWithHaProgress(),
    command: 'proxbox.ha.relocate',
    cli: { summary: messages.relocateWithHaSummary() },
    effects: (options) => [...migrate.effects(options), { kind: 'interruptGuest' }],
    warning: messages.relocateWithHaWarning(),
  },
  arm_ha: {
    ...onCluster,
    title: messages.armHa(),
    progressTitle: messages.armHaProgress(),
    command: 'proxbox.ha.arm',
    cli: { summary: messages.armHaSummary() },
    isImmediate: true,
    effects: noEffects,
  },
  disarm_ha: {
    ...onCluster,
    title: messages.disarmHa(),
    progressTitle: messages.disarmHaProgress(),
    command: 'proxbox.ha.disarm',
    cli: { summary: messages.disarmHaSummary() },
    options: {
      mode: { type: 'enum', values: ['freeze', 'ignore'], description: messages.disarmModeOption() },
    },
    warning: messages.disarmHaWarning(),
    effects: noEffects,
  },
  create_ha_group: {
    ...onGroup,
    title: messages.createHaGroup(),
    progressTitle: messages.createProgress(),
    command: 'proxbox.ha.createGroup',
    cli: { summary: messages.createHaGroupSummary() },
  },
  change_ha_group: {
    ...onGroup,
    title: messages.changeHaGroup(),
    progressTitle: messages.changeProgress(),
    command: 'proxbox.ha.changeGroup',
    cli: { summary: messages.changeHaGroupSummary() },
  },
  delete_ha_group: {
    ...onGroup,
    title: messages.deleteHaGroup(),
    progressTitle: messages.deleteProgress(),
    command: 'proxbox.ha.deleteGroup',
    cli: { summary: messages.deleteHaGroupSummary() },
    options: { digest },
  },
  create_ha_rule: {
    ...onRule,
    title: messages.createHaRule(),
    progressTitle: messages.createProgress(),
    command: 'proxbox.ha.createRule',
    cli: { summary: messages.createHaRuleSummary() },
  },
  change_ha_rule: {
    ...onRule,
    title: messages.changeHaRule(),
    progressTitle: messages.changeProgress(),
    command: 'proxbox.ha.changeRule',
    cli: { summary: messages.changeHaRuleSummary() },
  },
  delete_ha_rule: {
    ...onRule,
    title: messages.deleteHaRule(),
    progressTitle: messages.deleteProgress(),
    command: 'proxbox.ha.deleteRule',
    cli: { summary: messages.deleteHaRuleSummary() },
    options: { digest },
  },
} as const satisfies OperationTable;
