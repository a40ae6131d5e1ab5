import assert from 'node:assert/strict';
import { GuestConfigCache } from '../../../../../src/aggregator/collect/guestConfigs/guestConfigCache.ts';
import { GuestReadThrottle } from '../../../../../src/aggregator/collect/guestConfigs/guestReadThrottle.ts';
import { CapabilityTracker } from '../../../../../src/aggregator/collect/placement/capabilityTracker.ts';
import { LocalResourceTracker } from '../../../../../src/aggregator/collect/placement/localResourceTracker.ts';
import type { FleetRecords } from '../../../../../src/contract/model/fleet.ts';
import { emptyRecords } from '../../../../../src/contract/model/fleet.ts';
import type { Guest } from '../../../../../src/contract/model/guests/guest.ts';
import { FakeClock, settle } from '../../../../support/fakeClock.ts';
import {
  buildCluster,
  buildError,
  buildGuest,
  buildNode,
  buildStorage,
} from '../../../../support/fleetBuilders.ts';
import { failure, never } from '../harness.ts';

const minute = 60_000;

function snapshot(guests: readonly Guest[], change: Partial<FleetRecords> = {}): FleetRecords {
  return {
    ...emptyRecords(),
    clusters: [buildCluster()],
    nodes: ['pve1', 'pve2'].map((name) => buildNode(name)),
    guests: [...guests],
    ...change,
  };
}

/** Twenty HA guests, alternating between pve1 and pve2. */
const many = Array.from({ length: 20 }, (_, index) =>
  buildGuest(101 + index, { node: index % 2 === 0 ? 'pve1' : 'pve2' }),
);

/** A tracker over a fake Proxmox whose responses the test defines. */
class Fixture {
  readonly clock = new FakeClock();
  readonly calls: string[] = [];
  changes = 0;
  running = 0;
  maxRunning = 0;
  answer: (path: string) => unknown = () => ({
    digest: 'd',
    scsi0: 'local-lvm:vm-1-disk-0',
    rootfs: 'local-zfs:subvol-1',
  });
  readonly #cache: GuestConfigCache;
  readonly tracker: LocalResourceTracker;

  constructor(throttle = new GuestReadThrottle()) {
    this.#cache = new GuestConfigCache({
      get: (path) => this.#get(path),
      clock: this.clock,
      random: () => 0.5,
      throttle,
    });
    this.tracker = new LocalResourceTracker(
      this.#cache,
      { replicas: new Map(), ensure: async () => undefined },
      {
        onGuestsChanged: () => {
          this.changes += 1;
        },
        onRecordsChanged: () => undefined,
      },
    );
  }

  enable(): void {
    this.tracker.setEnabled(true);
    this.#cache.setEnabled(true);
  }

  dispose(): void {
    this.#cache.dispose();
    this.tracker.dispose();
  }

  async #get(path: string): Promise<unknown> {
    this.calls.push(path);
    // The nodes' capabilities have their own limits and tests.
    if (!path.endsWith('/config')) return null;
    this.running += 1;
    this.maxRunning = Math.max(this.maxRunning, this.running);
    try {
      const answer = await this.answer(path);
      if (answer instanceof Error) throw answer;
      return answer;
    } finally {
      this.running -= 1;
    }
  }

  get configs(): string[] {
    return this.calls.filter((path) => path.endsWith('/config'));
  }

  get known(): number[] {
    return [...this.tracker.known.entries.keys()].sort();
  }

  /** Advances the clock and returns the configurations requested since the last call. */
  async readIn(ms: number): Promise<string[]> {
    await this.clock.advance(ms);
    const { configs } = this;
    this.calls.length = 0;
    return configs;
  }
}

