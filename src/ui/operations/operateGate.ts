import { plainText } from '../../base/text.ts';
import type { Permission } from '../../contract/intent/permissions.ts';
import type { Cluster } from '../../contract/model/cluster.ts';
import type { Guest } from '../../contract/model/guest.ts';
import { declarationOf, type GuestVerb } from '../../contract/operate/guest/guestVerbs.ts';
import { type HaResourceVerb, haResourceVerbNames } from '../../contract/operate/haVerbNames.ts';
import { type OperationBlocker, operationBlocker } from '../../contract/operate/preconditions.ts';
import { requiredPrivileges } from '../../contract/operate/privileges.ts';
import type { VerbName } from '../../contract/operate/verbs.ts';
import type { Rights } from '../../domain/model/rights.ts';

/** Why something cannot be done now. `unfit`: it makes no sense for what it would be done to, and waiting does not help. */
export type OffReason =
  | 'notPermitted'
  | 'writesOff'
  | 'noQuorum'
  | 'nodeLost'
  | 'inError'
  | 'haDisarmed'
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

/** Returns a refusal if the cluster's token has a privilege that the operation needs nowhere at all. */
export function privilegeRefusal(
  verb: VerbName,
  { missingPrivileges = [] }: Partial<Pick<Cluster, 'missingPrivileges'>>,
): OperateRefusal | null {
  if (missingPrivileges.length === 0) return null;
  const lacking = requiredPrivileges(verb, { vmid: null, node: null }).find(({ privileges }) =>
    privileges.every((privilege) => missingPrivileges.includes(privilege)),
  );
  return lacking === undefined
    ? null
    : refusal(
        'notPermitted',
        `The cluster's API token lacks ${lacking.privileges[0]} on ${lacking.path}. Grant it in Proxmox, then refresh.`,
      );
}

/** Why nothing can be changed in the HA of a cluster, as it was reported last; `null` when it may. */
export function haRefusal(
  cluster: Pick<Cluster, 'quorum'> & Partial<Pick<Cluster, 'missingPrivileges'>>,
): OperateRefusal | null {
  return cluster.quorum.state === 'notQuorate'
    ? refusal('noQuorum', 'The cluster has no quorum, so nobody can change HA. Bring nodes back first.')
    : privilegeRefusal('arm_ha', cluster);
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
export interface GuestPlace
  extends Pick<Cluster, 'quorum'>,
    Partial<Pick<Cluster, 'fencing' | 'missingPrivileges'>> {
  readonly isNodeLost: boolean;
}

export const noQuorum: OperateRefusal = refusal('noQuorum', 'The cluster has no quorum.');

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
export function guestHindrance(verb: GuestRowVerb, guest: Guest, place: GuestPlace): OperateRefusal | null {
  const { quorum, fencing, isNodeLost } = place;
  const unfit = guestRefusal(verb, guest);
  if (unfit !== null) return refusal('unfit', `It ${unfit}.`);
  const { lock, haManaged, haState } = guest;
  const isDisarmed = fencing?.state === 'disarmed' || fencing?.state === 'disarming';
  const blocker = operationBlocker(verb, {
    isQuorate: quorum.state === 'notQuorate' ? false : null,
    disarmed: isDisarmed ? { state: fencing.state, mode: fencing.resourceMode } : null,
    guest: {
      offlineNode: isNodeLost ? (guest.node ?? '') : null,
      lock,
      isHaManaged: haManaged === 'managed',
      haState,
    },
  });
  return blocker === null ? privilegeRefusal(verb, place) : refusalFor(blocker);
}

function refusalFor(blocker: OperationBlocker): OperateRefusal {
  switch (blocker.code) {
    case 'no_quorum':
      return noQuorum;
    case 'node_offline':
      return refusal('nodeLost', 'Its node is lost.');
    case 'ha_error':
      return refusal('inError', 'HA has it in error. Recover it first.');
    case 'ha_disarmed':
      return refusal('haDisarmed', `HA is ${blocker.state}. Arm it first.`);
    case 'guest_locked':
      return refusal('locked', `It is locked (${plainText(blocker.lock, 40)}).`);
  }
}
