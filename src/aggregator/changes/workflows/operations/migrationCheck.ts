import { plainText } from '../../../../base/text.ts';
import { sidLabel } from '../../../../contract/guestName.ts';
import { checkHaRules } from '../../../../ha/localResources/checkHaRules.ts';
import { localResourceMessages } from '../../../../ha/localResources/localResourceMessages.ts';
import {
  finding,
  type PlacementFinding,
  type PlacementQuery,
} from '../../../../ha/localResources/placementQuery.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { MigrationCheck } from '../../../../pve/migrationPreconditions.ts';
import { parseMigrationCheck } from '../../../../pve/migrationPreconditions.ts';
import { isNotImplemented } from '../../../../pve/pveClient.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import type { GuestSubject } from './guestSubject.ts';
import { migrationCheckMessages } from './migrationCheckMessages.ts';

/** Reads Proxmox's migration precondition check. */

/**
 * Reads `GET …/migrate`, or the guest's lock when Proxmox refuses the check because of it. Containers have no such check before
 * Proxmox VE 9, which gives an empty result. Rejects with `HttpFailure`.
 */
export async function readMigrationCheck(
  api: ClusterApi,
  { node, kind, vmid }: Pick<GuestSubject, 'node' | 'kind' | 'vmid'>,
): Promise<MigrationCheck | { readonly lock: string }> {
  try {
    return await pveApi.migrationCheck.read(api, { node, kind, vmid });
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    if (isNotImplemented(error)) return parseMigrationCheck(null);
    const lock = /(?:VM|CT) is locked \(([\w-]+)\)/.exec(error.message)?.[1];
    if (lock === undefined) throw error;
    return { lock };
  }
}

/**
 * Returns the blockers that Proxmox reports for one target. They also cover storages that the token cannot see.
 *
 * @param isUpdatedFirst whether the target will be updated before the migration.
 */
export function reportedBlockers(
  check: MigrationCheck,
  query: PlacementQuery,
  replacedStorages: readonly string[],
  isUpdatedFirst: boolean,
): PlacementFinding[] {
  const { mode, target } = query;
  const node = target.name;
  const rejection = check.rejections[node];
  // Proxmox's check does not know the target storage.
  const missingStorages = (rejection?.unavailable_storages ?? []).filter(
    (name) => !replacedStorages.includes(name),
  );
  const blocking = rejection?.['blocking-ha-resources'] ?? [];
  const separatedSids = blocking.filter(({ cause }) => cause !== 'node-affinity').map(({ sid }) => sid);
  const outdated = isUpdatedFirst ? undefined : rejection?.['guest-identity-unsupported'];
  // Proxmox gives the same cause for a failback, which maintenance mode lifts, as for a forbidden node.
  const affinityTopic = checkHaRules(query).some(({ topic }) => topic === 'haFailback')
    ? 'haFailback'
    : 'haRule';
  const optionalBlocker = (
    names: readonly string[],
    topic: PlacementFinding['topic'],
    describe: (list: string) => string,
  ) => (names.length === 0 ? [] : [finding('blocker', topic, describe(names.join(', ')))]);
  return [
    ...optionalBlocker(check.hostDevices, 'device', (device) =>
      localResourceMessages.passthroughBlocksMigration({ device }),
    ),
    ...optionalBlocker(mode === 'migrate' ? check.mappedDevices : [], 'device', (devices) =>
      migrationCheckMessages.mappedDevices({ devices }),
    ),
    ...optionalBlocker(check.localImages, 'localFile', (drives) =>
      migrationCheckMessages.localDrive({ drives }),
    ),
    ...optionalBlocker(missingStorages, 'storage', (storage) =>
      localResourceMessages.volumeStorageAbsent({ storage, node }),
    ),
    ...optionalBlocker(rejection?.['unavailable-resources'] ?? [], 'mapping', (devices) =>
      migrationCheckMessages.targetLacksMappedDevice({ devices, node }),
    ),
    ...optionalBlocker(
      separatedSids.map((sid) => sidLabel(sid)),
      'haRule',
      (sids) => localResourceMessages.negativeAffinityConflict({ sids, node }),
    ),
    ...(blocking.length > separatedSids.length
      ? [finding('blocker', affinityTopic, migrationCheckMessages.targetViolatesNodeAffinity({ node }))]
      : []),
    ...optionalBlocker(outdated ? [outdated['required-version']] : [], 'nodeVersion', (required) =>
      localResourceMessages.targetOutdated({ node, required }),
    ),
    ...optionalBlocker(rejection?.otherReasons ?? [], 'otherReason', (reasons) =>
      migrationCheckMessages.targetRejected({ node, reasons: plainText(reasons, 200) }),
    ),
  ];
}
