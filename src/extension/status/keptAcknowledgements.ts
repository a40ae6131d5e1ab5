import { systemClock } from '../../base/clock.ts';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import type { Services } from '../services.ts';

const stateKey = 'proxbox.acknowledgements';

/**
 * Restores the alarm acknowledgments of earlier sessions and saves new ones. When an acknowledged alarm ends, it also
 * clears the shared acknowledgment on the aggregator.
 */
export function keepAcknowledgements({ model, userState, registry, logger }: Services): Disposable {
  const { acknowledgements } = model.alarms;
  const owned = new DisposableStore();
  acknowledgements.restore(userState.get(stateKey), systemClock.now());
  owned.add(acknowledgements.onDidRequestSave((stored) => void userState.update(stateKey, stored)));
  owned.add(
    acknowledgements.onDidEnd(({ connectionId, cluster, ...ended }) => {
      const reported = registry.active.get(connectionId)?.intent.endAcknowledgement(cluster, ended);
      reported?.catch((error: unknown) => logger.info('Failed to clear an acknowledgment', { error }));
    }),
  );
  return owned;
}
