import { setTimeout as pause } from 'node:timers/promises';
import { splitIntoParts } from '../../src/aggregator/serve/stream/frames.ts';
import { systemClock } from '../../src/base/clock.ts';
import { FleetModel } from '../../src/domain/fleet/fleetModel.ts';
import { buildCluster, FakeConnection } from '../support/fleetBuilders.ts';
import { buildGuestFleet, serveGuestDetails } from '../support/guestFleet.ts';
import { createSeededRandom } from '../support/randomGuests.ts';

/** The size that the extension is designed for. */
export const size = { clusters: 100, guests: 1_000 };

/**
 * Creates a large fleet for benchmarks, which is empty until `load` is called. Its fake server responds asynchronously.
 */
export function createLargeFleet() {
  const keys = Array.from({ length: size.clusters }, (_unused, index) => `c${index}`);
  const connection = new FakeConnection();
  connection.setRecords({}, Date.now());
  serveGuestDetails(connection, undefined, (vmid, key) => `10.${key.slice(1)}.${vmid >> 8}.${vmid % 256}`);
  const random = createSeededRandom(1);
  const read = connection.read.bind(connection);
  connection.read = (...args) => pause(5).then(() => read(...args));
  const model = new FleetModel(systemClock);
  model.setConnections([{ id: 'bench', name: 'bench', kind: 'aggregator', tls: null, connection }]);
  /** Adds the records in the parts in which the aggregator's stream sends them. */
  const load = async (): Promise<void> => {
    for (const key of keys) {
      const cluster = buildCluster(key, { freshness: { lastSuccessMs: Date.now(), intervalMs: 600_000 } });
      const fleet = buildGuestFleet(key, size.guests);
      // As in a real fleet, hardly any two guests have the same name or usage, which makes sorting slower.
      const guests = fleet.guests.map((guest) => ({
        ...guest,
        name: `${guest.name}.${key}`,
        cpuRatio: random(),
        memoryBytes: Math.floor(random() * 2 ** 32),
      }));
      for (const { records } of splitIntoParts({ ...fleet, guests, clusters: [cluster] })) {
        connection.change(records, [], Date.now());
        await pause(3);
      }
    }
  };
  /** Changes the load of every third guest, one cluster at a time. */
  const changeLoad = async (): Promise<void> => {
    for (const key of keys) {
      const guests = connection.store.recordsOf(key, 'guests').filter(({ vmid }) => vmid % 3 === 0);
      const changed = guests.map((guest) => ({ ...guest, cpuRatio: ((guest.cpuRatio ?? 0) + 0.37) % 1 }));
      connection.change({ guests: changed }, [], Date.now());
      await pause(20);
    }
  };
  return { model, connection, keys, load, changeLoad };
}
