import { readFileSync } from 'node:fs';
import type { EndpointSet } from '../../aggregator/collect/endpoints/endpointSet.ts';
import { toFleetError } from '../../aggregator/collect/toFleetError.ts';
import type { ResolvedEndpoint } from '../../aggregator/config/config.ts';
import { createReaders } from '../../aggregator/config/createReaders.ts';
import { systemClock } from '../../base/clock.ts';
import { joinSentences } from '../../base/text.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import { certificateNameAdvice, proxyPortAdvice } from '../../domain/text/addressAdvice.ts';
import { connectionErrorMessages } from '../../domain/text/connectionErrorMessages.ts';
import { pveApi } from '../../pve/api/pveApi.ts';
import type { PveGet } from '../../pve/api/reader.ts';
import { clusterNameFromStatus } from '../../pve/clusterStatus.ts';
import type { PvePermissions } from '../../pve/permissions.ts';
import { checkMessages } from './checkMessages.ts';

/** Tests one endpoint without failover to the other endpoints of its cluster. */

/** What an endpoint reported. A value that could not be read is `null`. */
export interface EndpointProbe {
  /** The first failure. */
  readonly error: FleetError | null;
  readonly version: string | null;
  /** The name of the Proxmox cluster, or of a standalone node. */
  readonly clusterName: string | null;
  readonly permissions: PvePermissions | null;
}

/** Connects to an endpoint for the duration of a function. */
export async function withEndpoint<T>(
  endpoint: ResolvedEndpoint,
  callDeadlineMs: number,
  use: (connection: EndpointSet) => Promise<T>,
): Promise<T> {
  const config = { clusters: [{ name: 'probe', endpoints: [endpoint] }], callDeadlineMs };
  const [reader] = createReaders(config, readFileSync, systemClock);
  if (reader === undefined) throw new Error('no reader was created');
  try {
    return await use(reader.endpoints);
  } finally {
    reader.endpoints.dispose();
  }
}

/** Reads an endpoint's version, privileges and cluster name, which a token for some guests cannot read. Never rejects. */
export function probeEndpoint(
  endpoint: ResolvedEndpoint,
  callDeadlineMs: number,
  onlyMyGuests = false,
): Promise<EndpointProbe> {
  return withEndpoint(endpoint, callDeadlineMs, async (connection) => {
    let version: string | null = null;
    let permissions: PvePermissions | null = null;
    try {
      const get: PveGet = (path) => connection.getWithoutFailover(path);
      version = (await pveApi.version.read(get)).version;
      permissions = await pveApi.permissions.read(get);
      if (onlyMyGuests) return { error: null, version, permissions, clusterName: null };
      const { rows, dropped } = await pveApi.clusterStatus.read(get);
      if (rows.length === 0) throw new Error(checkMessages.notProxmox());
      return { error: null, version, permissions, clusterName: clusterNameFromStatus(rows, dropped) };
    } catch (error) {
      return { error: toFleetError(error, systemClock.now(), null), version, permissions, clusterName: null };
    }
  });
}

/** Explains why an endpoint cannot be used, and what to do. */
export function describeProbeError(error: FleetError): string {
  const { code, message, certificate } = error;
  const nameAdvice = certificateNameAdvice(certificate);
  if (nameAdvice !== null)
    return joinSentences(connectionErrorMessages.certificateForOtherName(), nameAdvice);
  const reason = message.replace(/\.$/, '');
  if (certificate !== null && (code === 'tlsUntrusted' || code === 'tlsFingerprintMismatch'))
    return checkMessages.untrusted({ reason, fingerprint: certificate.fingerprint256 });
  if (code === 'unauthorized' || code === 'secretUnavailable') return checkMessages.unauthorized({ reason });
  return code === 'forbidden'
    ? checkMessages.forbidden({ reason })
    : joinSentences(checkMessages.unreachable({ reason }), proxyPortAdvice(error));
}
