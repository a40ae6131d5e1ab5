import assert from 'node:assert/strict';
import { resolveThresholds } from '../../../src/aggregator/collect/fleetThresholds.ts';
import type { ThresholdsConfig } from '../../../src/contract/config/thresholdsConfig.ts';
import { WatchedCluster, type WatchedClusterOptions } from './watchedCluster.ts';

/** A watched cluster with a notification channel, and shorthands for tests that follow its alarms over time. */
export class AlarmScenario extends WatchedCluster {
  constructor(options: WatchedClusterOptions = {}) {
    super({ ha: 0, addressing: 'firstNode', startsIdle: true, ...options });
  }

  setThresholds(thresholds: ThresholdsConfig): void {
    this.collector.setThresholds(resolveThresholds({ thresholds, clusters: [] }));
  }

  /** Advances time, and asserts the alarms above `info`, each as "kind severity". */
  async expectAfter(minutes: number, ...expected: string[]): Promise<void> {
    await this.run(minutes * 60_000);
    const actual = this.alarms().flatMap(({ kind, severity }) =>
      severity === 'info' ? [] : `${kind} ${severity}`,
    );
    assert.deepEqual(actual.sort(), expected.sort());
    assert.deepEqual(this.errors, []);
  }

  /** Returns the sorted events that were sent since the last call, each as "change kind". */
  takeSent(): string[] {
    return this.notifications
      .splice(0)
      .flatMap(({ events }) => events.map(({ change, incident }) => `${change} ${incident.alarm.kind}`))
      .sort();
  }
}

/** Returns a function that starts a scenario, which is disposed of after the test. Call it inside `describe`. */
export function useAlarmScenarios() {
  const started: AlarmScenario[] = [];
  afterEach(() => Promise.all(started.splice(0).map((scenario) => scenario.dispose())));
  return async (
    options?: WatchedClusterOptions,
    prepare?: (scenario: AlarmScenario) => void,
  ): Promise<AlarmScenario> => {
    const scenario = new AlarmScenario(options);
    started.push(scenario);
    prepare?.(scenario);
    await scenario.startNotifying();
    await scenario.run(60_000);
    return scenario;
  };
}
