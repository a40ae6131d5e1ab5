import type { ResolvedCluster, ResolvedConfig } from '../../aggregator/config/config.ts';
import { silenceRepository } from '../../aggregator/store/repositories/silenceRepository.ts';
import { systemClock } from '../../base/clock.ts';
import { nullLogger } from '../../base/logger.ts';
import type { IntentionallyOffMark } from '../../contract/model/alarms/acknowledgement.ts';
import { hasExpired } from '../../contract/model/alarms/suppressionScope.ts';
import { warn } from '../commandLine.ts';
import { describeError } from '../describeError.ts';
import { statusMessages } from './statusMessages.ts';

/**
 * Adds the "intentionally off" marks from the database to the configuration of each cluster. If the database cannot be
 * read, the marked nodes and storages raise alarms, which errs on the safe side.
 */
export async function withIntentionallyOffMarks(
  { store, clusters }: ResolvedConfig,
  onStoreError: (error: unknown) => void,
): Promise<readonly ResolvedCluster[]> {
  if (store === null) return clusters;
  const { inspectStore } = await import('../../aggregator/store/inspectStore.ts');
  const marks = await inspectStore(store, { clock: systemClock, logger: nullLogger }, async (found) =>
    found.schema === 'current' ? silenceRepository(found.db).listMarks() : null,
  ).catch((error: unknown) => {
    warn(statusMessages.intentionallyOffListUnreadable({ reason: describeError(error).lines.join(' ') }));
    onStoreError(error);
    return null;
  });
  return clusters.map((cluster) => {
    const { nodes = [], storages = [] } = cluster.intentionallyOff ?? {};
    const current = marks?.get(cluster.name)?.filter((mark) => !hasExpired(mark, systemClock.now())) ?? [];
    const namesOf = (type: IntentionallyOffMark['type']): string[] =>
      current.filter((mark) => mark.type === type).map(({ name }) => name);
    return {
      ...cluster,
      intentionallyOff: {
        nodes: [...nodes, ...namesOf('node')],
        storages: [...storages, ...namesOf('storage')],
      },
    };
  });
}
