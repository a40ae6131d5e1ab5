import { isNicKey } from '../../../../base/deviceKeys.ts';
import { parsePropertyString } from '../../../../base/propertyString.ts';
import type { GuestConfigValues } from '../../../../contract/intent/options/guestOptions.ts';

/**
 * Which settings of a VM reach cloud-init. Proxmox generates user data, network data and metadata, and a snippet
 * replaces one of them whole. A vendor snippet replaces nothing (`PVE::QemuServer::Cloudinit`).
 */

const userKeys = /^(?:name|ciuser|cipassword|sshkeys|ciupgrade)$/;
const networkKeys = /^(?:ipconfig\d+|nameserver|searchdomain)$/;

/** The OpenNebula format ignores snippets. */
function usedSnippets({ cicustom = '', citype }: GuestConfigValues): ReadonlyMap<string, string> {
  return parsePropertyString(citype === 'opennebula' ? '' : cicustom).pairs;
}

function dataTypeOf(key: string, { ostype = '', citype }: GuestConfigValues): string | null {
  // For Cloudbase-Init on Windows, Proxmox puts the login into the metadata.
  if (ostype.startsWith('w') && citype !== 'nocloud' && (key === 'cipassword' || key === 'sshkeys'))
    return 'meta';
  if (userKeys.test(key)) return 'user';
  return networkKeys.test(key) ? 'network' : null;
}

/** Returns the snippet that keeps a setting from reaching the VM, or `null` if there is none. */
export function findOverridingSnippet(
  key: string,
  config: GuestConfigValues,
): { type: string; volume: string } | null {
  const type = dataTypeOf(key, config);
  if (type === null) return null;
  const volume = usedSnippets(config).get(type);
  return volume === undefined ? null : { type, volume };
}

/**
 * Whether a changed setting gives the VM a new instance ID, which is a hash of the user data and the network data.
 * The key of a network device stands for its MAC address.
 */
export function changesInstanceId(key: string, before: GuestConfigValues, after: GuestConfigValues): boolean {
  const snippets = usedSnippets(after);
  // A meta snippet supplies the ID itself, and the OpenNebula format has none.
  if (snippets.has('meta') || after.citype === 'opennebula') return false;
  if (key === 'cicustom')
    return ['user', 'network', 'meta'].some((type) => usedSnippets(before).get(type) !== snippets.get(type));
  // The search domain completes a short host name.
  const isUserData = userKeys.test(key) || (key === 'searchdomain' && !after.name?.includes('.'));
  const isNetworkData = networkKeys.test(key) || (isNicKey(key) && key.replace('net', 'ipconfig') in after);
  return (isUserData && !snippets.has('user')) || (isNetworkData && !snippets.has('network'));
}
