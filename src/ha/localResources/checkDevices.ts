import type { HostDevice } from '../../contract/model/guests/guestLocalResources.ts';
import { mappingId } from '../../contract/model/nodeCapabilities.ts';
import { localResourceMessages as messages } from './localResourceMessages.ts';
import {
  finding,
  isVisibleToToken,
  type PlacementFinding,
  type PlacementNode,
  type PlacementQuery,
} from './placementQuery.ts';

/** Checks whether a guest's passthrough devices and host paths prevent its migration or recovery to a target node. */
export function checkDevices(query: PlacementQuery): PlacementFinding[] {
  const { mode, guest, target } = query;
  const { hostDevices = [], hostPaths = [], unmigratableKeys = [] } = guest.requirements ?? {};
  const findings = hostDevices.flatMap((device) =>
    device.mapping === null ? checkUnmapped(device, query) : checkMapped(device.key, device.mapping, query),
  );
  for (const path of hostPaths)
    findings.push(
      mode === 'recover'
        ? finding('unknown', 'hostPath', messages.pathMayBeAbsent({ path, node: target.name }))
        : finding(
            'blocker',
            'hostPath',
            (guest.kind === 'lxc' ? messages.bindMount : messages.hostDisk)({ path }),
          ),
    );
  if (mode === 'migrate')
    for (const key of unmigratableKeys)
      findings.push(finding('blocker', 'device', messages.settingBlocksLiveMigration({ key })));
  return findings;
}

function checkUnmapped(
  { key }: HostDevice,
  { mode, guest, source, target }: PlacementQuery,
): PlacementFinding[] {
  // Proxmox does not inspect a container's devices or a VM's raw arguments before it migrates the guest.
  if (mode !== 'recover' && guest.kind !== 'lxc' && key !== 'args')
    return [finding('blocker', 'device', messages.passthroughBlocksMigration({ device: key }))];
  const node = source?.name ?? messages.unknownSourceNode();
  return key.startsWith('hostpci')
    ? [finding('blocker', 'device', messages.unmappedDevice({ device: key, node }))]
    : [finding('unknown', 'device', messages.deviceMayBeAbsent({ device: key, node: target.name }))];
}

function checkMapped(key: string, mapping: string, query: PlacementQuery): PlacementFinding[] {
  const { mode, target, nodes } = query;
  const params = { device: key, mapping, node: target.name };
  const id = mappingId(key, mapping);
  const entryOf = (node: PlacementNode) => node.mappings?.find((entry) => entry.id === id);
  const findings: PlacementFinding[] = [];
  if (mode === 'migrate') {
    const isLiveMigratable =
      key.startsWith('hostpci') && nodes.map(entryOf).find((entry) => entry !== undefined)?.isLiveMigratable;
    if (isLiveMigratable === false)
      findings.push(finding('blocker', 'device', messages.mappingBlocksLiveMigration(params)));
  }
  if (entryOf(target) !== undefined) return findings;
  return target.mappings != null && isVisibleToToken(query, mapping, (node) => entryOf(node) !== undefined)
    ? [...findings, finding('blocker', 'mapping', messages.mappingAbsent(params))]
    : [...findings, finding('unknown', 'mapping', messages.mappingMayBeAbsent(params))];
}
