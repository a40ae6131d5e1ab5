import type { Clock } from '../../../base/clock.ts';
import { type Disposable, DisposableStore } from '../../../base/lifecycle.ts';
import { Poller } from '../../../base/poller.ts';
import { untilTick } from '../../../base/sharedTick.ts';
import type { StoreState } from '../../../contract/http/metaRoutes.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import type { MutableFleetCollector } from '../../collect/fleetCollector.ts';
import type { StoreHealth } from '../../store/storeHealth.ts';
import { storeMessages } from '../../store/storeMessages.ts';
import type { AlarmFeed } from './alarmFeed.ts';

/** Raises the alarm about a failed store. */

const intervalMs = 5_000;
/** Longer than the timeout of `/health`, so that a busy database raises no alarm. */
const probeTimeoutMs = 15_000;

const explanations = {
  unreachable: storeMessages.failureExplanation,
  unwritable: storeMessages.failureExplanation,
  damaged: storeMessages.damageExplanation,
  absent: storeMessages.absentExplanation,
};

/** Returns the alarm for a store that cannot be used. */
export function storeAlarm(state: Exclude<StoreState, 'ok' | 'none'>, sinceMs: number): FleetAlarm {
  return {
    id: 'storeFailed store',
    kind: 'storeFailed',
    severity: 'critical',
    cluster: null,
    subject: 'store',
    summary: storeMessages[state](),
    explanation: explanations[state](),
    nextStep: storeMessages[`${state}NextStep`](),
    guests: [],
    sinceMs,
    acknowledgement: null,
  };
}

/** Probes the store while the clusters are polled, and until it has recovered. */
export function watchStore(
  health: StoreHealth,
  alarms: Pick<AlarmFeed, 'setServerAlarms'>,
  collector: Pick<MutableFleetCollector, 'isPolling' | 'onDidChangePolling'>,
  clock: Clock,
): Disposable {
  const disposables = new DisposableStore();
  let alarm: FleetAlarm | null = null;
  const poller: Poller = new Poller(clock, async () => {
    const state = await health.monitor(probeTimeoutMs);
    alarm = state === 'ok' || state === 'none' ? null : storeAlarm(state, alarm?.sinceMs ?? clock.now());
    if (!poller.isDisposed) alarms.setServerAlarms('store', alarm === null ? [] : [alarm]);
    if (alarm === null && !collector.isPolling) poller.stop();
    return untilTick(clock, intervalMs);
  });
  // Only a probe shows that a failure from before a restart has ended.
  alarms.setServerAlarms('store', [], ({ kind }) => kind === 'storeFailed');
  disposables.add(poller);
  disposables.add(collector.onDidChangePolling((isPolling) => isPolling && poller.start()));
  if (collector.isPolling) poller.start();
  return disposables;
}
