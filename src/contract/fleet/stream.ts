import { type AlarmUpdate, alarmUpdateSchema } from '../model/alarms/alarmUpdate.ts';
import {
  type FleetBegin,
  type FleetDelta,
  type FleetHeartbeat,
  type FleetPart,
  type FleetSnapshot,
  fleetBeginSchema,
  fleetDeltaSchema,
  fleetHeartbeatSchema,
  fleetPartSchema,
  fleetSnapshotSchema,
} from '../model/fleet.ts';

/**
 * The events of `GET /fleet/stream`. Each has `id: <epoch>.<seq>`. A client that reconnects with `Last-Event-ID`
 * receives the missed deltas if the server still has them, and otherwise a new snapshot. Comments (`: keepalive`) can
 * occur between events.
 */
export interface FleetStreamEvents {
  readonly snapshot: FleetSnapshot;
  /** `begin` and `part` replace `snapshot` for a client that requests them with {@link snapshotHeader}. */
  readonly begin: FleetBegin;
  readonly part: FleetPart;
  readonly delta: FleetDelta;
  readonly heartbeat: FleetHeartbeat;
  /** Sent for each cluster once it has been evaluated, on every connection, and whenever its alarms change. */
  readonly alarms: AlarmUpdate & { readonly epoch: string; readonly seq: number };
}

/** The header with which a client selects the snapshot format. Older servers ignore it and send a single snapshot. */
export const snapshotHeader = 'x-proxbox-snapshot';
/** The header value that requests a snapshot cluster by cluster. */
export const snapshotInParts = 'parts';

export type FleetStreamEventName = keyof FleetStreamEvents;

/** The schema of each event's data. */
export const fleetStreamSchemas = {
  snapshot: fleetSnapshotSchema,
  begin: fleetBeginSchema,
  part: fleetPartSchema,
  delta: fleetDeltaSchema,
  heartbeat: fleetHeartbeatSchema,
  alarms: alarmUpdateSchema,
} as const satisfies Record<FleetStreamEventName, unknown>;

/** Formats a stream position for the `id:` field. */
export function formatEventId(epoch: string, seq: number): string {
  return `${epoch}.${seq}`;
}

/** Parses an ID from {@link formatEventId}. Returns `null` if it is invalid. */
export function parseEventId(text: string | undefined): { epoch: string; seq: number } | null {
  const match = /^([\w-]{1,64})\.(\d{1,15})$/.exec(text ?? '');
  if (match?.[1] === undefined || match[2] === undefined) return null;
  return { epoch: match[1], seq: Number(match[2]) };
}
