import { formatBytes } from '../../base/format.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import { guestLabel } from '../../contract/guestName.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import { mayBeTestCopy } from '../../contract/model/guests/testCopy.ts';
import { isCrowded, type MapGuest, type MapNode } from '../../contract/pages/clusterMap.ts';
import type { StateView } from '../../contract/stateView.ts';
import { displayedState } from '../../domain/effective/displayedState.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { nameText } from '../../domain/text/labels.ts';
import { expectedMemoryBytes } from '../../ha/localResources/expectedMemory.ts';
import { menuTags } from '../operations/hiddenOperations.ts';
import { withHealthyTone } from '../text/healthyState.ts';
import type { GuestChange, MapChanges } from './mapChanges.ts';
import { mapMessages as messages } from './mapMessages.ts';

/** Selects and describes the guests that the map draws on a node. */

/** Affected guests are drawn by name up to this number. */
const maxAffected = { normal: 10, crowded: 4 };
const maxMarkers = 120;

/** A guest on one node of the map. A guest that moves has two. */
export interface Placement {
  readonly id: string;
  readonly guest: Guest;
  readonly role: MapGuest['role'];
  readonly state: StateView;
  readonly change: GuestChange | undefined;
}

/** Returns how many guests a card names, so that the map fits on about one screen. */
function namedGuestLimit(nodeCount: number): number {
  if (nodeCount <= 2) return 24 / nodeCount;
  if (nodeCount <= 5) return 6;
  return isCrowded(nodeCount) ? 0 : 3;
}

/** Groups the guests that move by their target node. */
export function arrivalsByNode(
  model: FleetModel,
  clusterId: string,
  { guests }: MapChanges,
): ReadonlyMap<string, readonly Placement[]> {
  const arrivals = new Map<string, Placement[]>();
  for (const [vmid, change] of guests) {
    const id = model.guestId(clusterId, vmid);
    const guest = model.guest(id);
    if (guest === undefined || change.to === null || change.to === guest.node) continue;
    const list = arrivals.get(change.to) ?? [];
    list.push({ id, guest, role: 'arriving', state: change.state, change });
    arrivals.set(change.to, list);
  }
  return arrivals;
}

/** Returns the guests of a node's card. */
export function nodeGuests(
  model: FleetModel,
  clusterId: string,
  node: string,
  changes: MapChanges,
  arrivals: readonly Placement[],
  nodeCount: number,
): Pick<MapNode, 'guests' | 'others'> {
  const residents = [...model.index(clusterId).guestsOn(node)].flatMap((id) =>
    placementOf(model, id, changes),
  );
  const placements = [...arrivals, ...residents].sort(
    (a, b) =>
      rank(a) - rank(b) ||
      (b.guest.maxMemoryBytes ?? 0) - (a.guest.maxMemoryBytes ?? 0) ||
      a.guest.vmid - b.guest.vmid,
  );
  const affectedCount = placements.filter((placement) => rank(placement) < ranks.running).length;
  const limit = Math.max(
    namedGuestLimit(nodeCount),
    Math.min(affectedCount, maxAffected[isCrowded(nodeCount) ? 'crowded' : 'normal']),
  );
  const named = placements.slice(0, limit).map((placement) => toMapGuest(model, placement));
  const others = placements.slice(limit);
  const added = changes.nodes?.get(node)?.added;
  return {
    guests: added === undefined || added.count === 0 ? named : [newGuests(added), ...named],
    others:
      others.length === 0
        ? null
        : {
            label: (limit === 0 ? messages.guests : messages.more)({ count: others.length }),
            action: { kind: 'open', id: model.nodeId(clusterId, node), tab: 'guests' },
            markers: others.slice(0, maxMarkers).map(({ guest, state, role }) => ({
              // A filled marker would look like a real problem.
              tone: role === 'actual' ? state.tone : 'busy',
              hint: messages.guestState({ guest: guestLabel(guest), state: state.label }),
            })),
          },
  };
}

function placementOf(model: FleetModel, id: string, changes: MapChanges): Placement[] {
  const guest = model.guest(id);
  const actual = displayedState(model, id);
  if (guest === undefined || actual === undefined || guest.template) return [];
  const change = changes.guests.get(guest.vmid);
  // A real problem is shown as real, also within a prediction.
  if (change === undefined || actual.tone === 'fail')
    return [{ id, guest, role: 'actual', state: withHealthyTone(actual), change }];
  const role = change.to === null || change.to === guest.node ? 'predicted' : 'leaving';
  return [{ id, guest, role, state: change.state, change }];
}

const ranks = { problem: 0, moving: 1, running: 2, stopped: 3 };

function rank({ state, change }: Placement): number {
  if (state.tone === 'fail' || state.tone === 'warn') return ranks.problem;
  if (change !== undefined) return ranks.moving;
  return state.tone === 'off' ? ranks.stopped : ranks.running;
}

function toMapGuest(model: FleetModel, placement: Placement): MapGuest {
  const { id, guest, role, state, change } = placement;
  return {
    id,
    menuTags: menuTags(model, id),
    name: nameOf(guest),
    note: noteOf(placement),
    description: joinSentences(
      `${messages.guestState({ guest: guestLabel(guest), state: state.label })}.`,
      role === 'actual' && change !== undefined ? `${change.state.label}.` : null,
      change?.state.explanation ?? null,
    ),
    icon: role === 'leaving' ? 'arrow-right' : state.icon,
    tone: state.tone,
    role,
  };
}

function nameOf(guest: Guest): string {
  const name = guest.name ? plainText(guest.name, 60) : guestLabel(guest);
  return mayBeTestCopy(guest) ? messages.testCopy({ name }) : name;
}

function noteOf({ guest, role, state, change }: Placement): string {
  const bytes = expectedMemoryBytes(guest);
  if (role === 'arriving') {
    if (state.tone === 'neutral') return messages.notStarted();
    return bytes === null || state.tone !== 'busy'
      ? state.shortLabel
      : messages.addedMemory({ size: formatBytes(bytes) });
  }
  if (change !== undefined)
    return change.to === null ? change.state.shortLabel : messages.toNode({ node: nameText(change.to) });
  // Like the node's bar, a guest that stays shows the memory that it uses.
  return state.tone === 'ok' && guest.memoryBytes !== null
    ? formatBytes(guest.memoryBytes)
    : state.shortLabel;
}

function newGuests({ count, memoryBytes }: { count: number; memoryBytes: number }): MapGuest {
  const name = messages.newGuests({ count });
  const note = messages.addedMemory({ size: formatBytes(memoryBytes) });
  return {
    id: null,
    menuTags: '',
    name,
    note,
    description: name,
    icon: 'add',
    tone: 'busy',
    role: 'arriving',
  };
}
