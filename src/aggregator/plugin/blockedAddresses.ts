import { lookup } from 'node:dns/promises';
import {
  type AddressPolicy,
  addressPolicyFields,
  findBlockingSetting,
  toAddressPolicy,
} from '../../netbox/addressPolicy.ts';
import { type NetBoxClient, NetBoxRejectionError } from '../netbox/netboxClient.ts';
import { readPluginSettings } from '../netbox/pluginSettings/pluginDefaults.ts';
import { httpStatusOf } from '../netbox/read/listRows.ts';
import { pluginBackendMessages } from './pluginBackendMessages.ts';

/** Checks the addresses of Proxmox endpoints against the ranges that the NetBox plugin's settings block. */

/** Reads the plugin's policy. Rejects if NetBox does not return the settings. */
export async function readAddressPolicy(client: NetBoxClient): Promise<AddressPolicy> {
  const settings = await readPluginSettings(client, addressPolicyFields).catch((error: unknown) => {
    if (httpStatusOf(error) === 404) return {};
    throw error;
  });
  if (settings instanceof NetBoxRejectionError) throw settings;
  return toAddressPolicy(settings);
}

/** Returns why an endpoint must not be contacted, or `null` if it may be. Rejects if its name cannot be resolved. */
export async function describeBlock(
  policy: AddressPolicy,
  name: string,
  host: string,
): Promise<string | null> {
  for (const { address } of policy.length === 0 ? [] : await lookup(host, { all: true })) {
    const setting = findBlockingSetting(policy, address);
    if (setting !== null) return pluginBackendMessages.addressBlocked({ name, address, setting });
  }
  return null;
}
