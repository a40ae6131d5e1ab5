import type { FleetRecords } from '../../../src/contract/model/fleet.ts';
import type { HistoryEntry } from '../../../src/contract/model/history.ts';
import { FleetModel, type ModelConnection } from '../../../src/domain/fleet/fleetModel.ts';
import { FakeClock } from '../../support/fakeClock.ts';
import { buildEvent, builtAtMs, FakeConnection } from '../../support/fleetBuilders.ts';

/** A fleet model with fake connections and a fake clock. */
export interface ModelFixture {
  readonly clock: FakeClock;
  readonly model: FleetModel;
  readonly connections: Readonly<Record<string, FakeConnection>>;
}

/** Creates a model with one connection per entry. `null` creates a connection that has not reported any data. */
export function openModel(
  fleets: Readonly<Record<string, Partial<FleetRecords> | null>>,
  overrides: Partial<Omit<ModelConnection, 'id' | 'connection'>> = {},
): ModelFixture {
  const clock = new FakeClock(builtAtMs);
  const model = new FleetModel(clock);
  const connections = Object.fromEntries(
    Object.entries(fleets).map(([id, records]) => [id, new FakeConnection(records)]),
  );
  model.setConnections(
    Object.entries(connections).map(([id, connection]) => ({
      id,
      name: id,
      kind: 'aggregator',
      tls: null,
      ...overrides,
      connection,
    })),
  );
  return { clock, model, connections };
}

/** Returns the connection of a fixture that has only one. */
export function onlyConnection(fixture: ModelFixture): FakeConnection {
  const [connection] = Object.values(fixture.connections);
  if (connection === undefined) throw new Error('the fixture has no connection');
  return connection;
}

/** Builds an event for a change of guest 101's state or node some minutes ago. The default node is pve3. */
export function guestEvent(
  minutes: number,
  from: string,
  to: string,
  fromNode = 'pve3',
  node = fromNode,
): HistoryEntry {
  const atMs = builtAtMs - minutes * 60_000;
  return buildEvent({ kind: 'guest', subject: 'guest:101', vmid: 101, atMs, from, fromNode, to, node });
}

/** Builds the same event for the guest's HA resource. */
export function haEvent(...args: Parameters<typeof guestEvent>): HistoryEntry {
  return { ...guestEvent(...args), kind: 'service', subject: 'vm:101' };
}
