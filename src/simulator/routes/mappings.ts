import { get, type Route, reply } from './route.ts';

/** Routes for the cluster's PCI, USB and directory mappings. */

/** How a mapping of each kind names its device on a node. */
const deviceOptions = {
  pci: 'id=10de:2235,path=0000:41:00.0',
  usb: 'id=1a86:55d4',
  dir: 'path=/srv/share',
} as const;

/** `/cluster/mapping/{pci,usb,dir}`: the resource mappings that the caller may use or audit. */
export const mappingRoutes: readonly Route[] = Object.entries(deviceOptions).map(([kind, device]) =>
  get(`/cluster/mapping/${kind}`, null, ({ view, hasPrivilege, query }) =>
    reply(
      [...view.cluster.deviceMappings]
        .filter(([, mapping]) => (mapping.kind ?? 'pci') === kind)
        .filter(([id]) =>
          ['Mapping.Audit', 'Mapping.Use', 'Mapping.Modify'].some((privilege) =>
            hasPrivilege(`/mapping/${kind}/${id}`, privilege),
          ),
        )
        .map(([id, { nodes, isLiveMigratable, error }]) => ({
          id,
          type: kind,
          map: nodes.map((node) => `node=${node},${device}`),
          digest: '5c1f0e7a9b3d2c4e6f8a0b1c2d3e4f5a6b7c8d9e',
          ...(isLiveMigratable === true ? { 'live-migration-capable': 1 } : {}),
          ...(query.has('check-node') && {
            [kind === 'usb' ? 'errors' : 'checks']: checkOnNode(query.get('check-node') ?? '', nodes, error),
          }),
        })),
    ),
  ),
);

function checkOnNode(node: string, nodes: readonly string[], error: string | undefined): object[] {
  if (!nodes.includes(node)) return [{ severity: 'warning', message: `No mapping for node ${node}.` }];
  return error === undefined ? [] : [{ severity: 'error', message: `Invalid configuration: ${error}\n` }];
}
