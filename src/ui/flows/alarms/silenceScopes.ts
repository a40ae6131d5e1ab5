import { compareNatural } from '../../../base/text.ts';
import type { ClusterEntry, FleetModel } from '../../../domain/fleet/fleetModel.ts';
import { criteriaText, type SilenceCriteria } from '../../silences/suppressionRows.ts';
import { escapeIcons } from '../../text/markdown.ts';

/** Determines the nodes, storages and guests that a silence can apply to. */

/** Returns the criteria that select the node, storage or guest of a record; `null` for any other record. */
export function criteriaOfRecord(model: FleetModel, id: string): SilenceCriteria | null {
  const node = model.node(id);
  const storage = model.storage(id);
  if (node !== undefined) return { node: node.name };
  if (storage !== undefined) return { storage: storage.name, node: storage.node };
  const vmid = model.guest(id)?.vmid ?? model.resource(id)?.vmid ?? null;
  return vmid === null ? null : { vmid };
}

/** Returns a quick pick item for each node and each storage name of a cluster. */
export function nodeAndStorageItems(
  model: FleetModel,
  { id: clusterId }: ClusterEntry,
): { readonly label: string; readonly criteria: SilenceCriteria }[] {
  const { ids } = model.index(clusterId);
  const nodes = [...ids.node].flatMap((id) => model.node(id)?.name ?? []);
  const storages = new Set([...ids.storage].flatMap((id) => model.storage(id)?.name ?? []));
  const item = (icon: string, criteria: SilenceCriteria) => ({
    label: `$(${icon}) ${escapeIcons(criteriaText(criteria))}`,
    criteria,
  });
  return [
    ...nodes.sort(compareNatural).map((node) => item('server', { node })),
    ...[...storages].sort(compareNatural).map((storage) => item('database', { storage })),
  ];
}
