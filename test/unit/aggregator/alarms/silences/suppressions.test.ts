import assert from 'node:assert/strict';
import { AcknowledgementCleaner } from '../../../../../src/aggregator/alarms/silences/acknowledgementCleaner.ts';
import { SuppressionPublisher } from '../../../../../src/aggregator/alarms/silences/suppressionPublisher.ts';
import type {
  SharedAcknowledgement,
  Silence,
} from '../../../../../src/contract/model/alarms/acknowledgement.ts';
import { weekdays } from '../../../../../src/contract/model/alarms/silenceSchedule.ts';
import { WatchedCluster } from '../../../../support/alarmSimulation/watchedCluster.ts';

const minuteMs = 60_000;

/** A store in memory, so that the fake clock controls all timing. */
function createStore() {
  const rows = {
    acknowledgements: [] as SharedAcknowledgement[],
    silences: [] as Silence[],
    isWritable: true,
  };
  const journal: unknown[] = [];
  const store = {
    acknowledgements: {
      list: async () => new Map([['sim', [...rows.acknowledgements]]]),
      async end(_cluster: string, alarm: string, atMs: number) {
        if (!rows.isWritable) throw new Error('disk full');
        const index = rows.acknowledgements.findIndex((row) => row.alarm === alarm && row.atMs === atMs);
        return index >= 0 && rows.acknowledgements.splice(index, 1).length > 0;
      },
    },
    silences: {
      listSilences: async () => new Map([['sim', [...rows.silences]]]),
      listMarks: async () => new Map(),
    },
    dismissals: { list: async () => new Map() },
    audit: {
      begin: async ({ details }: { details?: unknown }) => String(journal.push(details)),
      complete: async () => undefined,
    },
  };
  return { rows, journal, store };
}

