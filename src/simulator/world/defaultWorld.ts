import type { ClusterSpec } from './clusterSpec.ts';
import { edgeSpec } from './defaultWorld/edge.ts';
import { hostileGuests } from './defaultWorld/hostileGuests.ts';
import { labSpec } from './defaultWorld/lab.ts';
import { prodSpec } from './defaultWorld/prod.ts';

/** Returns the three demo clusters: an older lab with HA groups, production with HA rules, and a standalone edge node. */
export function defaultClusterSpecs(hostileNames: boolean): ClusterSpec[] {
  const specs = [labSpec(), prodSpec(), edgeSpec()];
  return hostileNames
    ? specs.map((spec) => ({ ...spec, guests: [...spec.guests, ...hostileGuests(spec)] }))
    : specs;
}
