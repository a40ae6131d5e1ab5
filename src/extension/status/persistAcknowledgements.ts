import { systemClock } from '../../base/clock.ts';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import type { Services } from '../services.ts';

const stateKey = 'proxbox.acknowledgements';

/**
 * Restores the alarm acknowledgments of earlier sessions and saves new ones. When an acknowledged alarm ends, it also
 * clears the shared acknowledgment on the aggregator.
 */
export function persistAcknowledgements({ model, userState, registry, logger }: Services): Disposable {
  const { acknowledgements } = model.alarms;
  const disposables = new DisposableStore();
  acknowledgements.restore(userState.get(stateKey), systemClock.now());
  disposables.add(acknowledgements.onDidRequestSave((stored) => void userState.update(stateKey, stored)));
  disposables.add(
    acknowledgements.onDidEnd(({ connectionId, cluster, ...ended }) => {
      const request = registry.active.get(connectionId)?.intent.removeAcknowledgement(cluster, ended);
      request?.catch((error: unknown) => logger.info('Failed to clear an acknowledgment', { error }));
    }),
  );
  return disposables;
}
