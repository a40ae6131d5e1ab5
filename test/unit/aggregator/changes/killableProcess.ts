import type { IntentCluster } from '../../../../src/aggregator/changes/facts/clusterAccess.ts';
import { IntentService } from '../../../../src/aggregator/changes/workflows/intentService.ts';
import type { AuditJournal } from '../../../../src/aggregator/store/audit/auditJournal.ts';
import type { ApprovalRequestStore } from '../../../../src/aggregator/store/repositories/approvalRequestRepository.ts';
import type { IntentStore } from '../../../../src/aggregator/store/repositories/intentStore.ts';
import type { RunStore, RunWithItems } from '../../../../src/aggregator/store/repositories/runRepository.ts';
import type { Clock } from '../../../../src/base/clock.ts';
import { nullLogger } from '../../../../src/base/logger.ts';
import { type FakeClock, settle } from '../../../support/fakeClock.ts';
import { actorNamed, type FakeCluster, settingsWith } from './fakeCluster.ts';
import type { MemoryJournal, MemoryStore } from './memoryStore.ts';

/** The methods that return cached data at once, without I/O. */
const cachedGetters: readonly PropertyKey[] = ['staticAddresses', 'knownHardware'];

/**
 * Simulates a process that is killed before or right after its nth I/O call. From then on, nothing that it awaits
 * ever resolves.
 */
export class KillSwitch {
  #remaining: number;
  #isKilledAfter: boolean;
  readonly #isCounted: (method: string) => boolean;
  isDead = false;
  /** Settles when the call after which the process was killed has ended. */
  lastCall: Promise<unknown> = Promise.resolve();

  /** @param isCounted whether calls of a method count as I/O calls. */
  constructor(ioCalls: number, isKilledAfter: boolean, isCounted: (method: string) => boolean = () => true) {
    this.#isCounted = isCounted;
    this.#remaining = ioCalls;
    this.#isKilledAfter = isKilledAfter;
  }

  /** Restarts the count of I/O calls. */
  arm(ioCalls: number, isKilledAfter: boolean): void {
    this.#remaining = ioCalls;
    this.#isKilledAfter = isKilledAfter;
  }

  readonly intercept = async <T>(ioCall: () => Promise<T>): Promise<T> => {
    if (this.isDead) return neverResolves();
    this.#remaining -= 1;
    if (this.#remaining >= 0) return ioCall();
    this.isDead = true;
    if (this.#isKilledAfter) this.lastCall = ioCall().catch(() => undefined);
    return neverResolves();
  };

  /** Returns a proxy that routes every method call through {@link intercept}. */
  wrap<T extends object>(inner: T): T {
    return new Proxy(inner, {
      get: (target, name) => {
        const value: unknown = Reflect.get(target, name);
        if (typeof value !== 'function' || cachedGetters.includes(name)) return value;
        return (...args: unknown[]) => {
          const call = () => Promise.resolve(Reflect.apply(value, target, args));
          return this.isDead || this.#isCounted(String(name)) ? this.intercept(call) : call();
        };
      },
    });
  }
}

function neverResolves<T>(): Promise<T> {
  return new Promise<T>(() => undefined);
}

/** The state that outlives a process. */
export interface World {
  readonly cluster: FakeCluster;
  readonly store: MemoryStore;
  readonly journal: MemoryJournal;
  readonly clock: FakeClock;
}

/** Starts a process on the shared state. With a {@link KillSwitch}, it can be killed. */
export function startProcess(
  owner: string,
  world: Pick<World, 'store' | 'journal'> & { readonly cluster: IntentCluster; readonly clock: Clock },
  killSwitch: KillSwitch | null = null,
  taskPollMs = 1_000,
): IntentService {
  const wrap = <T extends object>(inner: T): T => (killSwitch === null ? inner : killSwitch.wrap(inner));
  const store: IntentStore = {
    plans: wrap(world.store.plans),
    runs: wrap<RunStore>(world.store.runs),
    leases: wrap(world.store.leases),
    restoreTests: wrap(world.store.restoreTests),
    approvalRequests: wrap<ApprovalRequestStore>(world.store.approvalRequests),
  };
  const journal = wrap<AuditJournal>(world.journal);
  return new IntentService({
    hasAnyPermission: () => Promise.resolve(true),
    findActorByKey: (_keyId, name) => Promise.resolve(actorNamed(name)),
    clusters: [
      {
        key: world.cluster.key,
        endpointIds: world.cluster.endpointIds,
        users: world.cluster.users,
        api: wrap(world.cluster.api),
        deleteClient: wrap(world.cluster.deleteClient),
      },
    ],
    store,
    journal,
    settings: () => Promise.resolve(settingsWith()),
    clock: world.clock,
    logger: nullLogger,
    taskPollMs,
    owner,
  });
}

interface KilledOptions {
  readonly ioCalls: number;
  readonly isKilledAfter: boolean;
  /** Number of cleanup rounds that the second process runs, 15s apart. */
  readonly rounds: number;
  readonly taskPollMs?: number;
}

/** Starts work in a process that dies after a number of I/O calls, then lets another take over. */
export async function runKilledScenario(
  world: World,
  { ioCalls, isKilledAfter, rounds, taskPollMs }: KilledOptions,
  begin: (service: IntentService) => Promise<unknown>,
): Promise<{ readonly died: boolean; readonly world: World; readonly run: RunWithItems | null }> {
  const { clock, store } = world;
  const killSwitch = new KillSwitch(ioCalls, isKilledAfter);
  void begin(startProcess('first', world, killSwitch, taskPollMs)).catch(() => undefined);
  await settle();
  await clock.advance(30_000);
  const second = startProcess('second', world, null, taskPollMs);
  for (let round = 0; round < rounds; round += 1) {
    await clock.advance(15_000);
    void second.cleanup.runOnce();
  }
  // Audit log entries that were never completed count as orphaned after this time.
  await clock.advance(10 * 60_000);
  void second.cleanup.runOnce();
  await clock.advance(10_000);
  return { died: killSwitch.isDead, world, run: await store.runs.find('run-1') };
}
