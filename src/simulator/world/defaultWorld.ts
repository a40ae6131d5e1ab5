import type { ClusterSpec } from './clusterSpec.ts';
import { edgeSpec } from './defaultWorld/edge.ts';
import { labSpec } from './defaultWorld/lab.ts';
import { prodSpec } from './defaultWorld/prod.ts';
import type { GuestSpec } from './guestSpec.ts';

/** Returns the three demo clusters: an older lab with HA groups, production with HA rules, and a standalone edge node. */
export function defaultClusterSpecs(hostileNames: boolean): ClusterSpec[] {
  const specs = [labSpec(), prodSpec(), edgeSpec()];
  return hostileNames
    ? specs.map((spec) => ({ ...spec, guests: [...spec.guests, ...hostileGuests(spec)] }))
    : specs;
}

/** Returns guests whose names test a client's escaping. A real cluster would reject some of them. */
function hostileGuests(spec: ClusterSpec): GuestSpec[] {
  const node = spec.nodes[0]?.name ?? '';
  const names = [
    '<img src=x onerror=alert(1)>',
    '"><script>alert(document.domain)</script>',
    'поставка-数据库-🦊',
    'invoice\u202egpj.exe',
    '$(command:workbench.action.quit) [link](command:evil)',
    `very-long-${'x'.repeat(240)}`,
  ];
  return names.map((name, index) => ({
    vmid: 7001 + index,
    name,
    node,
    tags: ['<b>bold</b>', 'ünïcödé'],
    description: `# ${name}\n\n[click](javascript:alert(1))`,
    ha: { state: 'started', comment: name },
  }));
}