describe('local resource tracking', () => {
  let fixture: Fixture;
  beforeEach(() => {
    fixture = new Fixture();
  });
  afterEach(() => fixture.dispose());

  it('reads a node that joins while the reads of the others hang, and repeats none of those', async () => {
    const paths: string[] = [];
    const get = (path: string) => {
      paths.push(path);
      return never;
    };
    const capabilities = new CapabilityTracker(get, fixture.clock, () => undefined);
    for (const nodes of [['pve1'], ['pve1'], ['pve1', 'pve2'], ['pve1', 'pve2']]) {
      capabilities.poll(snapshot([], { nodes: nodes.map((name) => buildNode(name)) }));
      await settle();
    }
    assert.ok(paths.some((path) => path.startsWith('/nodes/pve2/network')));
    assert.deepEqual(paths, [...new Set(paths)]);
  });

  it('reads each HA guest once, after it is enabled', async () => {
    fixture.tracker.update(
      snapshot([
        buildGuest(101),
        buildGuest(102, { kind: 'lxc', node: 'pve2' }),
        buildGuest(103, { haManaged: 'notManaged' }),
        buildGuest(104, { haManaged: 'unknown' }),
        buildGuest(105, { node: null }),
      ]),
    );
    assert.deepEqual(await fixture.readIn(minute), []);
    fixture.enable();
    assert.deepEqual(await fixture.readIn(minute), [
      '/nodes/pve1/qemu/101/config',
      '/nodes/pve2/lxc/102/config',
    ]);
    assert.deepEqual(fixture.known, [101, 102]);
  });

  it('also reads other guests while a storage problem may affect them', async () => {
    const guests = [
      buildGuest(101, { haManaged: 'notManaged' }),
      buildGuest(102, { haManaged: 'notManaged', status: 'stopped' }),
      buildGuest(103, { haManaged: 'notManaged', node: 'pve2' }),
      buildGuest(104, { haManaged: 'notManaged', node: 'pve2', status: 'io-error' }),
    ];
    const backups = buildStorage('pbs', { node: null, content: ['backup'], usedRatio: 1 });
    fixture.enable();
    fixture.tracker.update(
      snapshot(guests, { storages: [backups, buildStorage('local-lvm', { usedRatio: 0.9 })] }),
    );
    await fixture.readIn(minute);
    assert.deepEqual(fixture.known, [101, 104]);
    fixture.tracker.update(snapshot(guests, { storages: [backups, buildStorage('local-lvm')] }));
    assert.deepEqual(fixture.known, [104]);
  });

  it('reads running HA guests first and without pauses, and reports its progress', async () => {
    const answers: ((config: object) => void)[] = [];
    fixture.answer = (path) =>
      path.endsWith('/config') ? new Promise((resolve) => answers.push(resolve)) : [];
    fixture.enable();
    fixture.tracker.update(snapshot([buildGuest(100, { status: 'stopped' }), ...many]));
    assert.deepEqual([fixture.configs.length, fixture.tracker.progress], [2, { loaded: 0, total: 21 }]);
    answers.shift()?.({ digest: '' });
    await settle();
    assert.deepEqual([fixture.configs.length, fixture.tracker.progress], [3, { loaded: 1, total: 21 }]);
    while (answers.length > 0) {
      answers.shift()?.({ digest: '' });
      await settle();
    }
    assert.deepEqual(
      [fixture.configs.at(-1), fixture.tracker.progress],
      ['/nodes/pve1/qemu/100/config', undefined],
    );
  });

  it('reads a requested guest again once its configuration is 30s old', async () => {
    fixture.tracker.update(snapshot(many));
    await fixture.tracker.ensure([101], 1_500);
    await fixture.readIn(31_000);
    await fixture.tracker.ensure([101], 1_500);
    assert.deepEqual(fixture.configs, ['/nodes/pve1/qemu/101/config']);
  });

  it('limits concurrency and request rate after the first read', async () => {
    fixture.enable();
    fixture.tracker.update(snapshot(many));
    await fixture.readIn(minute);
    let release: () => void = () => undefined;
    const held = new Promise<void>((resolve) => {
      release = resolve;
    });
    fixture.answer = async () => {
      await held;
      return { digest: '' };
    };
    fixture.tracker.invalidateGuests(many.map(({ vmid }) => vmid));
    await fixture.clock.advance(minute);
    assert.equal(fixture.configs.length, 4);
    release();
    await fixture.clock.advance(200);
    assert.ok(fixture.configs.length <= 4 + 6, String(fixture.configs.length));
    await fixture.clock.advance(2_000);
    assert.equal(fixture.configs.length, 20);
    assert.equal(fixture.known.length, 20);
  });

  it('reads a guest again after 30 minutes, a migration or a configuration change', async () => {
    fixture.enable();
    fixture.tracker.update(snapshot([buildGuest(101), buildGuest(102)]));
    assert.equal((await fixture.readIn(26 * minute)).length, 2);
    assert.equal((await fixture.readIn(8 * minute)).length, 2);
    fixture.tracker.update(snapshot([buildGuest(101, { node: 'pve2' }), buildGuest(102)]));
    assert.deepEqual(await fixture.readIn(minute), ['/nodes/pve2/qemu/101/config']);
    fixture.tracker.invalidateGuests([102, 999]);
    assert.deepEqual(await fixture.readIn(minute), ['/nodes/pve1/qemu/102/config']);
  });

  it('discards a response for a guest that migrated during the request', async () => {
    let answered: (config: object) => void = () => undefined;
    fixture.answer = (path) =>
      path.startsWith('/nodes/pve1/')
        ? new Promise<object>((resolve) => {
            answered = resolve;
          })
        : { digest: '', scsi0: 'new:1' };
    fixture.enable();
    fixture.tracker.update(snapshot([buildGuest(101)]));
    await settle();
    fixture.tracker.update(snapshot([buildGuest(101, { node: 'pve2' })]));
    await fixture.clock.advance(1_000);
    answered({ digest: '', scsi0: 'old:1' });
    await fixture.clock.advance(1_000);
    assert.deepEqual(
      fixture.tracker.known.entries.get(101)?.value.storages.map(({ name }) => name),
      ['new'],
    );
  });

  it('drops a guest that was removed, left HA or changed its type', async () => {
    fixture.enable();
    fixture.tracker.update(snapshot([buildGuest(101), buildGuest(102), buildGuest(103)]));
    await fixture.clock.advance(minute);
    assert.deepEqual(fixture.known, [101, 102, 103]);
    fixture.answer = () => never;
    fixture.tracker.update(
      snapshot([buildGuest(102, { haManaged: 'notManaged' }), buildGuest(103, { kind: 'lxc' })]),
    );
    assert.deepEqual(fixture.known, []);
  });

  it('keeps the cached value of a guest whose configuration fails or is malformed', async () => {
    fixture.enable();
    fixture.tracker.update(snapshot([buildGuest(101), buildGuest(102), buildGuest(103), buildGuest(104)]));
    await fixture.readIn(minute);
    const before = fixture.tracker.known.entries.get(102);
    fixture.answer = (path) => {
      if (path.includes('/102/')) return failure('forbidden', 'Permission check failed', 403);
      if (path.includes('/103/')) return { digest: '', scsi0: 7 };
      return { digest: '', scsi0: 'ceph:1' };
    };
    fixture.tracker.invalidateGuests([101, 102, 103, 104]);
    assert.equal((await fixture.readIn(10_000)).length, 4);
    const storages = (vmid: number) => fixture.tracker.known.entries.get(vmid)?.value.storages[0]?.name;
    assert.deepEqual([101, 102, 103, 104].map(storages), ['ceph', 'local-lvm', 'local-lvm', 'ceph']);
    assert.equal(fixture.tracker.known.entries.get(102), before);
  });

  it('backs off from a failing guest', async () => {
    fixture.answer = () => failure('httpError', 'no', 500);
    fixture.enable();
    fixture.tracker.update(snapshot([buildGuest(101)]));
    const tries = [
      await fixture.readIn(5 * minute),
      await fixture.readIn(60 * minute),
      await fixture.readIn(60 * minute),
    ];
    assert.ok((tries[0]?.length ?? 0) >= 3);
    assert.ok((tries[2]?.length ?? 0) <= 3, String(tries[2]?.length));
    assert.deepEqual(fixture.known, []);
  });

  it('backs off from an unresponsive node and continues with the others', async () => {
    fixture.answer = (path) => (path.startsWith('/nodes/pve2/') ? failure('timeout') : { digest: '' });
    fixture.enable();
    fixture.tracker.update(snapshot(many));
    const requested = await fixture.readIn(10_000);
    assert.equal(requested.filter((path) => path.startsWith('/nodes/pve1/')).length, 10);
    assert.ok(requested.filter((path) => path.startsWith('/nodes/pve2/')).length <= 4);
    fixture.answer = () => ({ digest: '' });
    await fixture.clock.advance(3 * minute);
    assert.equal(fixture.known.length, 20);
  });

  it('skips offline nodes, unreachable clusters and clusters that reject the credential', async () => {
    fixture.enable();
    const nodes = [buildNode('pve1'), buildNode('pve2', { online: false })];
    fixture.tracker.update(snapshot([buildGuest(101, { node: 'pve2' })], { nodes }));
    assert.deepEqual(await fixture.readIn(10 * minute), []);
    const broken = buildCluster('prod', { freshness: { error: buildError() } });
    fixture.tracker.update(snapshot([buildGuest(101)], { clusters: [broken] }));
    assert.deepEqual(await fixture.readIn(10 * minute), []);
    fixture.answer = () => failure('unauthorized', 'no', 401);
    fixture.tracker.update(snapshot(many));
    assert.ok((await fixture.readIn(5_000)).length <= 4);
  });

  it('reads requested guests while disabled, and waits for them', async () => {
    fixture.tracker.update(snapshot(many));
    const requested = fixture.tracker.ensure([101, 103, 999], 1_500);
    await settle();
    await requested;
    assert.deepEqual(await fixture.readIn(0), ['/nodes/pve1/qemu/101/config', '/nodes/pve1/qemu/103/config']);
    assert.deepEqual(fixture.known, [101, 103]);
    await fixture.tracker.ensure([101, 103], 1_500);
    assert.deepEqual(await fixture.readIn(minute), []);
    assert.ok(fixture.maxRunning <= 5);
  });

  it('does not wait past the timeout, or for guests that cannot be read', async () => {
    fixture.answer = () => never;
    fixture.tracker.update(snapshot(many));
    let isOver = false;
    const requested = fixture.tracker.ensure([101], 1_500).then(() => {
      isOver = true;
    });
    await fixture.clock.advance(1_400);
    assert.equal(isOver, false);
    await fixture.clock.advance(200);
    await requested;
    const off = new Fixture();
    off.tracker.update(snapshot([buildGuest(101)], { nodes: [buildNode('pve1', { online: false })] }));
    await off.tracker.ensure([101], 1_500);
    assert.deepEqual(off.configs, []);
  });

  it('notifies once per batch, and not after disposal', async () => {
    fixture.enable();
    fixture.tracker.update(snapshot(many));
    await fixture.clock.advance(minute);
    // One notification when all are read. Until then, the polling rounds pick up partial results.
    assert.equal(fixture.changes, 1);
    const before = fixture.changes;
    fixture.tracker.invalidateGuests([101]);
    fixture.dispose();
    await fixture.clock.advance(60 * minute);
    assert.equal(fixture.changes, before);
    assert.equal(fixture.clock.pendingTimers, 0);
  });
});

describe('local resource tracking across many clusters', () => {
  it('reads at most one guest every 10ms in total, and fewer over the budget', async () => {
    for (const [slowdown, perSecond] of [
      [1, 100],
      [2, 50],
    ] as const) {
      const pace = new GuestReadThrottle(() => slowdown);
      const all = Array.from({ length: 20 }, () => new Fixture(pace));
      for (const fixture of all) {
        fixture.tracker.update(snapshot(many));
        fixture.enable();
      }
      for (const fixture of all) await fixture.readIn(1_000);
      let read = 0;
      for (const fixture of all) read += (await fixture.readIn(1_000)).length;
      assert.ok(Math.abs(read - perSecond) <= 20, `${read} in a second`);
      for (const fixture of all) fixture.dispose();
    }
  });
});
