import { storeAlarm } from '../../aggregator/alarms/engine/storeAlarm.ts';
import type { ResolvedCluster, ResolvedConfig } from '../../aggregator/config/config.ts';
import { type InspectedRecords, inspectRecords } from '../../aggregator/store/inspectedRecords.ts';
import { isStoreExpected } from '../../aggregator/store/missingStore.ts';
import { alarmRepository } from '../../aggregator/store/repositories/alarmRepository.ts';
import { clusterNameRepository } from '../../aggregator/store/repositories/clusterNameRepository.ts';
import { silenceRepository } from '../../aggregator/store/repositories/silenceRepository.ts';
import type { Store } from '../../aggregator/store/store.ts';
import { isStoreDamage, isStoreOutage } from '../../aggregator/store/storeFailure.ts';
import { systemClock } from '../../base/clock.ts';
import { nullLogger } from '../../base/logger.ts';
import type { IntentionallyOffMark } from '../../contract/model/alarms/acknowledgement.ts';
import type { FleetAlarm } from '../../contract/model/alarms/fleetAlarm.ts';
import { hasExpired } from '../../contract/model/alarms/suppressionScope.ts';
import { CommandError, warn } from '../commandLine.ts';
import { describeError } from '../describeError.ts';
import { statusMessages } from './statusMessages.ts';

/** What `status --config` takes from the database. */
export interface StoredState {
  /** The configured clusters, with their stored "intentionally off" marks. */
  readonly clusters: readonly ResolvedCluster[];
  readonly ruleStates?: ReadonlyMap<string, unknown>;
  readonly records?: InspectedRecords;
  readonly unwatchedClusters?: readonly string[] | undefined;
  /** Set if the store is missing or has failed. */
  readonly failure?: FleetAlarm;
}

/**
 * Reads the store, and keeps it open for the duration of a function.
 *
 * @throws CommandError if the store works, but this process cannot read it. The status is unknown then.
 */
export async function withStoredState<T>(
  { store, clusters }: ResolvedConfig,
  use: (state: StoredState) => Promise<T>,
): Promise<T> {
  if (store === null) return use({ clusters });
  const useFailed = (state: Parameters<typeof storeAlarm>[0]): Promise<T> =>
    use({ clusters, failure: storeAlarm(state, systemClock.now()) });
  const { inspectStore } = await import('../../aggregator/store/inspectStore.ts');
  try {
    return await inspectStore(store, { clock: systemClock, logger: nullLogger }, async (found) => {
      if (found.schema === 'missing') return isStoreExpected(store) ? useFailed('absent') : use({ clusters });
      if (found.schema !== 'current') throw new CommandError(statusMessages.otherStoreVersion(found));
      return use(await readStoredState(found.db, clusters));
    });
  } catch (error) {
    if (error instanceof CommandError) throw error;
    const message = statusMessages.storeUnreadable({ reason: describeError(error).lines.join(' ') });
    if (!isStoreOutage(error)) throw new CommandError(message);
    warn(message);
    if (isStoreDamage(error)) return useFailed('damaged');
    return useFailed(store.kind === 'sqlite' ? 'unwritable' : 'unreachable');
  }
}

async function readStoredState(db: Store['db'], clusters: readonly ResolvedCluster[]): Promise<StoredState> {
  const names = clusters.map(({ name }) => name);
  const marks = await silenceRepository(db).listMarks();
  const withMarks = clusters.map((cluster) => {
    const { nodes = [], storages = [] } = cluster.intentionallyOff ?? {};
    const current = marks.get(cluster.name)?.filter((mark) => !hasExpired(mark, systemClock.now())) ?? [];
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
    ruleStates: await alarmRepository(db).ruleStates(),
    records: await inspectRecords(db, names, systemClock),
    unwatchedClusters: await clusterNameRepository(db).listUnwatched(names, systemClock.now()),
  };
}