describe('acknowledgements, silences and marks on a watched cluster', () => {
  let sim: WatchedCluster;
  let stored: ReturnType<typeof createStore>;
  let publisher: SuppressionPublisher;
  let cleaner: AcknowledgementCleaner;
  let node: string;

  beforeEach(async () => {
    sim = new WatchedCluster({ nodes: 5, guests: 10, ha: 0 });
    stored = createStore();
    const common = { store: stored.store, clock: sim.clock, logger: sim.logger };
    publisher = new SuppressionPublisher({ ...common, clusters: [], collector: sim.collector });
    cleaner = new AcknowledgementCleaner({ ...common, alarms: sim.engine, publisher });
    node = sim.nodes[4] ?? assert.fail();
    await sim.startNotifying();
    await sim.run(30_000);
  });
  afterEach(async () => {
    cleaner.dispose();
    publisher.dispose();
    await sim.dispose();
  });

  const setPower = (isOn: boolean): void =>
    sim.command((world, nowMs) => world.setNodePower(node, isOn, nowMs));
  const lost = () => sim.alarms('nodeLost')[0];
  const note = () => ({ by: 'mira', atMs: sim.clock.now(), comment: 'PSU ordered', expiresAtMs: null });

  /** Cuts the node's power, and stores an acknowledgement as another aggregator would. */
  async function loseAndAcknowledge(change: Partial<SharedAcknowledgement> = {}): Promise<void> {
    setPower(false);
    await sim.run(30_000);
    const { id, severity, guests } = lost() ?? assert.fail('no alarm');
    const vmids = guests.map(({ vmid }) => vmid);
    stored.rows.acknowledgements.push({ alarm: id, severity, guests: vmids, ...note(), ...change });
    await sim.run(10_000);
    assert.partialDeepStrictEqual(lost(), {
      severity: 'critical',
      acknowledgement: { comment: 'PSU ordered' },
    });
  }

  it('ends an acknowledgement with its alarm, and journals that', async () => {
    await loseAndAcknowledge();
    setPower(true);
    await sim.run(3 * minuteMs);
    assert.deepEqual(stored.rows.acknowledgements, []);
    assert.deepEqual(stored.journal, [{ acknowledged_by: 'mira', reason: 'alarm_ended' }]);
  });

  it('applies a repeating silence only during its window', async () => {
    const timeIn = (minutes: number): string =>
      new Date(sim.clock.now() + minutes * minuteMs).toISOString().slice(11, 16);
    const repeat = { days: [...weekdays], from: timeIn(2), to: timeIn(4), timeZone: 'UTC', untilMs: null };
    stored.rows.silences.push({
      id: 'nightly',
      node,
      vmid: null,
      storage: null,
      kind: null,
      startsAtMs: sim.clock.now(),
      repeat,
      ...note(),
    });
    setPower(false);
    const states = [];
    for (const minutes of [0.5, 2, 2]) {
      await sim.run(minutes * minuteMs);
      states.push(lost()?.acknowledgement !== null);
    }
    assert.deepEqual(states, [false, true, false]);
    assert.ok((publisher.forCluster('sim').silences[0]?.startsAtMs ?? 0) > sim.clock.now());
  });

  it('keeps an acknowledgement while the cluster is unreachable', async () => {
    await loseAndAcknowledge();
    sim.faults.set({ kind: 'down' });
    await sim.run(3 * minuteMs);
    assert.equal(sim.alarms('unreachable')[0]?.acknowledgement, null);
    sim.faults.set({ kind: 'none' });
    await sim.run(2 * minuteMs);
    assert.equal(lost()?.acknowledgement?.by, 'mira');
  });

  it('does not cover the next outage, even if the acknowledgement cannot be deleted', async () => {
    await loseAndAcknowledge();
    stored.rows.isWritable = false;
    setPower(true);
    await sim.run(3 * minuteMs);
    setPower(false);
    await sim.run(30_000);
    assert.equal(lost()?.acknowledgement, null);
    stored.rows.isWritable = true;
    await sim.run(15_000);
    assert.deepEqual(stored.rows.acknowledgements, []);
  });

  it('ends an acknowledgement when it expires', async () => {
    await loseAndAcknowledge({ expiresAtMs: sim.clock.now() + 2 * minuteMs });
    await sim.run(2 * minuteMs);
    assert.equal(lost()?.acknowledgement, null);
    assert.deepEqual(stored.journal, [{ acknowledged_by: 'mira', reason: 'expired' }]);
  });

  it('sends nothing during a silence, and reports the outage when the silence expires', async () => {
    const nowMs = sim.clock.now();
    const criteria = { node, vmid: null, storage: null, kind: null };
    stored.rows.silences.push({
      id: 's',
      ...criteria,
      ...note(),
      startsAtMs: nowMs,
      expiresAtMs: nowMs + 3 * minuteMs,
    });
    await sim.run(10_000);
    setPower(false);
    await sim.run(2 * minuteMs);
    assert.partialDeepStrictEqual(lost(), { severity: 'critical', acknowledgement: { silenceId: 's' } });
    assert.deepEqual(sim.notifications, []);
    await sim.run(2 * minuteMs);
    assert.equal(sim.notifications.length, 1);
  });

  it('reports the guests that are down on a node that is marked in the configuration', async () => {
    publisher.setConfiguredClusters([{ name: 'sim', intentionallyOff: { nodes: [node] } }]);
    const running = sim.guestsOn(node).filter(({ status }) => status === 'running');
    assert.notEqual(running.length, 0);
    setPower(false);
    await sim.run(10 * minuteMs);
    assert.deepEqual(
      lost()?.guests.map(({ vmid }) => vmid),
      running.map(({ vmid }) => vmid).sort((a, b) => a - b),
    );
  });

  it('sends nothing for a marked node whose guests were stopped first, until the mark is removed', async () => {
    publisher.setConfiguredClusters([{ name: 'sim', intentionallyOff: { nodes: [node] } }]);
    for (const { vmid, type, status } of sim.guestsOn(node))
      if (status === 'running') await sim.post('operator', `/nodes/${node}/${type}/${vmid}/status/stop`);
    await sim.run(5 * minuteMs);
    setPower(false);
    await sim.run(10 * minuteMs);
    assert.deepEqual(
      sim.alarms().filter(({ severity }) => severity !== 'info'),
      [],
    );
    assert.deepEqual(sim.notifications, []);
    publisher.setConfiguredClusters([]);
    await sim.run(30_000);
    assert.equal(lost()?.subject, node);
  });
});
