import { isDiskKey } from '../../../../base/deviceKeys.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import { firstVersionWith } from '../../../../contract/proxmoxVersions.ts';
import { orNull } from '../../../../http/orNull.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { GuestState } from '../../facts/cluster/guestState.ts';
import { type CheckResult, warning } from '../findings/checkResult.ts';
import { type GuestChanges, guestChanges } from '../settings/guestChanges.ts';
import { formatFields } from '../settings/optionChanges.ts';
import { requiresStop } from '../settings/requiresStop.ts';
import { changedOverrides } from './overrideFindings.ts';
import { planFindingMessages } from './planFindingMessages.ts';
import { replacedDiskFindings } from './replacedDiskFindings.ts';
import { riskFindings } from './riskFindings.ts';
import { sideEffectFindings } from './sideEffectFindings.ts';
import { stopFindings } from './stopFindings.ts';

/** Checks what an update does to an existing guest. Full and read-only plans share it. */
export async function checkEffects(
  diff: ParsedDiff,
  state: GuestState,
  { changes, params, cleared, resized, config }: GuestChanges,
  probe: ClusterProbe,
): Promise<{ findings: CheckResult[]; status: string | null; needsStatus: boolean }> {
  const { kind, payload } = diff;
  const keys = [...Object.keys(params), ...cleared];
  const hasLiveMountFlags =
    kind === 'lxc' &&
    keys.some((key) => isDiskKey(kind, key)) &&
    (await probe.isOlderThan(payload.node, firstVersionWith.liveMountFlags)) === false;
  const offlineKeys = keys.filter((key) =>
    requiresStop(kind, key, state.live, String(params[key] ?? ''), hasLiveMountFlags),
  );
  // The resource list can be 10s old and miss a recent start, so read the status from the guest itself.
  const needsStatus = offlineKeys.length > 0 || changes.some(({ key }) => key === 'memory');
  const readStatus = () => orNull(probe.guestStatus(payload.node, kind, payload.vmid));
  const status = needsStatus ? ((await readStatus())?.status ?? null) : null;
  const findings = [
    ...replacedDiskFindings(diff, state.next),
    ...stopFindings(diff, offlineKeys, status, state.live, resized),
    ...alreadyPendingFindings(diff, state),
    ...changedOverrides(state.next, config),
    ...(await sideEffectFindings({ kind, state, params, cleared, config, readStatus })),
    ...riskFindings({ kind, before: state.next, after: config }),
  ];
  return { findings, status, needsStatus };
}

/** Names the desired settings that are saved, but not in effect yet. */
export function alreadyPendingFindings(diff: ParsedDiff, { live, next }: GuestState): CheckResult[] {
  const missing = new Set(guestChanges(diff, next).changes.map(({ key }) => key));
  const keys = guestChanges(diff, live)
    .changes.map(({ key }) => key)
    .filter((key) => !missing.has(key));
  if (keys.length === 0) return [];
  return [
    warning(
      'waits_for_restart',
      planFindingMessages.alreadyPending.finding({ keys: formatFields(diff, keys), count: keys.length }),
    ),
  ];
}
