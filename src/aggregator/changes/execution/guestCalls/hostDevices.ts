import { parsePropertyString } from '../../../../base/propertyString.ts';
import { isUnmappedDevice } from '../../../../pve/savedConfig.ts';

/** Returns whether a setting passes a device or a file of the node through without a mapping, which only root may do. */
export function isRootOnlyDevice(key: string, value: string): boolean {
  if (/^serial\d$/.test(key)) return value !== 'socket';
  return isUnmappedDevice(key, value) || (key.startsWith('hostpci') && value.includes('romfile='));
}

/** Returns the path on which a setting needs `Mapping.Use`, if any. */
export function mappingPath(key: string, value: string): string | undefined {
  if (key === 'rng0') return value.includes('/dev/hwrng') ? '/mapping/hwrng' : undefined;
  const type = /^(?:host)?(pci|usb|virtiofs)\d+$/.exec(key)?.[1];
  if (type === undefined) return undefined;
  const { head, pairs } = parsePropertyString(value);
  const name = type === 'virtiofs' ? (pairs.get('dirid') ?? head) : pairs.get('mapping');
  return name ? `/mapping/${type === 'virtiofs' ? 'dir' : type}/${name}` : undefined;
}
