import dns from 'node:dns';
import net from 'node:net';

/** `HTTPS_PROXY` and `NO_PROXY`, in capitals or small letters, as a process has them in its environment. */
export type ProxyVariables = Readonly<Record<string, string | undefined>>;

/** A name that takes longer to look up is left to the proxy, milliseconds. */
const lookupMs = 1_000;

/** Loopback, private, shared (as VPNs use it) and link-local addresses. */
const ownNetworks = networksOf([
  ...['127.0.0.0/8', '10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '100.64.0.0/10', '169.254.0.0/16'],
  ...['::1', 'fc00::/7', 'fe80::/10'],
]);

/** The proxy that is set, as it is written; `null` when there is none. */
export function proxyOf(variables: ProxyVariables): string | null {
  return (variables.HTTPS_PROXY || variables.https_proxy)?.trim() || null;
}

/**
 * Whether a server is reached without the proxy: `NO_PROXY` names it, or its address is private. Clusters mostly have such addresses,
 * and for a proxy elsewhere they mean other machines.
 *
 * @param host name or address, without brackets.
 */
export async function isReachedDirectly(
  host: string,
  port: number,
  variables: ProxyVariables,
): Promise<boolean> {
  const entries = (variables.NO_PROXY || variables.no_proxy || '').toLowerCase().split(/[\s,]+/);
  const exempt = entries.flatMap((entry) => forPort(entry, port) ?? []);
  if (exempt.some((entry) => entry === '*' || isInDomain(host.toLowerCase(), entry))) return true;
  const networks = [ownNetworks, networksOf(exempt)];
  const addresses = net.isIP(host) === 0 ? await addressesOf(host) : [host];
  return addresses.some((address) => networks.some((list) => list.check(address, familyOf(address))));
}

/** An entry without its port; `null` when it is for another one. */
function forPort(entry: string, port: number): string | null {
  const [, host = entry, only] =
    /^\[([^\]]+)\](?::(\d+))?$/.exec(entry) ?? /^([^:]+):(\d+)$/.exec(entry) ?? [];
  return only === undefined || Number(only) === port ? host : null;
}

function isInDomain(host: string, entry: string): boolean {
  const domain = entry.replace(/^\*?\./, '');
  return domain !== '' && net.isIP(host) === 0 && (host === domain || host.endsWith(`.${domain}`));
}

/** The addresses and networks among entries. */
function networksOf(entries: readonly string[]): net.BlockList {
  const list = new net.BlockList();
  for (const entry of entries) {
    const [, address = '', prefix] = /^([^/]+)(?:\/(\d+))?$/.exec(entry) ?? [];
    if (net.isIP(address) === 0) continue;
    const allBits = net.isIPv6(address) ? 128 : 32;
    const bits = Number(prefix ?? allBits);
    if (bits <= allBits) list.addSubnet(address, bits, familyOf(address));
  }
  return list;
}

function familyOf(address: string): net.IPVersion {
  return net.isIPv6(address) ? 'ipv6' : 'ipv4';
}

/** None for a name that is not known here, as in networks where only the proxy knows names of the internet. */
function addressesOf(name: string): Promise<readonly string[]> {
  return new Promise((resolve) => {
    const limit = setTimeout(() => resolve([]), lookupMs);
    dns.lookup(name, { all: true }, (error, found) => {
      clearTimeout(limit);
      resolve(error === null ? found.map(({ address }) => address) : []);
    });
  });
}
