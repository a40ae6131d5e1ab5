import { isRecord } from '../../base/parseJson.ts';
import { loadCaFile } from '../../http/caFile.ts';
import { normalizeFingerprint, type TlsTrust } from '../../http/tlsConnect.ts';
import { NetBoxClient } from './netboxClient.ts';
import { netboxSyncMessages } from './netboxSyncMessages.ts';
import type { ResolvedNetBox } from './resolveNetBox.ts';

/**
 * Creates a NetBox client, which connects on its first request.
 *
 * @throws HttpFailure if the CA file cannot be read
 */
export function openNetBox(config: ResolvedNetBox, readCaFile: (path: string) => Uint8Array): NetBoxClient {
  return new NetBoxClient({
    url: config.url,
    token: config.token,
    trust: resolveTlsTrust(config, readCaFile),
    timeoutMs: config.callDeadlineMs,
    maxConcurrency: config.maxRequestsAtOnce,
  });
}

/** Returns the TLS trust mode. A pinned fingerprint takes precedence, because it is the strictest option. */
function resolveTlsTrust(config: ResolvedNetBox, readCaFile: (path: string) => Uint8Array): TlsTrust {
  if (config.fingerprint !== undefined)
    return { mode: 'pinned', fingerprint: normalizeFingerprint(config.fingerprint) };
  if (!config.verifyTls) return { mode: 'notVerified' };
  return config.caFile === undefined
    ? { mode: 'verified' }
    : { mode: 'customCa', caPem: loadCaFile(config.caFile, readCaFile, new URL(config.url).host) };
}

/** NetBox's version and the features that depend on it. */
export interface NetBoxRelease {
  readonly version: string;
  /** VM types were added in 4.6. */
  readonly hasVmTypes: boolean;
}

/** The oldest NetBox version whose API the sync supports. */
const minVersion = [4, 5] as const;

/**
 * Returns NetBox's version from its response headers, or from `/status/` if a proxy removed the header.
 *
 * @throws Error if the version is too old
 */
export async function readRelease(client: NetBoxClient): Promise<NetBoxRelease> {
  const version = client.apiVersion ?? (await fetchVersion(client));
  const [major = 0, minor = 0] = version.split('.').map((part) => Number.parseInt(part, 10) || 0);
  if (major < minVersion[0] || (major === minVersion[0] && minor < minVersion[1]))
    throw new Error(
      version === ''
        ? netboxSyncMessages.versionUnknown({ minVersion: minVersion.join('.') })
        : netboxSyncMessages.versionTooOld({ version, minVersion: minVersion.join('.') }),
    );
  return { version, hasVmTypes: major > 4 || minor >= 6 };
}

async function fetchVersion(client: NetBoxClient): Promise<string> {
  const status = await client.get('/status/');
  return isRecord(status) ? String(status['netbox-version'] ?? '') : '';
}
