import {
  declarationOf,
  type GuestVerb,
  type GuestVerbOptions,
  isGuestVerb,
} from '../../../contract/operate/guest/guestVerbs.ts';
import type {
  HaGroupVerb,
  HaGroupVerbOptions,
  HaRuleVerb,
  HaRuleVerbOptions,
} from '../../../contract/operate/haConfigVerbs.ts';
import type { HaResourceVerb } from '../../../contract/operate/haVerbNames.ts';
import type {
  HaResourceVerbOptions,
  HaStackVerb,
  HaStackVerbOptions,
} from '../../../contract/operate/haVerbs.ts';
import type { NodeVerb, NodeVerbOptions } from '../../../contract/operate/nodeVerbs.ts';
import type { VerbName } from '../../../contract/operate/verbs.ts';
import type { PveHaGroup, PveHaRule } from '../../../pve/haConfig.ts';
import { guestVerb } from './guestVerb.ts';
import type { OperatedGuest } from './operatedGuest.ts';
import type { OperatedSection } from './operatedHaSection.ts';
import type { OperatedHaStack } from './operatedHaStack.ts';
import type { OperatedNode } from './operatedNode.ts';
import type { OperatedResource } from './operatedResource.ts';
import type { Subject } from './subject.ts';
import type { Verb } from './verb.ts';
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
import { groupVerbs, ruleVerbs } from './verbs/haSections.ts';
import { armHa, disarmHa } from './verbs/haStack.ts';
import { migrate } from './verbs/migrate.ts';
import { moveDisk } from './verbs/moveDisk.ts';
import { rebootNode, shutDownNode, wakeNode } from './verbs/nodePower.ts';
import { reboot, resume, shutdown, start, stop, suspend } from './verbs/power.ts';
import { revert } from './verbs/revert.ts';
import { deleteSnapshot, snapshot } from './verbs/snapshots.ts';

/** Maps operation names to their implementations. */

/** Guest operations with live checks. The others run exactly as declared. */
const guestTable: { readonly [Name in GuestVerb]?: Verb<OperatedGuest, GuestVerbOptions<Name>> } = {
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

const nodeTable: { readonly [Name in NodeVerb]: Verb<OperatedNode, NodeVerbOptions<Name>> } = {
  reboot_node: rebootNode,
  shut_down_node: shutDownNode,
  wake_node: wakeNode,
};

const haResourceTable: {
  readonly [Name in HaResourceVerb]: Verb<OperatedResource, HaResourceVerbOptions<Name>>;
} = {
  add_to_ha: addToHa,
  remove_from_ha: removeFromHa,
  set_ha_state: setHaState,
  change_ha_resource: changeHaResource,
  migrate_with_ha: migrateWithHa,
  relocate_with_ha: relocateWithHa,
};

const haStackTable: { readonly [Name in HaStackVerb]: Verb<OperatedHaStack, HaStackVerbOptions<Name>> } = {
  arm_ha: armHa,
  disarm_ha: disarmHa,
};

const haGroupTable: {
  readonly [Name in HaGroupVerb]: Verb<OperatedSection<PveHaGroup>, HaGroupVerbOptions<Name>>;
} = {
  create_ha_group: groupVerbs.create,
  change_ha_group: groupVerbs.change,
  delete_ha_group: groupVerbs.remove,
};

const haRuleTable: {
  readonly [Name in HaRuleVerb]: Verb<OperatedSection<PveHaRule>, HaRuleVerbOptions<Name>>;
} = {
  create_ha_rule: ruleVerbs.create,
  change_ha_rule: ruleVerbs.change,
  delete_ha_rule: ruleVerbs.remove,
};

const otherVerbs = {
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
export function verbOf(name: VerbName): Verb<Subject, unknown> {
  const verb = isGuestVerb(name) ? (guestTable[name] ?? guestVerb(declarationOf(name))) : otherVerbs[name];
  return verb as unknown as Verb<Subject, unknown>;
}
