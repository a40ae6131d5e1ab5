import assert from 'node:assert/strict';
import { toWireRun } from '../../../src/aggregator/changes/execution/runs/runView.ts';
import type { IntentCluster } from '../../../src/aggregator/changes/facts/clusterAccess.ts';
import { IntentService } from '../../../src/aggregator/changes/workflows/intentService.ts';
import { readWorkInProgress } from '../../../src/aggregator/changes/workflows/rolling/workInProgress.ts';
import type { RunItem } from '../../../src/contract/intent/run.ts';
import type { OperationStep, StepCheck } from '../../../src/contract/operate/operationRoutes.ts';
import { actorNamed, settingsWith } from '../../unit/aggregator/changes/fakeCluster.ts';
import type { MemoryJournal, MemoryStore } from '../../unit/aggregator/changes/memoryStore.ts';
import type { WatchedCluster } from '../alarmSimulation/watchedCluster.ts';

interface Environment {
  readonly cluster: WatchedCluster;
  readonly store: MemoryStore;
  readonly journal: MemoryJournal;
  settle<T>(promise: Promise<T>): Promise<T>;
}

/** A colleague's aggregator. It shares only the store with the first one. */
export class SecondAggregator {
  readonly intent: IntentService;
  readonly cluster: IntentCluster;
  readonly actor = actorNamed('colleague');
  /** The paths of the writes that are in flight. */
  readonly sending = new Set<string>();
  readonly #environment: Environment;
  #runCount = 0;

  constructor(environment: Environment) {
    const { cluster, store, journal } = environment;
    const { clock, logger, operatorApi } = cluster;
    this.#environment = environment;
    this.cluster = {
      ...cluster.intentCluster,
      api: {
        get: (path) => operatorApi.get(path),
        readWorkInProgress: () => readWorkInProgress(store, 'sim'),
        write: (method, path, params) => {
          this.sending.add(path);
          return operatorApi.write(method, path, params).finally(() => this.sending.delete(path));
        },
      },
    };
    this.intent = new IntentService({
      clock,
      logger,
      store,
      journal,
      owner: 'second',
      clusters: [this.cluster],
      taskPollMs: 2_000,
      settings: async () => settingsWith({}),
      hasAnyPermission: async () => true,
    });
  }

  /** Starts a run with one step, and returns its ID. */
  async start(step: OperationStep): Promise<string> {
    this.#runCount += 1;
    const runUuid = `second-${this.#runCount}`;
    await this.intent.operate.start(this.cluster, this.actor, { runUuid, steps: [step], concurrency: 1 });
    return runUuid;
  }

  /** Advances time until all runs have ended, and returns the result of one. */
  async resultOf(runUuid: string): Promise<RunItem> {
    await this.#environment.settle(this.intent.allSettled());
    return (
      toWireRun((await this.intent.store.runs.find(runUuid)) ?? assert.fail()).results[0] ?? assert.fail()
    );
  }

  async run(step: OperationStep): Promise<RunItem> {
    return this.resultOf(await this.start(step));
  }

  async check(step: OperationStep): Promise<StepCheck> {
    const [result] = await this.#environment.settle(
      this.intent.operate.check(this.cluster, this.actor, [step]),
    );
    return result ?? assert.fail();
  }
}
