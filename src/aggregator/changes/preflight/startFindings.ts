import { type GuestVolume, isOnStorage } from '../../../base/guestDisk.ts';
import type { PlanFinding } from '../../../contract/intent/plan.ts';
import { checkCpu } from '../../../ha/localResources/checkCpu.ts';
import { localResourceMessages } from '../../../ha/localResources/localResourceMessages.ts';
import { orNull } from '../../../http/orNull.ts';
import type { GuestAddress } from '../../../pve/api/paths.ts';
import type { GuestNic } from '../../../pve/guestConfig.ts';
import { guestSize } from '../guest/guestChanges.ts';
import type { ClusterProbe } from '../probe/clusterProbe.ts';
import { toPlacementNode } from '../probe/toPlacementNode.ts';
import { storageAccessFinding } from './diskAccessFindings.ts';
import { blocked, warning } from './findings.ts';
import { machineFindings } from './machineFindings.ts';
import { nicFindings } from './nicFindings.ts';
import { preflightMessages } from './preflightMessages.ts';
import { lacksPrivilege } from './privilegeFindings.ts';
import { settingConflicts } from './settingConflicts.ts';

/** Predicts whether a guest can start on its node, with its pending changes applied. */

/** Returns the obstacles to a start. Those with the field `node` may not exist elsewhere. Rejects with `HttpFailure`. */
export async function startFindings(
  probe: ClusterProbe,
  { node, kind, vmid }: GuestAddress,
): Promise<PlanFinding[]> {
  const { values, disks, nics } = await probe.guestConfig(node, kind, vmid);
  const attached = disks.filter(isOnStorage).filter(({ role }) => role !== 'unused');
  const [diskProblems, nodeProblems] = await Promise.all([
    Promise.all(
      attached.map(
        async (disk) =>
          (await storageAccessFinding(probe, node, disk)) ??
          (kind === 'qemu' ? await contentFinding(probe, node, disk) : null) ??
          fullPoolFinding(probe, node, disk),
      ),
    ),
    Promise.all([
      nicFindings(probe, node, nics),
      unlistedBridgeFindings(probe, node, nics),
      machineFindings(probe, node, values.runningmachine ?? values.machine),
      vcpuFindings(probe, node, guestSize(kind, values).vcpus),
    ]),
  ]);
  const findings = [
    ...diskProblems.filter((found) => found !== null),
    ...(await cephFindings(probe, attached)),
    ...nodeProblems.flat().map((found) => ({ ...found, field: 'node' })),
  ];
  // A hook script runs first, and may enable a storage or create a bridge.
  return [
    ...settingConflicts(kind, values),
    ...(values.hookscript === undefined
      ? findings
      : findings.map(({ code, message }) => warning(code, message))),
  ];
}

async function fullPoolFinding(
  probe: ClusterProbe,
  node: string,
  { key, storage }: GuestVolume,
): Promise<PlanFinding | null> {
  return (await probe.isThinPoolFull(node, storage))
    ? warning('storage_unavailable', preflightMessages.thinPoolFull({ key, storage, node }))
    : null;
}

async function cephFindings(probe: ClusterProbe, disks: readonly GuestVolume[]): Promise<PlanFinding[]> {
  const findings: PlanFinding[] = [];
  for (const storage of new Set(disks.map((disk) => disk.storage))) {
    const outage = await probe.cephOutage(storage);
    if (outage === 'blocked')
      findings.push(blocked('storage_unavailable', localResourceMessages.cephBlocked({ storage })));
    if (outage === 'unresponsive')
      findings.push(warning('storage_unavailable', localResourceMessages.cephUnresponsive({ storage })));
  }
  return findings;
}

async function contentFinding(
  probe: ClusterProbe,
  node: string,
  { key, storage, volume, owner }: GuestVolume,
): Promise<PlanFinding | null> {
  const isImage = /^[^:]+:iso\/[^/]+$/.test(volume);
  if (!isImage && owner === null) return null;
  const content = isImage ? 'iso' : 'images';
  const config = (await probe.storageConfigs())?.find(({ name }) => name === storage);
  if (config?.content?.split(',').includes(content) === false)
    return blocked('storage_content', preflightMessages.storageLacksContent({ key, storage, content }));
  const files = isImage ? await orNull(probe.storageFiles(node, storage, 'iso')) : null;
  if (files === null || files.some(({ volid }) => volid === volume)) return null;
  return blocked('iso_missing', preflightMessages.imageMissing({ key, volume, node }), 'node');
}

/** A bridge can be hidden from the token or defined outside Proxmox, so its absence is certain only if another node lists it. */
async function unlistedBridgeFindings(
  probe: ClusterProbe,
  node: string,
  nics: readonly GuestNic[],
): Promise<PlanFinding[]> {
  const findings: PlanFinding[] = [];
  for (const { key, bridge } of nics) {
    if (bridge === null || (await probe.bridges(node))?.bridges.includes(bridge) !== false) continue;
    const online = (await probe.facts()).nodes.filter((other) => other.online === true);
    const lists = await Promise.all(online.map(({ name }) => probe.bridges(name)));
    const isVisible = lists.some((list) => list?.bridges.includes(bridge));
    if (
      !isVisible &&
      (await lacksPrivilege(probe, `/sdn/zones/localnetwork/${bridge}`, ['SDN.Use', 'SDN.Audit']))
    )
      continue;
    const report = isVisible ? blocked : warning;
    findings.push(report('bridge_unknown', preflightMessages.bridgeNotListed({ key, bridge, node })));
  }
  return findings;
}

/** Blocks a VM with more vCPUs than its node has. */
export async function vcpuFindings(
  probe: ClusterProbe,
  node: string,
  vcpus: number | null,
): Promise<PlanFinding[]> {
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
