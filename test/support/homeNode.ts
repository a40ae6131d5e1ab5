import type { ClusterSpec } from '../../src/simulator/world/clusterSpec.ts';
import { edgeSpec } from '../../src/simulator/world/defaultWorld/edge.ts';

const containers =
  'pihole nginx jellyfin nextcloud paperless vaultwarden gitea grafana influxdb mqtt zigbee unifi immich syncthing wireguard postgres redis wiki sonarr minecraft'.split(
    ' ',
  );

/** A standalone node with 2 VMs and 20 containers. */
export function homeNodeSpec(): ClusterSpec {
  const edge = edgeSpec();
  return {
    ...edge,
    name: 'home',
    guests: [
      ...edge.guests.slice(0, 2),
      ...containers.map(
        (name, index) =>
          ({
            vmid: 200 + index,
            type: 'lxc',
            name,
            node: 'edge-01',
            memoryGib: 1,
            averageCpu: 0.01 * (1 + (index % 5)),
            ...(name === 'minecraft' && { status: 'stopped' as const, isNew: true }),
          }) as const,
      ),
    ],
  };
}
