import { orNull } from '../../../../http/orNull.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { HaOptions } from '../../../../pve/datacenterOptions.ts';
import type { ClusterApi } from '../clusterAccess.ts';

/** Reads the HA options. Returns `null` if they cannot be read. */
export async function readHaOptions(api: ClusterApi): Promise<HaOptions | null> {
  return (await orNull(pveApi.options.read(api)))?.ha ?? null;
}
