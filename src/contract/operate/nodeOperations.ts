import { noEffects } from './effects.ts';
import { type OperationDeclaration, type OperationTable, privilegesOn } from './operationDeclaration.ts';
import { operationMessages as messages } from './operationMessages.ts';
import { optionValidationMessages } from './optionValidationMessages.ts';
import { isStartableService, osdIdOf, startableServices } from './startableServices.ts';

const onNode = { subject: 'node', permission: 'operate_nodes', preconditions: { quorum: 'never' } } as const;

const powerOff = {
  ...onNode,
  nodePower: 'off',
  effects: () => [{ kind: 'takeNodeAway' }],
  requiredPrivileges: ({ nodePath }) => privilegesOn(nodePath, 'Sys.PowerMgmt'),
  options: {},
} as const satisfies Partial<OperationDeclaration>;

/** Their commands are no operation commands, because they fall back to a terminal. */
const maintenance = {
  ...onNode,
  command: null,
  options: {},
  requiredPrivileges: () => privilegesOn('/', 'Sys.Modify'),
  preconditions: { quorum: 'always' },
} as const satisfies Partial<OperationDeclaration>;

const services = startableServices.join(', ');

/** The operations on a node. */
export const nodeOperations = {
  reboot_node: {
    ...powerOff,
    effects: () => [...powerOff.effects(), { kind: 'bootNode' }],
    title: messages.rebootNode(),
    shortTitle: messages.reboot(),
    progressTitle: messages.rebootNodeProgress(),
    command: 'proxbox.node.reboot',
    cli: { summary: messages.rebootNodeSummary() },
  },
  shut_down_node: {
    ...powerOff,
    title: messages.shutDownNode(),
    shortTitle: messages.shutDown(),
    progressTitle: messages.shutDownNodeProgress(),
    command: 'proxbox.node.shutDown',
    cli: { name: 'shutdown-node', summary: messages.shutDownNodeSummary() },
  },
  wake_node: {
    ...onNode,
    title: messages.wakeNode(),
    shortTitle: messages.wake(),
    progressTitle: messages.wakeNodeProgress(),
    command: 'proxbox.node.wake',
    cli: { summary: messages.wakeNodeSummary() },
    options: {
      copies_stay_off: { type: 'flag', description: messages.copiesStayOffOption(), isOptional: true },
    },
    requiredPrivileges: powerOff.requiredPrivileges,
    nodePower: 'on',
    isImmediate: true,
    effects: (options) => [
      { kind: 'bootNode', copiesStayOff: options.copies_stay_off === true },
      { kind: 'returnNode' },
    ],
  },
  enter_maintenance: {
    ...maintenance,
    title: messages.enterMaintenance(),
    progressTitle: messages.enterMaintenanceProgress(),
    cli: { summary: messages.enterMaintenanceSummary() },
    confirmationTitle: (node) => messages.enterMaintenanceTitle({ node }),
    effects: () => [{ kind: 'switchMaintenance', action: 'enable' }],
  },
  leave_maintenance: {
    ...maintenance,
    title: messages.leaveMaintenance(),
    progressTitle: messages.leaveMaintenanceProgress(),
    cli: { summary: messages.leaveMaintenanceSummary() },
    confirmationTitle: (node) => messages.leaveMaintenanceTitle({ node }),
    effects: () => [{ kind: 'switchMaintenance', action: 'disable' }],
  },
  start_service: {
    ...onNode,
    title: messages.startService(),
    progressTitle: messages.startServiceProgress(),
    command: 'proxbox.node.startService',
    cli: { summary: messages.startServiceSummary() },
    options: {
      service: {
        type: 'text',
        description: messages.serviceOption({ services }),
        validate: (name) =>
          isStartableService(name) ? null : optionValidationMessages.invalidService({ services }),
        cli: 'argument',
      },
    },
    requiredPrivileges: ({ nodePath, options }) =>
      privilegesOn(osdIdOf(String(options.service)) === null ? nodePath : '/', 'Sys.Modify'),
    confirmationTitle: (node, { service }) => messages.startServiceTitle({ service: String(service), node }),
    effects: noEffects,
  },
} as const satisfies OperationTable;
