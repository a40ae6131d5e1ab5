import { formatDayAndTime } from '../../../src/base/formatTime.ts';
import { disksOf } from '../../../src/simulator/world/guestDisks.ts';
import { sidOf } from '../../../src/simulator/world/model.ts';
import type { WatchedCluster } from '../alarmSimulation/watchedCluster.ts';
import type { ClusterTruth } from './clusterTruth.ts';
import { type Answer, wrongIf } from './judgeCluster.ts';

/** Compares the reported failovers, disk locations and promised recoveries with the simulator's volumes. */
export class ReplicaJudge {
  readonly #cluster: WatchedCluster;
  readonly #homes: ReadonlyMap<number, string>;
  /** The last sync from each guest's first node, by VMID and target. */
  readonly #syncsMs = new Map<string, number>();

  constructor(cluster: WatchedCluster) {
    this.#cluster = cluster;
    this.#homes = new Map(cluster.actualState.store.guestNodes);
  }

  /** Notes the syncs so far, because a failover erases their times. */
  observe(): void {
    for (const { guest, source, target, lastSync } of this.#cluster.actualState.replications)
      if (source === this.#homes.get(guest) && lastSync > 0)
        this.#syncsMs.set(`${guest} ${target}`, lastSync * 1000);
  }

  /** @param hasSeenSyncs whether the product was running before the failure. */
  judge(truth: ClusterTruth, hasSeenSyncs: boolean): Answer[] {
    const cluster = this.#cluster;
    if (cluster.actualState.replications.length === 0) return [];
    const { failovers = [], strandedVolumes = [] } =
      cluster.engine.model.cluster(cluster.clusterId)?.replication ?? {};
    const hasQuorateView = truth.nodes.some(({ state, isReadable }) => state === 'member' && isReadable);
    return truth.guests.flatMap(({ vmid, node, isRunning, isReadable }): Answer[] => {
      const failover = failovers.find((other) => other.vmid === vmid);
      const hasMoved = node !== this.#homes.get(vmid);
      const answers = [
        ...this.#judgePromise(vmid),
        ...wrongIf(!hasMoved && failover !== undefined, 'replica', `${vmid} has not failed over`),
        ...strandedVolumes.flatMap((stranded) =>
          wrongIf(
            stranded.vmid === vmid &&
              !stranded.nodes.some((name) => cluster.actualState.volumes.find(name, stranded.volume)),
            'replica',
            `${stranded.volume} is not on ${stranded.nodes}`,
          ),
        ),
      ];
      if (!hasMoved || !isRunning || !isReadable || !hasQuorateView) return answers;
      const trueMs = this.#syncsMs.get(`${vmid} ${node}`) ?? 0;
      const text = `${vmid} runs from the replica of ${trueMs}, and is reported as ${JSON.stringify(failover)}`;
      if (failover?.replicaAtMs == null)
        return [...answers, { topic: 'replica', verdict: hasSeenSyncs ? 'wrong' : 'unknowable', text }];
      const time = formatDayAndTime(failover.replicaAtMs);
      const isRight =
        (failover.isExact ? failover.replicaAtMs === trueMs : failover.replicaAtMs <= trueMs) &&
        cluster
          .alarms()
          .some(
            ({ explanation, guests }) =>
              explanation.includes(time) && guests.some((guest) => guest.vmid === vmid),
          );
      return [...answers, { topic: 'replica', verdict: isRight ? 'right' : 'wrong', text }];
    });
  }

  #judgePromise(vmid: number): Answer[] {
    const cluster = this.#cluster;
    const guest = cluster.guest(vmid);
    const { outcome, to } =
      [...(cluster.engine.model.recoveryPrediction(cluster.clusterId)?.outcomes.values() ?? [])].find(
        ({ sid }) => sid === sidOf(guest),
      ) ?? {};
    if (outcome !== 'recovers' || to == null) return [];
    const hasDisks = disksOf(guest.type, guest.config).every(
      ({ volid }) => volid.includes('cloudinit') || cluster.actualState.volumes.find(to, volid),
    );
    return [
      {
        topic: 'replica',
        verdict: hasDisks ? 'right' : 'wrong',
        text: `${vmid} is promised to recover on ${to}`,
      },
    ];
  }
}
