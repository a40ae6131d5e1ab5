import { isIP, isIPv4, isIPv6 } from 'node:net';
import type { ReadDiff } from '../../../contract/intent/diff.ts';
import type { PlanFinding } from '../../../contract/intent/plan.ts';
import { parsePropertyString } from '../../../pve/propertyString.ts';
import { cloudInitParams } from './cloudInit.ts';
import { wantedNics } from './guestParams.ts';
import { isPublicKey } from './publicKey.ts';

/*
 * Addresses and cards in the form that Proxmox takes. It checks them when the settings are written, which for a clone is after
 * the copy was made: what it would refuse has to be found before.
 */

/** What Proxmox would refuse about the addresses and public keys of a payload. */
export function networkFindings(diff: Pick<ReadDiff, 'kind' | 'payload'>): PlanFinding[] {
  const { kind, payload } = diff;
  const findings: PlanFinding[] = [];
  const blocked = (field: string, message: string): void => {
    findings.push({ code: 'network_invalid', verdict: 'blocked', message, field });
  };
  if (kind === 'qemu' && payload.cloud_init?.network !== undefined) {
    const { ipconfig0 } = cloudInitParams({ network: payload.cloud_init.network });
    for (const fault of ipconfig0 === undefined
      ? []
      : [...partFaults(ipconfig0), ...addressFaults(ipconfig0)])
      blocked('cloud_init.network', fault);
  }
  if (kind === 'qemu')
    for (const server of payload.cloud_init?.dns_servers ?? []) {
      if (isAddress(server)) continue;
      if (dnsName.test(server) && !/^[\d.]+$/.test(server))
        findings.push({
          code: 'dns_server_by_name',
          verdict: 'warning',
          message: `${server} is a name, which the guest cannot look up before it has a DNS server. Write its address.`,
          field: 'cloud_init.dns_servers',
        });
      else
        blocked(
          'cloud_init.dns_servers',
          `${server} is no address of a DNS server. Write one such as 10.0.0.53.`,
        );
    }
  for (const [index, line] of (payload.cloud_init?.ssh_keys ?? []).entries())
    if (!isPublicKey(line))
      blocked(
        'cloud_init.ssh_keys',
        `Public key ${index + 1} is not whole. Copy the line again from its file, which ends in .pub.`,
      );
  if (kind === 'lxc')
    for (const { key, value } of wantedNics(payload))
      for (const fault of addressFaults(value)) blocked('nics', `${key}: ${fault}`);
  return findings;
}

const isV6 = (text: string): boolean => isIPv6(text) && isAddress(text);

const dnsName = /^(?:[A-Za-z0-9](?:[A-Za-z0-9-]*[A-Za-z0-9])?(?:\.|$))+$/;

/** Words that stand for an address, by option. */
const addressWords: Readonly<Record<string, readonly string[]>> = {
  ip: ['dhcp', 'manual'],
  ip6: ['auto', 'dhcp', 'manual'],
};

/** Parts of an `ipconfig0` that name nothing, or what is named already. */
function partFaults(text: string): string[] {
  const given = new Set<string>();
  return text.split(',').flatMap((part) => {
    if (part.trim() === '') return [];
    const [, name] = /^(ip6?|gw6?)=./.exec(part) ?? [];
    if (name === undefined)
      return [
        `${part.slice(0, 60)} is no part of an address. Write ip=, gw=, ip6= or gw6= before the value.`,
      ];
    if (given.has(name)) return [`${name} is given twice. Keep one of them.`];
    given.add(name);
    return [];
  });
}

function addressFaults(text: string): string[] {
  const { pairs } = parsePropertyString(text);
  const faults: string[] = [];
  for (const [name, isRight, example] of [
    ['ip', isIPv4, '10.0.0.5/24'],
    ['ip6', isV6, '2001:db8::5/64'],
  ] as const) {
    const value = pairs.get(name);
    if (value === undefined || addressWords[name]?.includes(value) === true) continue;
    const [address = '', prefix, ...rest] = value.split('/');
    if (isRight(address) && prefix === undefined)
      faults.push(`${value} needs the length of its network prefix, as ${example}.`);
    else if (!isRight(address) || rest.length > 0 || !isPrefix(prefix ?? '', name === 'ip' ? 32 : 128))
      faults.push(`${value} is no address with prefix. Write it as ${example}.`);
  }
  for (const [name, isRight, beside] of [
    ['gw', isIPv4, 'ip'],
    ['gw6', isV6, 'ip6'],
  ] as const) {
    const value = pairs.get(name);
    if (value === undefined) continue;
    if (!isRight(value)) faults.push(`${value} is no address of a gateway. Write it without a prefix.`);
    const address = pairs.get(beside);
    if (address === undefined || addressWords[beside]?.includes(address) === true)
      faults.push(
        `Gateway ${value} needs an address of its kind beside it, as ${beside}=…, not ${address ?? 'none'}.`,
      );
  }
  return faults;
}

/** An address without the interface that Node takes behind one. */
function isAddress(text: string): boolean {
  return isIP(text) !== 0 && !text.includes('%');
}

/** Proxmox takes no network of more than a 7 bit prefix. */
function isPrefix(text: string, most: number): boolean {
  return /^\d{1,3}$/.test(text) && Number(text) >= 8 && Number(text) <= most;
}
