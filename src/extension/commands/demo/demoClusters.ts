import { clusterNameByKey } from '../../../domain/fleet/clusterNames.ts';
import { showQuickPick } from '../../quickPick.ts';
import type { Services } from '../../services.ts';

/** Helpers to name and select the demo's simulated clusters. */

/** Returns the display name of a simulated cluster. The simulator identifies clusters by key. */
export function demoClusterName({ model }: Services, connectionId: string, key: string): string {
  return clusterNameByKey(model, connectionId, key);
}

/** Prompts for a simulated cluster and returns its key, or `undefined` if the user cancels. */
export async function pickDemoCluster(
  services: Services,
  connectionId: string,
  keys: readonly string[],
  placeHolder: string,
): Promise<string | undefined> {
  const items = keys.map((key) => ({ label: demoClusterName(services, connectionId, key), key }));
  return (await showQuickPick(items, { placeHolder }))?.key;
}
