import type { Cluster, SectionName } from '../../../contract/model/cluster.ts';

/** Determines which lists in a snapshot are current and complete enough for the timeline. */

/** Whether all rows of a list are current, only some (others were malformed), or none. */
export type ListCompleteness = 'complete' | 'partial' | 'none';

/**
 * The completeness of each list. A failed list shows its previous rows, and a node without quorum shows stale HA
 * state. Neither may produce events.
 */
export interface Completeness {
  /** Whether the responding node has quorum. `null` if it is unknown. */
  readonly isQuorate: boolean | null;
  readonly nodes: ListCompleteness;
  readonly guests: ListCompleteness;
  readonly services: ListCompleteness;
  readonly rules: ListCompleteness;
  readonly groups: ListCompleteness;
}

/** The lists whose members can be added and removed. */
export type WatchedList = Exclude<keyof Completeness, 'isQuorate'>;

/** Returns the completeness of a cluster's lists. */
export function computeCompleteness(cluster: Cluster): Completeness {
  const isQuorate = isClusterQuorate(cluster);
  const combine = (...names: readonly SectionName[]): ListCompleteness => {
    const levels = names.map((name) => sectionCompleteness(cluster, name));
    return levels.includes('none') ? 'none' : levels.includes('partial') ? 'partial' : 'complete';
  };
  const ifQuorate = (level: ListCompleteness): ListCompleteness => (isQuorate === true ? level : 'none');
  // Before 8.3, only the manager status has the HA state of nodes.
  const { managerStatus, resources } = cluster.sections;
  const hasManagerFailed = managerStatus.state === 'failed';
  const nodeStates =
    resources.state === 'failed' && managerStatus.state === 'read' ? 'managerStatus' : 'resources';
  return {
    isQuorate,
    nodes: isQuorate === null || hasManagerFailed ? 'none' : combine('status', nodeStates),
    guests: cluster.onlyMyGuests ? combine('resources') : ifQuorate(combine('resources')),
    // States come from the status rows, but only the configuration proves that a missing resource was removed.
    services: ifQuorate(downgradeIfConfigIncomplete(combine('haStatus'), combine('haResources'))),
    rules: ifQuorate(combine('haRules')),
    groups: ifQuorate(combine('haGroups')),
  };
}

/** Downgrades complete status rows to partial if the resource configuration is incomplete. */
function downgradeIfConfigIncomplete(
  rows: ListCompleteness,
  configuration: ListCompleteness,
): ListCompleteness {
  return rows === 'complete' && configuration !== 'complete' ? 'partial' : rows;
}

function isClusterQuorate(cluster: Cluster): boolean | null {
  if (sectionCompleteness(cluster, 'status') === 'none') return null;
  switch (cluster.quorum.state) {
    case 'quorate':
    case 'standalone':
      return true;
    case 'split': {
      // The data comes from the quorate side, unless only the other side has sent it so far.
      const { views, respondingNode } = cluster.quorum;
      return !views.some(({ node, quorate }) => node === respondingNode && quorate === false);
    }
    case 'notQuorate':
      return false;
    default:
      return null;
  }
}

function sectionCompleteness(cluster: Cluster, name: SectionName): ListCompleteness {
  const { state, droppedRows } = cluster.sections[name];
  if (state === 'notLoaded' || state === 'failed' || state === 'unknown') return 'none';
  return droppedRows > 0 ? 'partial' : 'complete';
}
