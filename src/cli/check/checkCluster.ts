import {
  missingOperationPrivileges,
  missingReadPrivileges,
} from '../../aggregator/collect/model/missingPrivileges.ts';
import type { ResolvedCluster, ResolvedEndpoint } from '../../aggregator/config/config.ts';
import { operatorPrivileges } from '../../contract/config/accessLevels.ts';
import type { PvePermissions } from '../../pve/permissions.ts';
import { checkMessages } from './checkMessages.ts';
import type { CheckResult } from './checkResult.ts';
import { describeProbeError, type EndpointProbe, probeEndpoint } from './probeEndpoint.ts';

/** Checks a cluster's endpoints and privileges, for the `check` command. */

type Verdict = Omit<CheckResult, 'subject'>;

/**
 * Tests each endpoint of a cluster and the privileges of its credential.
 *
 * @param isWritable whether writes are enabled, which makes the privileges for operations relevant.
 */
export async function checkCluster(
  { name, endpoints, onlyMyGuests }: ResolvedCluster,
  requestTimeoutMs: number,
  isWritable: boolean,
): Promise<CheckResult[]> {
  const probes = await Promise.all(
    endpoints.map(async (endpoint) => ({
      endpoint,
      probe: await probeEndpoint(endpoint, requestTimeoutMs, onlyMyGuests),
    })),
  );
  const results = probes.flatMap(({ endpoint, probe }) =>
    checkConnection(name, endpoint, probe).map((verdict) => ({
      ...verdict,
      subject: `${name} ${endpoint.url}`,
    })),
  );
  // Endpoints usually share a credential, so equal results are reported once for the cluster.
  const privileges = probes.flatMap(({ endpoint, probe: { permissions } }) =>
    permissions === null
      ? []
      : [
          {
            ...(onlyMyGuests ? checkGuestPrivileges(permissions) : checkPrivileges(permissions, isWritable)),
            subject: `${name} ${endpoint.url}`,
          },
        ],
  );
  const areEqual = new Set(privileges.map(({ message }) => message)).size === 1;
  results.push(
    ...(areEqual ? privileges.slice(0, 1).map((result) => ({ ...result, subject: name })) : privileges),
  );
  const names = new Set(probes.flatMap(({ probe }) => probe.clusterName ?? []));
  if (names.size <= 1) return results;
  const message = checkMessages.differentClusters({ clusters: [...names].join(', ') });
  return [...results, { state: 'failed', subject: name, message }];
}

function checkConnection(name: string, endpoint: ResolvedEndpoint, probe: EndpointProbe): Verdict[] {
  const { error, version, clusterName, permissions } = probe;
  const verdicts: Verdict[] = [
    error === null
      ? {
          state: 'ok',
          message: checkMessages.connected({ cluster: clusterName ?? name, version: version ?? '?' }),
        }
      : { state: 'failed', message: describeProbeError(error) },
  ];
  if (/^http:/i.test(endpoint.url) || (!endpoint.verifyTls && endpoint.fingerprint === null))
    verdicts.push({ state: 'warning', message: checkMessages.notVerified() });
  if (permissions === null && error === null)
    verdicts.push({ state: 'failed', message: checkMessages.privilegesUnknown() });
  return verdicts;
}

/**
 * Evaluates a credential's privileges. A missing read privilege is a failure, because Proxmox silently omits that data.
 */
export function checkPrivileges(permissions: PvePermissions, isWritable: boolean): Verdict {
  const missingReadAccess = new Set(
    missingReadPrivileges(permissions).map(({ privilege, path }) =>
      checkMessages.privilegeOnPath({ privilege, path }),
    ),
  );
  if (missingReadAccess.size > 0)
    return {
      state: 'failed',
      message: checkMessages.readPrivilegesMissing({ privileges: [...missingReadAccess].join(', ') }),
    };
  // Alternatives to the privileges of our roles, such as Permissions.Modify, grant too much to be suggested.
  const privileges = missingOperationPrivileges(permissions)
    .filter((privilege) => operatorPrivileges.includes(privilege))
    .join(', ');
  if (privileges === '') return { state: 'ok', message: checkMessages.allPrivileges() };
  return isWritable
    ? { state: 'warning', message: checkMessages.writePrivilegesMissing({ privileges }) }
    : { state: 'ok', message: checkMessages.readPrivileges({ privileges }) };
}

function checkGuestPrivileges(permissions: PvePermissions): Verdict {
  return [...permissions.values()].some((granted) => granted.has('VM.Audit'))
    ? { state: 'ok', message: checkMessages.guestPrivileges() }
    : { state: 'failed', message: checkMessages.guestPrivilegesMissing() };
}
