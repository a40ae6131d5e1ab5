/** QEMU machine versions, such as `10.1` or `9.2+pve1`. The suffix is a revision by Proxmox. */

/** Returns the version in a machine type such as `pc-q35-9.2+pve1`, or `undefined` for a type without one, such as `q35`. */
export function machineVersionOf(machine: string | null | undefined): string | undefined {
  const [, release, revision = ''] = /(\d+\.\d+)(?:\.\d+)?(\+pve[1-9]\d*)?/.exec(machine ?? '') ?? [];
  return release === undefined ? undefined : `${release}${revision}`;
}

/** Returns whether a version is older than another, ignoring the parts after `precision`. */
export function isOlderMachine(
  version: string,
  other: string,
  precision: 'major' | 'minor' | 'revision' = 'revision',
): boolean {
  const [own, others] = [version, other].map((text) => text.split(/\D+/).map(Number));
  const indexes = { major: [0], minor: [0, 1], revision: [0, 1, 2] }[precision];
  return (indexes.map((index) => (own?.[index] ?? 0) - (others?.[index] ?? 0)).find(Boolean) ?? 0) < 0;
}
