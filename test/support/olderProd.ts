import type { ClusterSpec } from '../../src/simulator/world/clusterSpec.ts';
import { defaultClusterSpecs } from '../../src/simulator/world/defaultWorld.ts';

/**
 * Returns the default clusters with `prod` on Proxmox VE 9.2, which has neither guest identities nor an API for
 * maintenance mode.
 */
export function specsWithOlderProd(): ClusterSpec[] {
  return defaultClusterSpecs(false).map((spec) =>
    spec.name === 'prod' ? { ...spec, release: '9.2' } : spec,
  );
}
