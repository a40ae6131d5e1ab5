import { authoritiesOf } from '../../http/caFile.ts';
import { normalizeFingerprint, type TlsTrust } from '../../http/tlsConnect.ts';
import { isRecord } from '../../netbox/present.ts';
import { NetBoxClient } from './netboxClient.ts';
import type { ResolvedNetBox } from './resolveNetBox.ts';

/** Opens no socket before the first request. @throws HttpFailure when the CA file cannot be read. */
export function openNetBox(config: ResolvedNetBox, readCaFile: (path: string) => Uint8Array): NetBoxClient {
  return new NetBoxClient({
    url: config.url,
    token: config.token,
    trust: trustOf(config, readCaFile),
    deadlineMs: config.callDeadlineMs,
    maxAtOnce: config.maxRequestsAtOnce,
  });
}

/** A pin wins over everything: it is the strictest choice. */
function trustOf(config: ResolvedNetBox, readCaFile: (path: string) => Uint8Array): TlsTrust {
  if (config.fingerprint !== undefined)
    return { mode: 'pinned', fingerprint: normalizeFingerprint(config.fingerprint) };
  if (!config.verifyTls) return { mode: 'notVerified' };
  return config.caFile === undefined
    ? { mode: 'verified' }
    : { mode: 'customCa', caPem: authoritiesOf(config.caFile, readCaFile, new URL(config.url).host) };
}

/** What a release of NetBox offers. */
export interface NetBoxRelease {
  readonly version: string;
  /** Types of virtual machines came with 4.6. */
  readonly hasVmTypes: boolean;
}

/** Oldest release whose objects have the form that is written here. */
const oldest = [4, 5] as const;

/**
 * The release that NetBox named beside its answers. It is asked where a proxy has left that out.
 *
 * @throws Error when the release is too old.
 */
export async function readRelease(client: NetBoxClient): Promise<NetBoxRelease> {
  const version = client.apiVersion ?? (await askForVersion(client));
  const [major = 0, minor = 0] = version.split('.').map((part) => Number.parseInt(part, 10) || 0);
  if (major < oldest[0] || (major === oldest[0] && minor < oldest[1]))
    throw new Error(
      `is release ${version === '' ? 'unknown' : version}; ${oldest.join('.')} is the oldest that can be kept`,
    );
  return { version, hasVmTypes: major > 4 || minor >= 6 };
}

async function askForVersion(client: NetBoxClient): Promise<string> {
  const status = await client.get('/status/');
  return isRecord(status) ? String(status['netbox-version'] ?? '') : '';
}
