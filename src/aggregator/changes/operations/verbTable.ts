import {
  declarationOf,
  type GuestOperation,
  type GuestOperationOptions,
  isGuestOperation,
} from '../../../contract/operate/guest/guestVerbs.ts';
import type {
  HaGroupOperation,
  HaGroupOperationOptions,
  HaRuleOperation,
  HaRuleOperationOptions,
} from '../../../contract/operate/haConfigVerbs.ts';
import type { HaResourceOperation } from '../../../contract/operate/haVerbNames.ts';
import type {
  HaResourceOperationOptions,
  HaStackOperation,
  HaStackOperationOptions,
} from '../../../contract/operate/haVerbs.ts';
import type { NodeOperation, NodeOperationOptions } from '../../../contract/operate/nodeVerbs.ts';
import type { OperationName } from '../../../contract/operate/verbs.ts';
import type { PveHaGroup, PveHaRule } from '../../../pve/haConfig.ts';
import { guestOperation } from './guestVerb.ts';
import type { GuestSubject } from './operatedGuest.ts';
import type { HaSectionSubject } from './operatedHaSection.ts';
import type { HaStackSubject } from './operatedHaStack.ts';
import type { NodeSubject } from './operatedNode.ts';
import type { HaResourceSubject } from './operatedResource.ts';
import type { Subject } from './subject.ts';
import type { Operation } from './verb.ts';
import { backup } from './verbs/backup.ts';
import { clone } from './verbs/clone.ts';
import {
  addToHa,
  changeHaResource,
  migrateWithHa,
  relocateWithHa,
  removeFromHa,
  setHaState,
} from './verbs/haResource.ts';
import { groupOperations, ruleOperations } from './verbs/haSections.ts';
import { armHa, disarmHa } from './verbs/haStack.ts';
import { migrate } from './verbs/migrate.ts';
import { moveDisk } from './verbs/moveDisk.ts';
import { rebootNode, shutDownNode, wakeNode } from './verbs/nodePower.ts';
import { reboot, resume, shutdown, start, stop, suspend } from './verbs/power.ts';
import { revert } from './verbs/revert.ts';
import { deleteSnapshot, snapshot } from './verbs/snapshots.ts';

/** Maps operation names to their implementations. */

/** Guest operations with live checks. The others run exactly as declared. */
const guestTable: { readonly [Name in GuestOperation]?: Operation<GuestSubject, GuestOperationOptions<Name>> } = {
  start,
  resume,
  shutdown,
  reboot,
  stop,
  suspend,
  migrate,
  snapshot,
  delete_snapshot: deleteSnapshot,
  revert,
  backup,
  clone,
  move_disk: moveDisk,
};

const nodeTable: { readonly [Name in NodeOperation]: Operation<NodeSubject, NodeOperationOptions<Name>> } = {
  reboot_node: rebootNode,
  shut_down_node: shutDownNode,
  wake_node: wakeNode,
};

const haResourceTable: {
  readonly [Name in HaResourceOperation]: Operation<HaResourceSubject, HaResourceOperationOptions<Name>>;
} = {
  add_to_ha: addToHa,
  remove_from_ha: removeFromHa,
  set_ha_state: setHaState,
  change_ha_resource: changeHaResource,
  migrate_with_ha: migrateWithHa,
  relocate_with_ha: relocateWithHa,
};

const haStackTable: { readonly [Name in HaStackOperation]: Operation<HaStackSubject, HaStackOperationOptions<Name>> } = {
  arm_ha: armHa,
  disarm_ha: disarmHa,
};

const haGroupTable: {
  readonly [Name in HaGroupOperation]: Operation<HaSectionSubject<PveHaGroup>, HaGroupOperationOptions<Name>>;
} = {
  create_ha_group: groupOperations.create,
  change_ha_group: groupOperations.change,
  delete_ha_group: groupOperations.remove,
};

const haRuleTable: {
  readonly [Name in HaRuleOperation]: Operation<HaSectionSubject<PveHaRule>, HaRuleOperationOptions<Name>>;
} = {
  create_ha_rule: ruleOperations.create,
  change_ha_rule: ruleOperations.change,
  delete_ha_rule: ruleOperations.remove,
};

const nodeAndHaOperations = {
  ...nodeTable,
  ...haResourceTable,
  ...haStackTable,
  ...haGroupTable,
  ...haRuleTable,
};

/**
 * Returns the operation with this name. The cast is safe, because an operation reads its own subject and its options
 * were parsed with its own schema.
 */
export function operationByName(name: OperationName): Operation<Subject, unknown> {
  const operation = isGuestOperation(name) ? (guestTable[name] ?? guestOperation(declarationOf(name))) : nodeAndHaOperations[name];
  return operation as unknown as Operation<Subject, unknown>;
}
