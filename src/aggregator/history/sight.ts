import type { Cluster, SectionName } from '../../contract/model/cluster.ts';

/** Determines which lists in a snapshot are current and complete enough for the timeline. */

/** Whether all rows of a list are current, only some (others were malformed), or none. */
export type ListSight = 'whole' | 'partial' | 'none';

/**
 * The completeness of each list. A failed list shows its previous rows, and a node without quorum shows stale HA
 * state. Neither may produce events.
 */
export interface Sight {
  /** Whether the responding node has quorum. `null` if it is unknown. */
  readonly isQuorate: boolean | null;
  readonly nodes: ListSight;
  readonly guests: ListSight;
  readonly services: ListSight;
  readonly rules: ListSight;
  readonly groups: ListSight;
}

/** The lists whose members can be added and removed. */
export type WatchedList = Exclude<keyof Sight, 'isQuorate'>;

/** Returns the completeness of a cluster's lists. */
export function sightOf(cluster: Cluster): Sight {
  const isQuorate = quorateOf(cluster);
  const of = (...names: readonly SectionName[]): ListSight => {
    const sights = names.map((name) => sectionSight(cluster, name));
    return sights.includes('none') ? 'none' : sights.includes('partial') ? 'partial' : 'whole';
  };
  const ifQuorate = (sight: ListSight): ListSight => (isQuorate === true ? sight : 'none');
  // Before 8.3, only the manager status has the HA state of nodes.
  const { managerStatus, resources } = cluster.sections;
  const managerFails = managerStatus.state === 'failed';
  const nodeStates =
    resources.state === 'failed' && managerStatus.state === 'read' ? 'managerStatus' : 'resources';
  return {
    isQuorate,
    nodes: isQuorate === null || managerFails ? 'none' : of('status', nodeStates),
    guests: ifQuorate(of('resources')),
    // States come from the status rows, but only the configuration proves that a missing resource was removed.
    services: ifQuorate(withConfiguration(of('haStatus'), of('haResources'))),
    rules: ifQuorate(of('haRules')),
    groups: ifQuorate(of('haGroups')),
  };
}

function withConfiguration(rows: ListSight, configuration: ListSight): ListSight {
  return rows === 'whole' && configuration !== 'whole' ? 'partial' : rows;
}

function quorateOf(cluster: Cluster): boolean | null {
  if (sectionSight(cluster, 'status') === 'none') return null;
  switch (cluster.quorum.state) {
    case 'quorate':
    case 'standalone':
    // In a split cluster, the data comes from the quorate side.
    case 'split':
      return true;
    case 'notQuorate':
      return false;
    default:
      return null;
  }
}

function sectionSight(cluster: Cluster, name: SectionName): ListSight {
  const { state, droppedRows } = cluster.sections[name];
  if (state === 'never' || state === 'failed' || state === 'unknown') return 'none';
  return droppedRows > 0 ? 'partial' : 'whole';
}
