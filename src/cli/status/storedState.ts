import type { ResolvedCluster, ResolvedConfig } from '../../aggregator/config/config.ts';
import { alarmRepository } from '../../aggregator/store/repositories/alarmRepository.ts';
import { clusterNameRepository } from '../../aggregator/store/repositories/clusterNameRepository.ts';
import { silenceRepository } from '../../aggregator/store/repositories/silenceRepository.ts';
import { systemClock } from '../../base/clock.ts';
import { nullLogger } from '../../base/logger.ts';
import type { IntentionallyOffMark } from '../../contract/model/alarms/acknowledgement.ts';
import { hasExpired } from '../../contract/model/alarms/suppressionScope.ts';
import { warn } from '../commandLine.ts';
import { describeError } from '../describeError.ts';
import { statusMessages } from './statusMessages.ts';

/** What `status --config` takes from the database. */
export interface StoredState {
  /** The configured clusters, with their stored "intentionally off" marks. */
  readonly clusters: readonly ResolvedCluster[];
  readonly ruleStates: ReadonlyMap<string, unknown>;
  readonly unwatchedClusters?: readonly string[] | undefined;
}

/** Reads the database. If that fails, the marked nodes and storages raise alarms, which errs on the safe side. */
export async function readStoredState(
  { store, clusters }: ResolvedConfig,
  onStoreError: (error: unknown) => void,
): Promise<StoredState> {
  if (store === null) return { clusters, ruleStates: new Map() };
  const { inspectStore } = await import('../../aggregator/store/inspectStore.ts');
  const stored = await inspectStore(store, { clock: systemClock, logger: nullLogger }, async (found) =>
    found.schema === 'current'
      ? {
          marks: await silenceRepository(found.db).listMarks(),
          ruleStates: await alarmRepository(found.db).ruleStates(),
          unwatchedClusters: await clusterNameRepository(found.db).listUnwatched(
            clusters.map(({ name }) => name),
            systemClock.now(),
          ),
        }
      : null,
  ).catch((error: unknown) => {
    warn(statusMessages.intentionallyOffListUnreadable({ reason: describeError(error).lines.join(' ') }));
    onStoreError(error);
    return null;
  });
  const withMarks = clusters.map((cluster) => {
    const { nodes = [], storages = [] } = cluster.intentionallyOff ?? {};
    const current =
      stored?.marks.get(cluster.name)?.filter((mark) => !hasExpired(mark, systemClock.now())) ?? [];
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
  return {
    clusters: withMarks,
    ruleStates: stored?.ruleStates ?? new Map(),
    unwatchedClusters: stored?.unwatchedClusters,
  };
}
