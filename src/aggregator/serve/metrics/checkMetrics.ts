import { checkNames } from '../../../contract/model/healthChecks.ts';
import { diskUsageRatio } from '../../../contract/model/usageLevel.ts';
import type { ScrapedCluster } from './clusterMetrics.ts';
import { onlyIfCurrent } from './clusterMetrics.ts';
import type { Metric } from './metric.ts';
import { countBy, singleSample } from './metric.ts';

/** The metrics of guest locks, system disks and the background checks. */
export const checkMetrics: readonly Metric<ScrapedCluster>[] = [
  {
    name: 'proxbox_guests_locked',
    help: 'Number of locked guests, by lock.',
    samples: onlyIfCurrent(({ list, cluster }) =>
      cluster.sections.resources.state !== 'read'
        ? []
        : countBy(
            'lock',
            list('guests').flatMap(({ lock }) => lock ?? []),
            ['backup', 'migrate', 'snapshot'],
          ),
    ),
  },
  {
    name: 'proxbox_guests_stale_locks',
    help: 'Number of guests with a lock that no running task owns.',
    samples: onlyIfCurrent(({ cluster: { checks, sections } }) =>
      sections.resources.state !== 'read' || checks?.notChecked.some(({ check }) => check === 'locks')
        ? []
        : singleSample(checks?.staleLocks.length),
    ),
  },
  {
    name: 'proxbox_node_system_disk_used_ratio',
    help: "Usage of the node's root file system, from 0 to 1.",
    samples: onlyIfCurrent(({ list }) =>
      list('nodes').map(({ name, online, diskBytes, maxDiskBytes }) => [
        { node: name },
        online ? diskUsageRatio(diskBytes, maxDiskBytes) : null,
      ]),
    ),
  },
  {
    name: 'proxbox_checks_skipped',
    help: 'Number of nodes or guests for which the check has no current result. 1 for a check of the whole cluster.',
    samples: onlyIfCurrent(({ cluster: { checks } }) =>
      checkNames.map((check) => [
        { check },
        checks?.notChecked
          .filter((skipped) => skipped.check === check)
          .reduce((sum, { nodes, guestCount }) => sum + (nodes.length + guestCount || 1), 0),
      ]),
    ),
  },
];
