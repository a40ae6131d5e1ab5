import type { ClusterStorage } from '../../contract/model/storage/storage.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { storageLabel } from '../../domain/text/labels.ts';

/** Returns the label of the storage with this record ID. A standalone host has only one node, which is not named. */
export function storageTitle(
  model: FleetModel,
  id: string,
  { name, node }: Pick<ClusterStorage, 'name' | 'node'>,
): string {
  const entry = model.entryOf(id);
  return storageLabel({ name, node: entry?.record.mode === 'standalone' ? null : node });
}
