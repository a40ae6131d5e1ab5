import { type GuestVolume, isOnStorage } from '../../../../base/guestDisk.ts';
import { joinSentences } from '../../../../base/text.ts';
import type { GuestObstacle } from '../../../../contract/model/guests/startObstacle.ts';
import { explain } from '../../../../contract/operate/findingCatalog.ts';
import { checkCpu } from '../../../../ha/localResources/checkCpu.ts';
import { describeObstacle } from '../../../../ha/localResources/checkObstacles.ts';
import { localResourceMessages } from '../../../../ha/localResources/localResourceMessages.ts';
import type { GuestAddress } from '../../../../pve/api/paths.ts';
import { parseGuestConfig } from '../../../../pve/guestConfig.ts';
import { readObject } from '../../../../pve/values.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { readObstacles } from '../../facts/cluster/readObstacles.ts';
import { toPlacementNode } from '../../facts/cluster/toPlacementNode.ts';
import { asWarning, blocked, type CheckResult, warning } from '../findings/checkResult.ts';
import { checkMessages } from '../findings/findingMessages.ts';
import { storageAccessFinding } from './diskAccessFindings.ts';
import { machineFindings } from './machineFindings.ts';
import { nicFindings } from './nicFindings.ts';
import { preflightMessages } from './preflightMessages.ts';
import { settingConflicts } from './settingConflicts.ts';

/** Predicts whether a guest can start on its node, with its pending changes applied. */

/** The code of the finding for each cause. */
export const obstacleCodes: Readonly<Record<GuestObstacle['cause'], string>> = {
  storageMissing: 'storage_unknown',
  storageDisabled: 'storage_disabled',
  storageContent: 'storage_content',
  disk: 'disk_missing',
  image: 'iso_missing',
  script: 'snippet_missing',
  bridge: 'bridge_unknown',
  mapping: 'mapping_unavailable',
  vcpus: 'too_many_vcpus',
  storageInactive: 'storage_unavailable',
  unknown: 'cannot_start',
};

/** Returns the obstacles to a start. Those with the field `node` may not exist elsewhere. Rejects with `HttpFailure`. */
export async function startFindings(
  probe: ClusterProbe,
  guest: GuestAddress & { readonly status?: string | null },
): Promise<CheckResult[]> {
  const { node, kind, vmid, status = 'stopped' } = guest;
  const config = await probe.rawGuestConfig(node, kind, vmid, false);
  const { values, disks, nics } = parseGuestConfig(readObject(config) ?? {});
  const attached = disks.filter(isOnStorage).filter(({ role }) => role !== 'unused');
  const accessProblems = await Promise.all(attached.map((disk) => storageAccessFinding(probe, node, disk)));
  const unreachable = attached.filter((_, index) => accessProblems[index] !== null).map(({ key }) => key);
  const isRunning = status !== 'stopped';
  const [{ certain, possible, hasEarlyHook }, fullPools, nodeProblems] = await Promise.all([
    readObstacles(probe, guest, { isRunning, config, includes: ({ key }) => !unreachable.includes(key) }),
    Promise.all(
      attached
        .filter(({ key }) => !unreachable.includes(key))
        .map((disk) => fullPoolFinding(probe, node, disk)),
    ),
    Promise.all([
      nicFindings(probe, node, nics),
      machineFindings(probe, node, values.runningmachine ?? values.machine),
    ]),
  ]);
  const findings = [
    ...[...accessProblems, ...fullPools].filter((found) => found !== null),
    ...(await cephFindings(probe, attached)),
    ...nodeProblems.flat().map((found) => ({ ...found, field: 'node' })),
  ];
  const toFindings = (obstacles: readonly GuestObstacle[]): Promise<CheckResult[]> =>
    Promise.all(obstacles.map((obstacle) => obstacleFinding(probe, obstacle, isRunning)));
  const toWarning = (result: CheckResult): CheckResult => ({
    ...asWarning(result, checkMessages.mayNotStart.finding()),
    field: null,
  });
  return [
    ...(await toFindings(certain)),
    ...settingConflicts(kind, values),
    ...(hasEarlyHook ? findings.map(toWarning) : findings),
    ...(await toFindings(possible)).map(toWarning),
  ];
}

/** Turns an obstacle into the warning for a guest that is about to start, or to stop and start again. */
export function toStartWarning(result: CheckResult, isRunning: boolean) {
  const restart =
    result.code === obstacleCodes.disk ? checkMessages.lastCopyOpen : checkMessages.mayNotRestart;
  return asWarning(result, (isRunning ? restart : checkMessages.mayNotStart).finding());
}

async function obstacleFinding(
  probe: ClusterProbe,
  obstacle: GuestObstacle,
  isRunning: boolean,
): Promise<CheckResult> {
  const { cause, name, node } = obstacle;
  const code = obstacleCodes[cause];
  const message = joinSentences(
    describeObstacle(obstacle),
    cause === 'image' ? preflightMessages.ejectFirst() : null,
    cause === 'disk' && isRunning ? preflightMessages.lastCopyOpen() : null,
  );
  // A bridge can be defined outside Proxmox, so its absence is certain only if another node lists it.
  if (cause === 'bridge' && !(await isBridgeListedAnywhere(probe, name)))
    return warning(code, explain(checkMessages.mayNotStart.finding(), message), 'node');
  return node === null || cause === 'disk' ? blocked(code, message) : blocked(code, message, 'node');
}

async function isBridgeListedAnywhere(probe: ClusterProbe, bridge: string): Promise<boolean> {
  const online = (await probe.facts()).nodes.filter((node) => node.online === true);
  const lists = await Promise.all(online.map(({ name }) => probe.bridges(name)));
  return lists.some((list) => list?.bridges.includes(bridge));
}

async function fullPoolFinding(
  probe: ClusterProbe,
  node: string,
  { key, storage }: GuestVolume,
): Promise<CheckResult | null> {
  return (await probe.isThinPoolFull(node, storage))
    ? warning('storage_unavailable', preflightMessages.thinPoolFull.finding({ key, storage, node }))
    : null;
}

async function cephFindings(probe: ClusterProbe, disks: readonly GuestVolume[]): Promise<CheckResult[]> {
  const findings: CheckResult[] = [];
  for (const storage of new Set(disks.map((disk) => disk.storage))) {
    const outage = await probe.cephOutage(storage);
    if (outage === 'blocked')
      findings.push(blocked('storage_unavailable', localResourceMessages.cephBlocked({ storage })));
    if (outage === 'unresponsive')
      findings.push(
        warning('storage_unavailable', localResourceMessages.cephUnresponsive.finding({ storage })),
      );
  }
  return findings;
}

/** Blocks a VM with more vCPUs than its node has. */
export async function vcpuFindings(
  probe: ClusterProbe,
  node: string,
  vcpus: number | null,
): Promise<CheckResult[]> {
  if (vcpus === null) return [];
  const target = toPlacementNode(await probe.facts(), node);
  return checkCpu({
    mode: 'create',
    guest: { kind: 'qemu', requirements: { vcpus } },
    source: null,
    target,
    nodes: [target],
  }).flatMap(({ level, text }) => (level === 'blocker' ? blocked('too_many_vcpus', text) : []));
}
