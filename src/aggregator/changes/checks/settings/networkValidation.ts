import { isIP, isIPv4, isIPv6 } from 'node:net';
import { parsePropertyString } from '../../../../base/propertyString.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import { guestSettingMessages } from '../../execution/guestCalls/guestSettingMessages.ts';
import { type CheckResult, warning } from '../findings/checkResult.ts';
import { ipConfigOf } from './cloudInit.ts';
import { desiredNics } from './guestParams.ts';
import { isPublicKey } from './publicKey.ts';

/*
 * Validates IP addresses and SSH keys. Proxmox validates them only when the settings are written, which for a clone
 * is after the copy, so the plan checks them first.
 */

/** Returns findings for the addresses and public keys that Proxmox would reject. */
export function networkFindings(diff: Pick<ParsedDiff, 'kind' | 'payload'>): CheckResult[] {
  const { kind, payload } = diff;
  const findings: CheckResult[] = [];
  const blocked = (field: string, message: string): void => {
    findings.push({ code: 'network_invalid', verdict: 'blocked', message, field });
  };
  if (kind === 'qemu' && payload.cloud_init?.network !== undefined) {
    const ipconfig0 = ipConfigOf(payload.cloud_init.network);
    for (const problem of ipconfig0 === undefined
      ? []
      : [...ipConfigProblems(ipconfig0), ...addressProblems(ipconfig0)])
      blocked('cloud_init.network', problem);
  }
  for (const [field, value] of Object.entries(kind === 'qemu' ? (payload.cloud_init ?? {}) : {}))
    if (field.startsWith('ipconfig') && typeof value === 'string')
      for (const problem of [...ipConfigProblems(value), ...addressProblems(value)])
        blocked(`cloud_init.${field}`, problem);
  if (kind === 'qemu')
    for (const server of payload.cloud_init?.dns_servers ?? []) {
      if (isAddress(server)) continue;
      if (dnsName.test(server) && !/^[\d.]+$/.test(server))
        findings.push(
          warning(
            reasonCodes.dnsServerNotAnAddress,
            guestSettingMessages.dnsServerIsHostName.finding({ server }),
            'cloud_init.dns_servers',
          ),
        );
      else blocked('cloud_init.dns_servers', guestSettingMessages.invalidDnsServer({ server }));
    }
  for (const [index, line] of (payload.cloud_init?.ssh_keys ?? []).entries())
    if (!isPublicKey(line))
      blocked('cloud_init.ssh_keys', guestSettingMessages.incompletePublicKey({ position: index + 1 }));
  if (kind === 'lxc')
    for (const { key, value } of desiredNics(payload))
      for (const problem of addressProblems(value)) blocked('nics', `${key}: ${problem}`);
  return findings;
}

const isV6 = (text: string): boolean => isIPv6(text) && isAddress(text);

const dnsName = /^(?:[A-Za-z0-9](?:[A-Za-z0-9-]*[A-Za-z0-9])?(?:\.|$))+$/;

/** Keywords that are valid in place of an address, by option. */
const addressKeywords: Readonly<Record<string, readonly string[]>> = {
  ip: ['dhcp', 'manual'],
  ip6: ['auto', 'dhcp', 'manual'],
};

/** Returns messages for the unknown and duplicate parts of an `ipconfig0`. */
function ipConfigProblems(text: string): string[] {
  const seenNames = new Set<string>();
  return text.split(',').flatMap((part) => {
    if (part.trim() === '') return [];
    const [, name] = /^(ip6?|gw6?)=./.exec(part) ?? [];
    if (name === undefined) return [guestSettingMessages.invalidIpConfigPart({ text: part.slice(0, 60) })];
    if (seenNames.has(name)) return [guestSettingMessages.duplicate({ key: name })];
    seenNames.add(name);
    return [];
  });
}

function addressProblems(text: string): string[] {
  const { pairs } = parsePropertyString(text);
  const problems: string[] = [];
  for (const [name, isValid, example] of [
    ['ip', isIPv4, '10.0.0.5/24'],
    ['ip6', isV6, '2001:db8::5/64'],
  ] as const) {
    const value = pairs.get(name);
    if (value === undefined || addressKeywords[name]?.includes(value) === true) continue;
    const [address = '', prefix, ...rest] = value.split('/');
    if (isValid(address) && prefix === undefined)
      problems.push(guestSettingMessages.prefixMissing({ address: value, example }));
    else if (!isValid(address) || rest.length > 0 || !isPrefix(prefix ?? '', name === 'ip' ? 32 : 128))
      problems.push(guestSettingMessages.invalidAddress({ address: value, example }));
  }
  for (const [name, isValid, addressOption] of [
    ['gw', isIPv4, 'ip'],
    ['gw6', isV6, 'ip6'],
  ] as const) {
    const value = pairs.get(name);
    if (value === undefined) continue;
    if (!isValid(value)) problems.push(guestSettingMessages.invalidGateway({ address: value }));
    const address = pairs.get(addressOption);
    if (address === undefined || addressKeywords[addressOption]?.includes(address) === true)
      problems.push(
        address === undefined
          ? guestSettingMessages.gatewayWithoutAddress({ gateway: value, option: addressOption })
          : guestSettingMessages.gatewayWithDynamicAddress({
              gateway: value,
              option: addressOption,
              address,
            }),
      );
  }
  return problems;
}

/** Returns whether the text is an IP address without a zone ID, which Node.js would accept. */
function isAddress(text: string): boolean {
  return isIP(text) !== 0 && !text.includes('%');
}

/** Proxmox rejects prefix lengths below 8. */
function isPrefix(text: string, max: number): boolean {
  return /^\d{1,3}$/.test(text) && Number(text) >= 8 && Number(text) <= max;
}
