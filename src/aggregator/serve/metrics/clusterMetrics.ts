import { alarmSeverities, countBySeverity } from '../../../contract/model/alarms/alarmSeverity.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import type { Cluster } from '../../../contract/model/cluster.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { MemberListName } from '../../../contract/model/fleetLists.ts';
import { countGuestStates } from '../../../domain/effective/effectiveState.ts';
import type { FleetModel } from '../../../domain/fleet/fleetModel.ts';
import type { ClusterContext } from '../../../domain/model/clusterContext.ts';
import { requestedStateOf } from '../../../domain/states/haResourceStates.ts';
import { isInMaintenance } from '../../../ha/prediction/maintenanceState.ts';
import { countBy, type Metric, type Sample, singleSample, toSeconds } from './metric.ts';

/** The metrics of a cluster's quorum, nodes, guests and HA. A value that is unknown or stale has no series. */

/** One cluster at the time of a scrape. */
export interface ScrapedCluster {
  /** The cluster's ID in the model. */
  readonly id: string;
  readonly model: FleetModel;
  readonly cluster: Cluster;
  readonly context: ClusterContext;
  readonly alarms: readonly FleetAlarm[];
  readonly nowMs: number;
  /** Returns the records of one list. */
  readonly list: <List extends MemberListName>(name: List) => FleetRecords[List][number][];
}

type Samples = Metric<ScrapedCluster>['samples'];

/** Restricts a metric to clusters whose data is fresh and comes from a node with quorum. */
export function onlyIfCurrent(samples: Samples): Samples {
  return (input) => (input.context.staleReason === null ? samples(input) : []);
}

/** Restricts a metric to clusters in which a node has recently reported its quorum state. */
function onlyIfResponding(samples: Samples): Samples {
  return (input) => (isResponding(input) ? samples(input) : []);
}

function isResponding({ context: { staleReason } }: ScrapedCluster): boolean {
  return staleReason === null || staleReason === 'noQuorum';
}

const perNode = (value: (node: FleetRecords['nodes'][number]) => Sample[1]): Samples =>
  onlyIfCurrent(({ list }) => list('nodes').map((node) => [{ node: node.name }, value(node)]));

const haStates = ['started', 'stopped', 'disabled', 'ignored', 'migrate', 'fence', 'recovery', 'error'];

function hasGuestList({ cluster }: ScrapedCluster): boolean {
  return cluster.sections.resources.state === 'read';
}

