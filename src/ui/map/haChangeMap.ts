import { plainText } from '../../base/text.ts';
import type { ResourceOutcome, TargetNode } from '../../contract/model/whatIf.ts';
import type { HaMove } from '../../contract/operate/consequences.ts';
import type { MapBlock } from '../../contract/pages/clusterMap.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { clusterSnapshotOf } from '../../domain/prediction/modelSnapshot.ts';
import { stateView } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { guestsBySid } from '../../ha/prediction/guestIds.ts';
import { predictTargetLoads } from '../../ha/prediction/targetLoads.ts';
import { clusterMap } from './clusterMap.ts';
import type { GuestChange } from './mapChanges.ts';
import { mapMessages as messages } from './mapMessages.ts';

/** Draws the moves that HA would make after a change to its rules or groups. Returns `null` if there are none. */
export function haChangeMap(
  model: FleetModel,
  entry: ClusterEntry,
  predicted: readonly HaMove[],
): MapBlock | null {
  const snapshot = predicted.length === 0 ? null : clusterSnapshotOf(model, entry.id);
  if (snapshot === null) return null;
  const guests = guestsBySid(snapshot.guests);
  const resources = new Map(snapshot.resources.map((resource) => [resource.sid, resource]));
  const moves = predicted.flatMap((move) => {
    const resource = resources.get(move.sid);
    return resource === undefined ? [] : { ...move, resource };
  });
  const running = moves.filter(
    ({ resource, blocker }) => blocker === null && guests.get(resource.sid)?.status !== 'stopped',
  );
  const outcomes = running.map(
    ({ resource: { sid, name, node }, to }): ResourceOutcome => ({
      sid,
      name,
      from: node,
      outcome: 'moves',
      to,
      reason: null,
    }),
  );
  const withoutDepartures = (load: TargetNode): TargetNode => {
    const freedBytes = outcomes
      .filter(({ from }) => from === load.node)
      .reduce((sum, { sid }) => sum + (guests.get(sid)?.memoryBytes ?? 0), 0);
    return {
      ...load,
      afterBytes: load.afterBytes === null ? null : Math.max(0, load.afterBytes - freedBytes),
    };
  };
  const loads = predictTargetLoads(snapshot.nodes, (sid) => guests.get(sid), new Set(), outcomes);
  return clusterMap(model, entry, {
    isPrediction: true,
    guests: new Map(
      moves.flatMap((move) => (move.resource.vmid === null ? [] : [[move.resource.vmid, changeOf(move)]])),
    ),
    nodes: new Map(loads.map((load) => [load.node, { load: withoutDepartures(load) }])),
  });
}

function changeOf({ to, blocker }: HaMove): GuestChange {
  return blocker === null
    ? { state: stateView(messages.willMove.message({ node: nameText(to) }), 'busy', 'arrow-swap', ''), to }
    : { state: stateView(messages.cannotMove, 'fail', 'error', plainText(blocker, 200)), to: null };
}
