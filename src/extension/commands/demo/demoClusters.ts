import { clusterNameByKey } from '../../../domain/fleet/clusterNames.ts';
import { chooseOne } from '../../pick.ts';
import type { Services } from '../../services.ts';

/** What the tree calls a simulated cluster; the simulator knows it by its key. */
export function demoClusterName({ model }: Services, connectionId: string, key: string): string {
  return clusterNameByKey(model, connectionId, key);
}

/** The key of a simulated cluster that is picked by its name; `undefined` when the list was closed. */
export async function pickDemoCluster(
  services: Services,
  connectionId: string,
  keys: readonly string[],
  placeHolder: string,
): Promise<string | undefined> {
  const items = keys.map((key) => ({ label: demoClusterName(services, connectionId, key), key }));
  return (await chooseOne(items, { placeHolder }))?.key;
}
