import type { GuestProfile, ProfileDisk } from '../../../../contract/model/guests/guestProfile.ts';
import type { ExplainedFinding } from '../../../../contract/operate/findingCatalog.ts';
import { recoveryObstacle } from '../../../../ha/prediction/recoveryObstacle.ts';
import type { StartNeed } from '../../../../pve/startNeeds.ts';
import { blocked, note, warning } from '../../checks/findings/checkResult.ts';
import { guardLostNode } from '../../checks/guards/duplicates/lostNodeRules.ts';
import { haStateOf } from '../../facts/cluster/clusterFacts.ts';
import { disarmStateOf, readHaStatusSnapshot } from '../operations/haStatusSnapshot.ts';
import { markOf } from './lostGuests.ts';
import { addFindings, type GuestDraft, type LostGuest, type Move, type PlanContext } from './planContext.ts';
import { sharedDiskMessages as messages } from './sharedDiskMessages.ts';

/** Decides which guests of a lost node keep their disks, and are moved instead of restored. */

/** Returns the node whose guests the choices ask to move, if they are valid for that. */
export function movedFrom({
  choices,
  isDrill,
}: Pick<PlanContext, 'choices' | 'isDrill'>): string | undefined {
  return choices.source === choices.target && !isDrill ? choices.source_node : undefined;
}

/** Sets `move` for each guest whose disks are all shared, and gives the others the reason. Rejects with `HttpFailure`. */
export async function selectMoves(context: PlanContext, drafts: readonly GuestDraft[]): Promise<void> {
  const from = movedFrom(context);
  for (const draft of drafts) {
    const { choices: own } = draft.guest;
    const isWanted = own.use_shared_disks ?? (context.choices.use_shared_disks && own.backup === undefined);
    if (draft.status !== 'ready' || !isWanted) continue;
    const move = from === undefined ? messages.onlyWithinCluster() : toMove(context, draft.guest, from);
    if (typeof move === 'object') draft.move = move;
    else if (own.use_shared_disks)
      addFindings(draft, blocked('not_movable', messages.notMovable({ reason: move })));
    else if (from !== undefined && draft.guest.listed !== undefined)
      addFindings(
        draft,
        note('not_movable', messages.notMovable.finding({ reason: move })),
        ...(context.facts.guests.get(draft.guest.vmid)?.haState === 'freeze'
          ? [blocked('ha_holds_guest', messages.haHoldsIt({ state: 'freeze' }))]
          : []),
      );
  }
  const moves = drafts.flatMap((draft) => (draft.move ? { draft, move: draft.move } : []));
  if (from === undefined || moves.length === 0) return;
  const { api } = context.probe;
  const [refusal, ha] = await Promise.all([guardLostNode(api, from), readHaStatusSnapshot(api)]);
  const down = context.sources.downVmids(context.choices.source, from);
  for (const { draft, move } of moves) {
    const { guest } = draft;
    const requested = haStateOf(context.facts, guest.vmid);
    const isInHa = requested !== null && requested !== 'ignored';
    const ran = isInHa ? requested === 'started' || requested === 'enabled' : down.includes(guest.vmid);
    draft.start = guest.listed?.isTemplate !== true && (guest.choices.start ?? ran);
    if (refusal?.code === 'node_online') standBy(draft, messages.nodeIsOnline.finding({ node: from }));
    else if (refusal !== null) addFindings(draft, blocked(refusal.code, refusal.message));
    else if (requested === undefined) addFindings(draft, blocked('ha_unknown', messages.haUnknown()));
    else if (isInHa && disarmStateOf(ha) !== null)
      addFindings(draft, blocked('ha_disarmed', messages.haDisarmed()));
    else if (isInHa) applyHaState(context, draft, move, requested);
    const { lock = null } = context.facts.guests.get(guest.vmid) ?? {};
    if (draft.status === 'ready' && draft.start && lock !== null && lock !== 'suspended')
      addFindings(draft, blocked('guest_locked', messages.locked({ lock }), 'start'));
  }
}

/** A stopped resource that waits for a node in maintenance mode needs only the move, because HA corrects its node. */
function applyHaState({ facts }: PlanContext, draft: GuestDraft, move: Move, requested: string): void {
  const obstacle = recoveryObstacle(
    facts.guests.get(draft.guest.vmid)?.haState ?? requested,
    requested,
    facts.nodes.some(({ name, maintenance }) => name === move.from && maintenance === true),
  );
  if (obstacle === null) standBy(draft, messages.leftToHa.finding());
  else if (obstacle === 'freeze') {
    const idle = requested === 'disabled' ? requested : 'stopped';
    move.haState = draft.start ? 'started' : idle;
    if (!draft.start && requested !== idle)
      addFindings(draft, warning('ha_will_stop', messages.haWillStop.finding(), 'start'));
  } else if (obstacle !== 'maintenance')
    addFindings(draft, blocked('ha_holds_guest', messages.haHoldsIt({ state: obstacle })));
}

function standBy(draft: GuestDraft, finding: ExplainedFinding): void {
  draft.status = 'standby';
  addFindings(draft, note('not_moved', finding));
}

/** Returns the move of a guest, or what binds it to its node. */
function toMove({ facts, probe }: PlanContext, guest: LostGuest, from: string): Move | string {
  const { profile, kind, vmid } = guest;
  const node = facts.guests.get(vmid)?.node;
  if (guest.listed === undefined || profile == null || node == null) return messages.configUnknown();
  const disks = [...profile.disks, ...(profile.efiDisk ? [profile.efiDisk] : []), ...profile.unusedDisks];
  const isShared = ({ storage }: ProfileDisk): boolean =>
    facts.storages.some((row) => row.storage === storage && row.shared);
  const local = disks.find((disk) => !isShared(disk));
  if (local !== undefined)
    return messages.diskIsLocal({ key: local.key, place: local.storage ?? local.volume });
  const monitored = probe.api.startMonitor?.()?.lastNeedsOf({ kind, vmid, node });
  const device = [
    ...profile.rootOnly.filter((key) => /^(?:hostpci|usb|dev|serial|parallel)\d/.test(key)),
    ...profile.hostDevices,
  ].find((key) => !monitored?.some((need) => need.key === key && need.type === 'mapping'));
  if (device !== undefined) return messages.deviceIsLocal({ key: device, node: from });
  const mark = markOf(guest);
  if (mark === undefined) return messages.configUnknown();
  return {
    from,
    mark,
    storages: [...new Set(disks.flatMap(({ storage }) => storage ?? []))],
    needs: monitored ?? needsOf(profile),
    hasAllNeeds: monitored !== undefined,
    ...(node !== from && { currentNode: node }),
  };
}

function needsOf({ disks, efiDisk, networks }: GuestProfile): StartNeed[] {
  return [
    ...[...disks, ...(efiDisk ? [efiDisk] : [])].map(
      ({ key, volume: name }): StartNeed => ({ type: 'disk', key, name }),
    ),
    ...networks.flatMap(({ key, bridge: name }): StartNeed[] =>
      name === null ? [] : [{ type: 'bridge', key, name }],
    ),
  ];
}
