import { createServer, isIPv6 } from 'node:net';
import { hostname, networkInterfaces } from 'node:os';
import type { ServerCertificate } from '../../aggregator/identity/serverCertificate.ts';
import { type AggregatorConfigInput, hostConfigSchema } from '../../contract/config/aggregatorConfig.ts';
import { CommandError, codeOf } from '../commandLine.ts';
import { defaultPort } from '../defaultListener.ts';
import { serviceDirectory } from './initArguments.ts';
import { initMessages } from './initMessages.ts';
import { askUntilValid, askYesOrNo, type Prompter } from './prompter.ts';

/** Sets up access from other machines: the listener, the public URL and a certificate. */

/** The settings and the certificate for serving HTTPS on all addresses. */
export interface HttpsAccess {
  readonly config: Pick<AggregatorConfigInput, 'listen' | 'publicUrl' | 'allowedHosts'>;
  readonly certificate: ServerCertificate;
}

/** Offers access from other machines. Returns `null` if the user declines. */
export async function offerHttps(prompter: Prompter): Promise<HttpsAccess | null> {
  const isWanted = await askYesOrNo(prompter, initMessages.askHttps(), true);
  if (!isWanted) return null;
  const suggestion = `${ownAddresses()[0] ?? hostname()}:${defaultPort}`;
  return askUntilValid(
    () => prompter.ask(initMessages.askPublicAddress({ suggestion })),
    (answer) => setUpHttps(answer || suggestion),
  );
}

/**
 * @param address the name or address that others use, with an optional port, or an HTTPS URL.
 * @throws CommandError if the address is invalid or its port is not available.
 */
export async function setUpHttps(address: string): Promise<HttpsAccess> {
  const url = toPublicUrl(address);
  const listen = await findListener(Number(url.port || 443));
  const otherNames = [hostname().toLowerCase(), ...ownAddresses()].filter(
    (name) => name !== url.hostname && isHostName(name),
  );
  // Only this command needs the certificate library.
  const { createSelfSignedCertificate } = await import('./selfSignedCertificate.ts');
  const names = new Set([
    url.hostname.replace(/^\[|\]$/g, ''),
    ...otherNames,
    'localhost',
    '127.0.0.1',
    '::1',
  ]);
  return {
    config: { listen, publicUrl: url.origin, allowedHosts: otherNames },
    certificate: await createSelfSignedCertificate([...names]),
  };
}

/** Only a URL with a scheme implies port 443. */
function toPublicUrl(address: string): URL {
  const authority = isIPv6(address) ? `[${address}]` : address.replace(/\/$/, '');
  const withPort = /:\d+$/.test(authority) ? authority : `${authority}:${defaultPort}`;
  const url = URL.parse(address.includes('://') ? address : `https://${withPort}`);
  const isValid =
    url?.protocol === 'https:' &&
    url.href === `${url.origin}/` &&
    url.port !== '0' &&
    isHostName(url.hostname) &&
    !['0.0.0.0', '[::]'].includes(url.hostname);
  if (!isValid) throw new CommandError(initMessages.invalidPublicAddress());
  return url;
}

function isHostName(name: string): boolean {
  return hostConfigSchema.safeParse({ allowedHosts: [name] }).success;
}

/** Returns the IPv4 addresses of this machine, without loopback and link-local ones. */
function ownAddresses(): string[] {
  return Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .filter(
      ({ family, internal, address }) => family === 'IPv4' && !internal && !address.startsWith('169.254.'),
    )
    .map(({ address }) => address);
}

/** Returns the wildcard address that this machine supports. `::` also accepts IPv4. */
async function findListener(port: number): Promise<{ readonly host: string; readonly port: number }> {
  const host = (await listenError('::', 0)) === null ? '::' : '0.0.0.0';
  const code = await listenError(host, port);
  // Unlike this command, the service may use ports below 1024.
  if (code === null || (code === 'EACCES' && serviceDirectory() !== null)) return { host, port };
  throw new CommandError(initMessages.portUnavailable({ port, code }));
}

function listenError(host: string, port: number): Promise<string | null> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', (error) => resolve(codeOf(error)));
    server.listen({ host, port }, () => server.close(() => resolve(null)));
  });
}
