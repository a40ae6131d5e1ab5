import type { ListResult } from '../../src/aggregator/collect/collector.ts';
import { type PveListName, readPveList } from '../../src/pve/clusterLists.ts';

/** Builds the poll result for a list from the `data` that Proxmox returned. */
export function toListResult<Name extends PveListName>(name: Name, data: unknown): ListResult<Name> {
  const list = readPveList(name, data);
  if (list === null) throw new Error(`${name} is no list`);
  return list;
}
