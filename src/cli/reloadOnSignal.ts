import type { ReloadResult } from '../aggregator/config/configReload.ts';
import type { Logger } from '../base/logger.ts';
import { describeError } from './describeError.ts';

/**
 * Reloads the configuration on SIGHUP, and logs the outcome. Reloads run one at a time.
 *
 * @param reload reads and applies the configuration. If it throws, the old configuration is still active.
 */
export function reloadOnSignal(reload: () => Promise<ReloadResult>, logger: Logger): void {
  const reloadAndLog = async (): Promise<void> => {
    try {
      const { changed, restartRequired } = await reload();
      if (restartRequired.length > 0)
        logger.warn('some changed settings will take effect only after a restart', {
          settings: restartRequired,
        });
      logger.info('reloaded the configuration', { changed, restartRequired });
    } catch (error) {
      logger.error('could not reload the configuration; keeping the previous one', {
        problems: describeError(error).lines,
      });
    }
  };
  let queue = Promise.resolve();
  process.on('SIGHUP', () => {
    queue = queue.then(reloadAndLog);
  });
}