export const clusterMetrics: readonly Metric<ScrapedCluster>[] = [
  {
    name: 'proxbox_cluster_up',
    help: 'Whether a node of the cluster has recently reported its quorum state.',
    samples: (input) => singleSample(isResponding(input)),
  },
  {
    name: 'proxbox_cluster_data_age_seconds',
    help: 'Time since the cluster was last read successfully.',
    samples: ({ cluster: { freshness }, nowMs }) =>
      singleSample(
        toSeconds(freshness.lastSuccessMs === null ? null : Math.max(0, nowMs - freshness.lastSuccessMs)),
      ),
  },
  {
    name: 'proxbox_cluster_quorate',
    help: 'Whether the cluster has quorum. Always 1 for a standalone node.',
    samples: onlyIfResponding(({ context }) => singleSample(context.staleReason === null)),
  },
  {
    name: 'proxbox_cluster_split',
    help: 'Whether the nodes of the cluster contradict each other about quorum.',
    samples: onlyIfResponding(({ cluster }) => singleSample(cluster.quorum.state === 'split')),
  },
  {
    name: 'proxbox_cluster_votes',
    help: 'Corosync votes that are present.',
    samples: onlyIfResponding(({ cluster }) => singleSample(cluster.quorum.votes)),
  },
  {
    name: 'proxbox_cluster_expected_votes',
    help: 'Corosync votes that are configured.',
    samples: onlyIfResponding(({ cluster }) => singleSample(cluster.quorum.expectedVotes)),
  },
  {
    name: 'proxbox_cluster_vote_margin',
    help: 'Further failures that quorum would survive. Without quorum, the negative number of missing votes.',
    samples: onlyIfResponding(({ cluster }) => singleSample(cluster.quorum.margin)),
  },
  {
    name: 'proxbox_cluster_tolerates_node_failure',
    help: 'Whether quorum, storage and all HA guests are predicted to survive the failure of any one node.',
    samples: onlyIfCurrent(({ model, id }) => singleSample(toleratesNodeFailure(model.failureTolerance(id)))),
  },
  {
    name: 'proxbox_alarms',
    help: 'Current alarms, including acknowledged and silenced ones.',
    samples: ({ alarms }) => severitySamples(alarms),
  },
  {
    name: 'proxbox_alarms_unacknowledged',
    help: 'Current alarms that are neither acknowledged nor silenced.',
    samples: ({ alarms }) =>
      severitySamples(alarms.filter(({ acknowledgement }) => acknowledgement === null)),
  },
  {
    name: 'proxbox_nodes',
    help: 'Nodes of the cluster.',
    samples: onlyIfResponding(({ list }) => singleSample(list('nodes').length)),
  },
  {
    name: 'proxbox_nodes_down',
    help: 'Nodes that are offline, as seen from the responding node.',
    samples: onlyIfResponding(({ model, id }) => singleSample(model.offlineNodes(id).length)),
  },
  {
    name: 'proxbox_node_online',
    help: 'Whether the node is a member of the cluster.',
    samples: perNode(({ online }) => online),
  },
  {
    name: 'proxbox_node_maintenance',
    help: 'Whether the node is in HA maintenance mode.',
    samples: perNode(isInMaintenance),
  },
  {
    name: 'proxbox_node_cpu_ratio',
    help: 'CPU usage of the node, from 0 to 1.',
    samples: perNode(({ cpuRatio }) => cpuRatio),
  },
  {
    name: 'proxbox_node_memory_used_bytes',
    help: 'Memory in use on the node.',
    samples: perNode(({ memoryBytes }) => memoryBytes),
  },
  {
    name: 'proxbox_node_memory_bytes',
    help: 'Memory of the node.',
    samples: perNode(({ maxMemoryBytes }) => maxMemoryBytes),
  },
  {
    name: 'proxbox_guests',
    help: 'Guests by the status that Proxmox reports, excluding templates.',
    samples: onlyIfCurrent((input) => {
      const statuses = input
        .list('guests')
        .flatMap(({ template, status }) => (template ? [] : (status ?? 'unknown')));
      return hasGuestList(input) ? countBy('status', statuses, ['running', 'stopped', 'unknown']) : [];
    }),
  },
  {
    name: 'proxbox_guest_states',
    help: 'Guests by their effective state: running, frozen, down, stopped, paused, unknown or template.',
    samples: onlyIfResponding((input) =>
      hasGuestList(input)
        ? Object.entries(countGuestStates(input.model, input.id)).map(([state, count]) => [{ state }, count])
        : [],
    ),
  },
  {
    name: 'proxbox_guests_down',
    help: 'Guests that should be running and are not.',
    samples: onlyIfCurrent((input) =>
      singleSample(hasGuestList(input) ? countGuestStates(input.model, input.id).down : null),
    ),
  },
  {
    name: 'proxbox_ha_resources',
    help: 'HA resources by state.',
    samples: onlyIfCurrent(({ list }) => {
      const states = list('resources').map(({ state, crmState }) => state ?? crmState ?? 'unknown');
      return countBy('state', states, haStates);
    }),
  },
  {
    name: 'proxbox_ha_resource_mismatch',
    help: 'Always 1, for each HA resource that is not in its requested state. The labels are sid, name, state and requested.',
    samples: onlyIfCurrent(({ list }) =>
      list('resources').flatMap((resource): Sample[] => {
        const { sid, name, state } = resource;
        const requested = requestedStateOf(resource);
        if (state === null || requested === null || state === requested) return [];
        return [[{ sid, name: name ?? '', state, requested }, 1]];
      }),
    ),
  },
  {
    name: 'proxbox_ha_master_state',
    help: 'Always 1, with the state of the HA master as a label.',
    samples: onlyIfCurrent(({ cluster }) => [[{ state: cluster.master.state }, 1]]),
  },
  {
    name: 'proxbox_ha_disarmed',
    help: 'Whether HA is disarmed or being disarmed.',
    samples: onlyIfCurrent(({ cluster: { fencing } }) =>
      singleSample(
        fencing.state === 'unknown' ? null : fencing.state === 'disarmed' || fencing.state === 'disarming',
      ),
    ),
  },
];

/** Returns the number of alarms of each severity. */
export function severitySamples(alarms: readonly FleetAlarm[]): Sample[] {
  const counts = countBySeverity(alarms.map(({ severity }) => severity));
  return alarmSeverities.map((severity) => [{ severity }, counts[severity]]);
}

function toleratesNodeFailure(tolerance: ReturnType<FleetModel['failureTolerance']>): boolean | null {
  if (tolerance?.tone === 'ok' || tolerance?.tone === 'notice') return true;
  return tolerance?.tone === 'warn' || tolerance?.tone === 'fail' ? false : null;
}
