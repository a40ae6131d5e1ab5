import { plainText } from '../../base/text.ts';
import type { Permission } from '../../contract/intent/permissions.ts';
import type { Cluster } from '../../contract/model/cluster.ts';
import type { Guest } from '../../contract/model/guest.ts';
import type { GuestVerbDeclaration } from '../../contract/operate/guest/guestVerb.ts';
import { declarationOf, type GuestVerb } from '../../contract/operate/guest/guestVerbs.ts';
import { type HaResourceVerb, haResourceVerbNames } from '../../contract/operate/haVerbNames.ts';
import type { Rights } from './rights.ts';

/** Why something cannot be done now. `unfit`: it makes no sense for what it would be done to, and waiting does not help. */
export type OffReason =
  | 'notPermitted'
  | 'writesOff'
  | 'noQuorum'
  | 'nodeLost'
  | 'inError'
  | 'locked'
  | 'unfit';

/** Why something cannot be done, and the button that helps. */
export interface OperateRefusal {
  readonly reason: OffReason;
  readonly sentence: string;
  readonly remedy: 'turnOnWrites' | null;
}

/** Why nothing can be operated on a cluster through this server; `null` when it can, or when only the server can tell. */
export function operateRefusal(
  rights: Rights | undefined,
  cluster: string,
  permission: Permission = 'operate_guests',
): OperateRefusal | null {
  const me = rights?.me ?? null;
  if (rights?.isOffered === false)
    return refusal(
      'notPermitted',
      `${rights.connectionName} only reads. Connect to an aggregator with a store.`,
    );
  if (rights === undefined || me === null) return null;
  if (!me.permissions.includes(permission))
    return refusal(
      'notPermitted',
      `Your key for ${rights.connectionName} lacks the permission ${permission}. An administrator can give it.`,
    );
  if (me.writes_enabled === false || !me.writable_clusters.includes(cluster))
    return {
      reason: 'writesOff',
      sentence: `Writes to ${rights.nameCluster(cluster)} are off.`,
      remedy: 'turnOnWrites',
    };
  return null;
}

export function refusal(reason: OffReason, sentence: string): OperateRefusal {
  return { reason, sentence, remedy: null };
}

/** What can be done to guests from their rows. */
export type GuestRowVerb = GuestVerb | HaResourceVerb;

export function isHaVerb(verb: string): verb is HaResourceVerb {
  return haResourceVerbNames.some((name) => name === verb);
}

/** Why nothing can be changed in the HA of a cluster, as it was reported last; `null` when it may. */
export function haRefusal({ quorum }: Pick<Cluster, 'quorum'>): OperateRefusal | null {
  return quorum.state === 'notQuorate'
    ? refusal('noQuorum', 'The cluster has no quorum, so nobody can change HA. Bring nodes back first.')
    : null;
}

/** Why a verb makes no sense for a guest as it was reported last; `null` when it may. */
export function guestRefusal(verb: GuestRowVerb, guest: Guest): string | null {
  const { template, status, kind, haManaged } = guest;
  const declared = isHaVerb(verb) ? null : declarationOf(verb);
  if (template && declared?.isForTemplates !== true) return 'is a template';
  if (verb === 'add_to_ha') return haManaged === 'managed' ? 'is managed by HA already' : null;
  if (declared === null) return haManaged === 'notManaged' ? 'is not managed by HA' : null;
  if (kind === 'lxc' && declared.notForContainers !== undefined) return 'is a container';
  if (status === null || status === 'unknown') return null;
  // The picture may be seconds old and the server looks again, so only what is surely so is refused.
  const { from, notFrom } = declared;
  return from?.includes(status) !== false && notFrom?.includes(status) !== true ? null : `is ${status}`;
}

/** Where a guest is: its cluster, and whether its node is out of reach. */
export interface GuestPlace extends Pick<Cluster, 'quorum'> {
  readonly isNodeLost: boolean;
}

export const noQuorum: OperateRefusal = refusal('noQuorum', 'The cluster has no quorum.');

/** What HA does without asking the node of a guest. */
const withoutNode: ReadonlySet<GuestRowVerb> = new Set([
  'add_to_ha',
  'remove_from_ha',
  'set_ha_state',
  'change_ha_resource',
]);

/** Why a verb cannot work on a guest now; `null` when it may, or when only the server can tell. */
export function guestOff(
  verb: GuestRowVerb,
  guest: Guest,
  place: GuestPlace,
  rights: Rights | undefined,
): OperateRefusal | null {
  const isHa = isHaVerb(verb);
  return (
    operateRefusal(rights, guest.cluster, isHa ? 'manage_ha' : 'operate_guests') ??
    (isHa ? haRefusal(place) : null) ??
    guestHindrance(verb, guest, place)
  );
}

/** What keeps a verb from a guest whoever asks: it makes no sense for it, or has to wait. */
export function guestHindrance(
  verb: GuestRowVerb,
  guest: Guest,
  { quorum, isNodeLost }: GuestPlace,
): OperateRefusal | null {
  const unfit = guestRefusal(verb, guest);
  if (unfit !== null) return refusal('unfit', `It ${unfit}.`);
  const { lock, haManaged, haState } = guest;
  if (isNodeLost && !withoutNode.has(verb)) return refusal('nodeLost', 'Its node is lost.');
  const { needsQuorum, isRefusedInHaError, despiteLock } = isHaVerb(verb)
    ? haOrder(verb)
    : declarationOf(verb);
  const needs = needsQuorum === undefined || (needsQuorum === 'ofHa' && haManaged === 'managed');
  if (quorum.state === 'notQuorate' && needs) return noQuorum;
  if (haState === 'error' && isRefusedInHaError === true)
    return refusal('inError', 'HA has it in error. Recover it first.');
  return lock === null || despiteLock === 'any' || despiteLock === lock
    ? null
    : refusal('locked', `It is locked (${plainText(lock, 40)}).`);
}

type Hindrances = Pick<GuestVerbDeclaration, 'needsQuorum' | 'isRefusedInHaError' | 'despiteLock'>;

/** What holds for orders to HA, as the others declare it. They are no task of the guest, so that a lock does not matter. */
function haOrder(verb: HaResourceVerb): Hindrances {
  const isMove = verb === 'migrate_with_ha' || verb === 'relocate_with_ha';
  return { despiteLock: 'any', ...(isMove ? { isRefusedInHaError: true } : {}) };
}
