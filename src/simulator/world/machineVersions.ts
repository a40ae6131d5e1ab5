import type { SimCluster, SimGuest } from './model.ts';

/** The QEMU versions of simulated nodes, and the machine versions of their VMs. */

const versionPattern = /\d+\.\d+/;

/** Returns the version of a node's QEMU package, such as `10.1.2`. */
export function installedQemu({ nodes, release }: SimCluster, node: string): string {
  return nodes.get(node)?.packages.byName.get('pve-qemu-kvm')?.installed.split('-')[0] ?? release.qemu;
}

/** Returns the machine versions that a node supports, newest first. */
export function supportedMachineVersions(cluster: SimCluster, node: string): string[] {
  const [major = 0, minor = 0] = installedQemu(cluster, node).split('.').map(Number);
  const versions: string[] = [];
  for (let series = major; series >= 5; series -= 1)
    for (let release = series === major ? minor : 2; release >= 0; release -= 1)
      versions.push(`${series}.${release}`);
  return versions.flatMap((version) =>
    version in machineRevisions ? [`${version}${machineRevisions[version]}`, version] : version,
  );
}

/** Returns the QEMU version and the machine type of a running VM. */
export function runningQemu(cluster: SimCluster, guest: SimGuest): { qemu: string; machine: string } {
  const node = cluster.store.guestNodes.get(guest.vmid) ?? '';
  return {
    qemu: guest.keptQemu ?? installedQemu(cluster, node),
    machine: guest.keptMachine ?? machineAtStart(cluster, guest, node),
  };
}

/** Installs another QEMU version on a node. Running VMs keep theirs. */
export function installQemu(cluster: SimCluster, node: string, version: string): void {
  for (const guest of cluster.guests.values()) {
    if (guest.type !== 'qemu' || guest.startedAtMs === null) continue;
    const { qemu, machine } = runningQemu(cluster, guest);
    guest.keptQemu = qemu;
    guest.keptMachine = machine;
  }
  const entry = cluster.nodes.get(node)?.packages.byName.get('pve-qemu-kvm');
  if (entry !== undefined) Object.assign(entry, { installed: `${version}-1`, candidate: `${version}-1` });
}

/** Returns Proxmox's error if a node's QEMU is too old to start a VM, or to receive it while it is running. */
export function machineError(cluster: SimCluster, guest: SimGuest, node: string): string | null {
  if (guest.type !== 'qemu') return null;
  const machine =
    guest.startedAtMs === null ? machineAtStart(cluster, guest, node) : runningQemu(cluster, guest).machine;
  const qemu = installedQemu(cluster, node);
  return (versionPattern.exec(machine)?.[0] ?? '').localeCompare(qemu, 'en', { numeric: true }) > 0
    ? `Installed QEMU version '${qemu}' is too old to run machine type '${machine}', please upgrade node '${node}'`
    : null;
}

function machineAtStart(cluster: SimCluster, { config }: SimGuest, node: string): string {
  const configured = config.get('machine') ?? '';
  const version = versionPattern.exec(configured) ?? versionPattern.exec(installedQemu(cluster, node));
  return `pc-${configured.includes('q35') ? 'q35' : 'i440fx'}-${version?.[0]}+pve0`;
}

/** Proxmox's own revisions of QEMU's machine versions. */
export const machineRevisions: Readonly<Record<string, string>> = {
  '9.2': '+pve1',
  '10.0': '+pve1',
  '11.0': '+pve2',
};
