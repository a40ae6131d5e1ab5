import { compareNatural } from '../../base/text.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';

/** Sorts the clusters in the tree by name or by severity. */

/** The order of the clusters in the tree. With `name`, an alarm never moves a row. */
export type ClusterOrder = 'name' | 'severity';

/** Parses a stored order, falling back to the default for invalid values. */
export function parseClusterOrder(value: unknown): ClusterOrder {
  return value === 'name' ? 'name' : 'severity';
}

/** Returns all clusters in the given order. Simulated clusters always follow the real ones. */
export function sortClusterEntries(model: FleetModel, order: ClusterOrder): readonly ClusterEntry[] {
  const bySeverity = model.clusters();
  if (order === 'severity') return bySeverity;
  const isSimulated = ({ connection }: ClusterEntry): number => Number(connection.kind === 'demo');
  return [...bySeverity].sort(
    (a, b) =>
      isSimulated(a) - isSimulated(b) ||
      compareNatural(a.record.name, b.record.name) ||
      (a.id < b.id ? -1 : 1),
  );
}
