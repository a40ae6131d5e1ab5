import type { Ceph, CephStatus } from '../../../contract/model/storage/ceph.ts';
import { cephIoOf } from '../../../ha/ceph/cephIo.ts';
import { countPgs } from '../../../ha/ceph/pgStates.ts';
import { onlyIfCurrent, type ScrapedCluster } from './clusterMetrics.ts';
import { type Metric, type Sample, singleSample } from './metric.ts';

/** The Prometheus metrics of Ceph. */

const healthLevels: Readonly<Record<CephStatus['health'], number | null>> = {
  ok: 0,
  warning: 1,
  error: 2,
  unknown: null,
};

/** Restricts a metric to clusters whose Ceph status is current. */
function fromCephStatus(
  samples: (status: CephStatus, ceph: Ceph) => Sample[],
): Metric<ScrapedCluster>['samples'] {
  return onlyIfCurrent(({ cluster: { ceph } }) =>
    ceph?.state === 'read' && ceph.status !== null ? samples(ceph.status, ceph) : [],
  );
}

function byState(counts: Readonly<Record<string, number | null | undefined>>): Sample[] {
  return Object.entries(counts).map(([state, count]) => [{ state }, count]);
}

/** The Ceph metrics of one cluster. */
export const cephMetrics: readonly Metric<ScrapedCluster>[] = [
  {
    name: 'proxbox_ceph_up',
    help: "1 if Ceph's status could be read. A cluster without its own Ceph has no series.",
    samples: onlyIfCurrent(({ cluster: { ceph } }) =>
      ceph === null ||
      ceph.state === 'notLoaded' ||
      (ceph.status === null && ceph.storages.every(({ isExternal }) => isExternal))
        ? []
        : singleSample(ceph.state === 'read'),
    ),
  },
  {
    name: 'proxbox_ceph_health',
    help: "Ceph's overall health: 0 for HEALTH_OK, 1 for HEALTH_WARN and 2 for HEALTH_ERR. I/O can hang at 1.",
    samples: fromCephStatus(({ health }) => singleSample(healthLevels[health])),
  },
  {
    name: 'proxbox_ceph_io_blocked',
    help: '1 if I/O on the Ceph storage hangs.',
    samples: onlyIfCurrent(({ id, model, cluster: { ceph } }) =>
      ceph === null
        ? []
        : ceph.storages.map((storage) => {
            const { io } = cephIoOf(ceph).current(storage, new Set(model.offlineNodes(id)));
            return [{ storage: storage.name }, io === 'unknown' ? null : io === 'blocks'];
          }),
    ),
  },
  {
    name: 'proxbox_ceph_osds',
    help: 'Number of OSDs: all, up and in.',
    samples: fromCephStatus(({ osdCount, osdsUp, osdsIn }) =>
      byState({ all: osdCount, up: osdsUp, in: osdsIn }),
    ),
  },
  {
    name: 'proxbox_ceph_monitors',
    help: 'Number of Ceph monitors: all and in_quorum.',
    samples: fromCephStatus((_, { monitors }) =>
      byState({ all: monitors?.length, in_quorum: monitors?.filter(({ isInQuorum }) => isInQuorum).length }),
    ),
  },
  {
    name: 'proxbox_ceph_placement_groups',
    help: 'Number of placement groups: all, inactive and degraded. There are no series without a manager.',
    samples: fromCephStatus((status) => {
      const pgs = countPgs(status);
      return byState({ all: pgs?.total, inactive: pgs?.inactive, degraded: pgs?.degraded });
    }),
  },
];
