import { splitWords } from '../base/text.ts';
import { contains, type IpNetwork, parseNetwork } from './ipNetworks.ts';

/** Evaluates the NetBox plugin's settings that limit the addresses to which its backend connects. */

/** The ranges that each setting blocks, with their exceptions. It is empty if nothing is blocked. */
export type AddressPolicy = readonly {
  readonly setting: string;
  readonly ranges: readonly string[];
  readonly exceptions: readonly string[];
}[];

/** The fields of the plugin's settings that {@link toAddressPolicy} reads. */
export const addressPolicyFields: readonly string[] = [
  'explicitly_blocked_ip_ranges',
  'ssrf_protection_enabled',
  'allow_private_ips',
  'additional_allowed_ip_ranges',
];

const privateRanges = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', 'fc00::/7'];
const mappedIpv4 = parseNetwork('::ffff:0:0/96');

/** Returns the policy of the plugin's global settings. */
export function toAddressPolicy(settings: Readonly<Record<string, unknown>>): AddressPolicy {
  const rangesOf = (name: string): string[] => splitWords(String(settings[name] ?? ''));
  const blocksPrivate = settings.allow_private_ips === false && settings.ssrf_protection_enabled !== false;
  return [
    {
      setting: 'explicitly_blocked_ip_ranges',
      ranges: rangesOf('explicitly_blocked_ip_ranges'),
      exceptions: [],
    },
    {
      setting: 'allow_private_ips',
      ranges: blocksPrivate ? privateRanges : [],
      exceptions: rangesOf('additional_allowed_ip_ranges'),
    },
  ].filter(({ ranges }) => ranges.length > 0);
}

/** Returns the name of the setting that blocks an IP address, or `null` if the address is allowed. */
export function findBlockingSetting(policy: AddressPolicy, address: string): string | null {
  const parsed = parseNetwork(address.replace(/%.*/, ''));
  const forms: (IpNetwork | null)[] = [parsed];
  if (parsed !== null && contains(mappedIpv4, parsed))
    forms.push({ bits: 32, address: parsed.address & 0xffff_ffffn, length: 32 });
  const isIn = (ranges: readonly string[]): boolean =>
    ranges.some((range) => forms.some((form) => contains(parseNetwork(range), form)));
  return policy.find(({ ranges, exceptions }) => isIn(ranges) && !isIn(exceptions))?.setting ?? null;
}
