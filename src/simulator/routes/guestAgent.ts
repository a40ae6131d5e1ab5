import { PveError } from '../pveError.ts';
import { usedFilesystemBytes } from '../world/broadcast.ts';
import { hasAgent } from '../world/guestLifecycle.ts';
import type { SimGuest } from '../world/model.ts';
import { parseOptions } from '../world/propertyString.ts';
import { get, guestFromPath, type Route, reply } from './route.ts';

type Row = Record<string, unknown>;

/** Routes for data from inside guests, reported by a VM's guest agent or a container's host. */
export const guestAgentRoutes: readonly Route[] = [
  get('/nodes/{node}/qemu/{vmid}/agent/{command}', null, (context) => {
    const { view, parameters, hasPrivilege } = context;
    const path = `/vms/${parameters.vmid}`;
    const privilege = view.cluster.release.haRules ? 'VM.GuestAgent.Audit' : 'VM.Monitor';
    if (!hasPrivilege(path, privilege))
      throw new PveError(403, `Permission check failed (${path}, ${privilege})\n`);
    const handler = agentCommands[parameters.command ?? ''];
    if (handler === undefined)
      throw new PveError(
        501,
        `Method 'GET /nodes/${parameters.node}/qemu/${parameters.vmid}/agent/${parameters.command}' not implemented`,
      );
    const guest = guestFromPath(context);
    if (!hasAgent(guest)) throw new PveError(500, 'No QEMU guest agent configured\n');
    if (guest.startedAtMs === null) throw new PveError(500, `VM ${guest.vmid} is not running\n`);
    if (guest.isAgentStopped) throw new PveError(500, 'QEMU guest agent is not running\n');
    return reply({ result: handler(guest, view.cluster.name) });
  }),
  get('/nodes/{node}/lxc/{vmid}/interfaces', ['/vms/{vmid}', 'VM.Audit'], (context) => {
    const guest = guestFromPath({ ...context, parameters: { ...context.parameters, type: 'lxc' } });
    if (guest.startedAtMs === null) return reply(null);
    return reply([
      { name: 'lo', hwaddr: '00:00:00:00:00:00', inet: '127.0.0.1/8', inet6: '::1/128' },
      ...interfacesOf(guest, context.view.cluster.name).map(({ name, mac, address }) => ({
        name,
        hwaddr: mac.toLowerCase(),
        inet: `${address}/24`,
      })),
    ]);
  }),
];

const agentCommands: Readonly<Record<string, (guest: SimGuest, cluster: string) => unknown>> = {
  'get-fsinfo': (guest) => [
    {
      name: 'sda1',
      mountpoint: '/',
      type: 'ext4',
      'used-bytes': usedFilesystemBytes(guest),
      'total-bytes': guest.diskBytes,
      disk: [],
    },
    ...Object.entries(guest.otherFilesystems ?? {}).map(([mountpoint, ratio], index) => ({
      name: `sda${index + 2}`,
      mountpoint,
      type: 'ext4',
      'used-bytes': Math.ceil(ratio * guest.diskBytes),
      'total-bytes': guest.diskBytes,
      disk: [],
    })),
    {
      name: 'sr0',
      mountpoint: '/media/cdrom',
      type: 'iso9660',
      'used-bytes': 374_784,
      'total-bytes': 374_784,
      disk: [],
    },
  ],
  'get-host-name': ({ name, hostName }) => ({ 'host-name': hostName ?? name }),
  'get-osinfo': ({ osType }) =>
    osType.startsWith('w')
      ? { id: 'mswindows', name: 'Microsoft Windows', 'pretty-name': 'Windows', machine: 'x86_64' }
      : {
          id: 'debian',
          name: 'Debian GNU/Linux',
          'pretty-name': 'Debian GNU/Linux 13 (trixie)',
          version: '13 (trixie)',
          'version-id': '13',
          'kernel-release': '6.12.48+deb13-amd64',
          machine: 'x86_64',
        },
  'network-get-interfaces': (guest, cluster): Row[] => [
    {
      name: 'lo',
      'hardware-address': '00:00:00:00:00:00',
      'ip-addresses': [{ 'ip-address': '127.0.0.1', 'ip-address-type': 'ipv4', prefix: 8 }],
    },
    ...interfacesOf(guest, cluster).map(({ name, mac, address }) => ({
      name,
      'hardware-address': mac.toLowerCase(),
      'ip-addresses': [{ 'ip-address': address, 'ip-address-type': 'ipv4', prefix: 24 }],
    })),
  ],
};

/**
 * Returns the guest's network interfaces. The second octet of an address encodes the cluster, and the last two the
 * VMID.
 */
function interfacesOf(
  { vmid, config, address }: SimGuest,
  cluster: string,
): { name: string; mac: string; address: string }[] {
  const clusterOctet = [...cluster].reduce((sum, letter) => (sum * 31 + letter.charCodeAt(0)) % 200, 7);
  return [...config]
    .filter(([key]) => /^net\d+$/.test(key))
    .map(([key, value]) => {
      const options = parseOptions(value, 'model');
      const index = Number(key.slice('net'.length));
      return {
        name: options.get('name') ?? `ens${18 + index}`,
        mac: /(?:[0-9A-F]{2}:){5}[0-9A-F]{2}/i.exec(value)?.[0] ?? '',
        address: address ?? `10.${20 + clusterOctet}.${Math.floor(vmid / 250) % 250}.${(vmid % 250) + 1}`,
      };
    });
}
