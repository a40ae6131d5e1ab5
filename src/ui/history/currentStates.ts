import { haMasterSchema } from '../../contract/model/cluster.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import { wireValue } from '../../contract/wireNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { RecordedState } from './recordedStates.ts';

/** Returns the current state of a timeline subject, in the format of recorded events; `null` if it is unknown. */
export function currentState(model: FleetModel, entry: ClusterEntry, subject: string): RecordedState | null {
  const reason = model.staleReason(entry.id);
  const { quorum, master, fencing } = entry.record;
  if (reason === 'stale' || reason === 'neverLoaded') return null;
  if (subject === 'quorum')
    return nullIfUnknown({ kind: 'quorum', subject, state: quorum.state, node: null });
  if (reason !== null) return null;
  if (subject === 'quorumDevice')
    return nullIfUnknown({ kind: 'quorum', subject, state: quorum.device.state, node: null });
  if (subject === 'master') {
    const state = wireValue(haMasterSchema.shape.state, master.state);
    return nullIfUnknown({ kind: 'master', subject, state, node: master.node });
  }
  if (subject === 'arming')
    return fencing.state === 'unsupported'
      ? null
      : nullIfUnknown({ kind: 'arming', subject, state: fencing.state, node: null });
  if (subject.startsWith('node:')) {
    const node = model.node(model.nodeId(entry.id, subject.slice('node:'.length)));
    return node === undefined ? null : currentNodeState(subject, node);
  }
  if (subject.startsWith('guest:')) {
    const id = model.guestId(entry.id, Number(subject.slice('guest:'.length)));
    const guest = model.guest(id);
    if (guest === undefined) return null;
    const outage = guest.node === null ? undefined : model.outageOf(model.nodeId(entry.id, guest.node));
    if (outage === undefined) return currentGuestState(subject, guest);
    return outage.runningGuests.has(id)
      ? { kind: 'guest', subject, state: 'nodeLost', node: guest.node }
      : null;
  }
  const resource = model.resource(model.resourceId(entry.id, subject));
  return resource === undefined ? null : currentResourceState(subject, resource);
}

function nullIfUnknown(recorded: RecordedState): RecordedState | null {
  return recorded.state === 'unknown' || recorded.state === '' ? null : recorded;
}

/** Derives a node's state in the same way as the aggregator's event recorder. */
function currentNodeState(subject: string, node: ClusterNode): RecordedState | null {
  if (node.online === null) return null;
  const state =
    node.haState === 'fence'
      ? 'fence'
      : node.haState === 'maintenance'
        ? node.online
          ? 'maintenance'
          : 'maintenanceOff'
        : node.online
          ? 'online'
          : 'offline';
  return { kind: 'node', subject, state, node: node.name };
}

function currentGuestState(subject: string, guest: Guest): RecordedState | null {
  return nullIfUnknown({ kind: 'guest', subject, state: guest.status ?? '', node: guest.node });
}

function currentResourceState(subject: string, resource: HaResource): RecordedState | null {
  return nullIfUnknown({ kind: 'service', subject, state: resource.state ?? '', node: resource.node });
}
