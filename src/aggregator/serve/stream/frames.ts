import {
  type FleetStreamEventName,
  type FleetStreamEvents,
  fleetStreamSchemas,
  formatEventId,
} from '../../../contract/fleet/stream.ts';
import {
  emptyRecords,
  type FleetPart,
  type FleetRecords,
  type FleetSnapshot,
} from '../../../contract/model/fleet.ts';
import { toWire } from '../../../contract/wireNames.ts';
import { serializeSnapshot } from '../serializeSnapshot.ts';

/** Encodes the server-sent events of the fleet stream. */

/** Encodes one event as a buffer that can be written to any number of sockets. */
export function eventFrame<Name extends FleetStreamEventName>(
  name: Name,
  data: FleetStreamEvents[Name],
): Buffer {
  // Serialized JSON contains no line breaks, so one data line is enough.
  return Buffer.from(
    `${eventHeader(name, data)}${JSON.stringify(toWire(fleetStreamSchemas[name], data))}\n\n`,
  );
}

/** Yields the `snapshot` event in chunks. Nothing else may be written between them. */
export function* snapshotFrames(snapshot: FleetSnapshot): Generator<Buffer, void> {
  yield Buffer.from(eventHeader('snapshot', snapshot));
  for (const text of serializeSnapshot(snapshot)) yield Buffer.from(text);
  yield Buffer.from('\n\n');
}

/** The number of records per `part` event, about 100 kB, so that neither server nor client blocks for long. */
const recordsPerPart = 200;

/** The record lists in the order in which they are sent. The cluster record comes last. */
const recordLists = ['nodes', 'groups', 'rules', 'resources', 'storages', 'guests'] as const;

/** Splits the records of one cluster into the parts in which they are sent. */
export function* splitIntoParts(
  records: FleetRecords,
): Generator<Pick<FleetPart, 'isLast' | 'records'>, void> {
  let part = emptyRecords();
  let count = 0;
  for (const name of recordLists) {
    const list: readonly unknown[] = records[name];
    for (let at = 0; at < list.length; ) {
      const slice = list.slice(at, at + recordsPerPart - count);
      (part[name] as unknown[]) = slice;
      at += slice.length;
      count += slice.length;
      if (count < recordsPerPart) continue;
      yield { isLast: false, records: part };
      part = emptyRecords();
      count = 0;
    }
  }
  yield { isLast: true, records: { ...part, clusters: records.clusters } };
}

/** Yields all records of one cluster as `part` events. */
export function* partFrames(
  position: { readonly epoch: string; readonly seq: number },
  cluster: string,
  records: FleetRecords,
): Generator<Buffer, void> {
  for (const part of splitIntoParts(records)) yield eventFrame('part', { ...position, cluster, ...part });
}

/** Encodes how many milliseconds a client should wait before reconnecting. */
export function retryFrame(retryMs: number): Buffer {
  return Buffer.from(`retry: ${retryMs}\n\n`);
}

function eventHeader(
  name: FleetStreamEventName,
  { epoch, seq }: { readonly epoch: string; readonly seq: number },
): string {
  return `id: ${formatEventId(epoch, seq)}\nevent: ${name}\ndata: `;
}
