import type { AuditJournal } from '../../../../src/aggregator/audit/auditJournal.ts';
import { IntentService } from '../../../../src/aggregator/changes/intentService.ts';
import type { DeletionStore } from '../../../../src/aggregator/store/deletionRepository.ts';
import type { IntentStore } from '../../../../src/aggregator/store/intentStore.ts';
import type { RunStore, RunWithItems } from '../../../../src/aggregator/store/runRepository.ts';
import { nullLogger } from '../../../../src/base/logger.ts';
import { type FakeClock, settle } from '../../../support/fakeClock.ts';
import { actorNamed, type FakeCluster, settingsWith } from './fakeCluster.ts';
import type { MemoryJournal, MemoryStore } from './memoryStore.ts';

/**
 * Simulates a process that is killed before or right after its nth I/O call. From then on, nothing that it awaits
 * ever resolves.
 */
export class Mortal {
  #left: number;
  readonly #diesAfter: boolean;
  isDead = false;

  constructor(contacts: number, diesAfter: boolean) {
    this.#left = contacts;
    this.#diesAfter = diesAfter;
  }

  readonly touch = async <T>(contact: () => Promise<T>): Promise<T> => {
    if (this.isDead) return forever();
    this.#left -= 1;
    if (this.#left >= 0) return contact();
    this.isDead = true;
    if (this.#diesAfter) await contact().catch(() => undefined);
    return forever();
  };

  /** Returns a proxy that routes every method call through {@link touch}. */
  wrap<T extends object>(inner: T): T {
    return new Proxy(inner, {
      get: (from, name) => {
        const value: unknown = Reflect.get(from, name);
        if (typeof value !== 'function') return value;
        return (...args: unknown[]) => this.touch(() => Promise.resolve(Reflect.apply(value, from, args)));
      },
    });
  }
}

function forever<T>(): Promise<T> {
  return new Promise<T>(() => undefined);
}

/** The state that outlives a process. */
export interface World {
  readonly cluster: FakeCluster;
  readonly store: MemoryStore;
  readonly journal: MemoryJournal;
  readonly clock: FakeClock;
}

/** Starts a process on the shared state. With a {@link Mortal}, it can be killed. */
export function startProcess(
  owner: string,
  world: World,
  mortal: Mortal | null = null,
  taskPauseMs = 1_000,
): IntentService {
  const wrap = <T extends object>(inner: T): T => (mortal === null ? inner : mortal.wrap(inner));
  const store: IntentStore = {
    plans: wrap(world.store.plans),
    runs: wrap<RunStore>(world.store.runs),
    deletions: wrap<DeletionStore>(world.store.deletions),
  };
  const journal = wrap<AuditJournal>(world.journal);
  return new IntentService({
    mayAct: () => Promise.resolve(true),
    actorOfKey: (_keyId, name) => Promise.resolve(actorNamed(name)),
    clusters: [
      {
        key: world.cluster.key,
        endpointIds: world.cluster.endpointIds,
        users: world.cluster.users,
        api: wrap(world.cluster.api),
        destroyer: wrap(world.cluster.destroyer),
      },
    ],
    store,
    journal,
    settings: () => Promise.resolve(settingsWith()),
    clock: world.clock,
    logger: nullLogger,
    taskPauseMs,
    owner,
  });
}

interface KilledOptions {
  readonly contacts: number;
  readonly diesAfter: boolean;
  /** Number of cleanup rounds that the second process runs, 15s apart. */
  readonly rounds: number;
  readonly taskPauseMs?: number;
}

/** Starts work in a process that dies after a number of I/O calls, then lets another take over. */
export async function runKilledScenario(
  world: World,
  { contacts, diesAfter, rounds, taskPauseMs }: KilledOptions,
  begin: (service: IntentService) => Promise<unknown>,
): Promise<{ readonly died: boolean; readonly world: World; readonly run: RunWithItems | null }> {
  const { clock, store } = world;
  const mortal = new Mortal(contacts, diesAfter);
  void begin(startProcess('first', world, mortal, taskPauseMs)).catch(() => undefined);
  await settle();
  await clock.advance(30_000);
  const second = startProcess('second', world, null, taskPauseMs);
  for (let round = 0; round < rounds; round += 1) {
    await clock.advance(15_000);
    void second.cleanup.round();
  }
  // Audit log entries that were never completed count as orphaned after this time.
  await clock.advance(10 * 60_000);
  void second.cleanup.round();
  await clock.advance(10_000);
  return { died: mortal.isDead, world, run: await store.runs.find('run-1') };
}
