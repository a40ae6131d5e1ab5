import { pveApi } from '../../../src/pve/api/pveApi.ts';
import { auditedCalls } from '../../service/operations/auditedCalls.ts';

/** Lists the routes of Proxmox VE that the product calls. */

/** The parameters that the product may send, by method and path template. A guest's settings are not included. */
export type UsedRoutes = ReadonlyMap<string, readonly string[]>;

/** The placeholders of readers that stand for a fixed part of a path. */
const fixedParts: Readonly<Record<string, readonly string[]>> = {
  '{kind}': ['qemu', 'lxc'],
  '{type}': ['pci', 'usb', 'dir'],
};

function expand(template: string): string[] {
  const [placeholder, values] = Object.entries(fixedParts).find(([name]) => template.includes(name)) ?? [];
  return placeholder && values ? values.map((value) => template.replace(placeholder, value)) : [template];
}

type Route = [route: string, parameters: readonly string[]];

/** Returns the routes of the readers, the audited write calls and the consoles. */
export function usedRoutes(): UsedRoutes {
  const consoles = ['/nodes/{node}', '/nodes/{node}/{kind}/{vmid}'].map((path) => ({
    template: `${path}/vncwebsocket`,
    query: ['port', 'vncticket'],
  }));
  const reads = [...Object.values(pveApi), ...consoles].flatMap(({ template, query }) =>
    expand(template).map((path): Route => [`GET ${path}`, query]),
  );
  const writes = Object.entries(auditedCalls).map(
    ([route, { sends = [], requires, requiresWithHa }]): Route => [
      route,
      [...sends, ...Object.keys({ ...requires, ...requiresWithHa })],
    ],
  );
  return new Map([...reads, ...writes].sort(([a], [b]) => (a < b ? -1 : 1)));
}
