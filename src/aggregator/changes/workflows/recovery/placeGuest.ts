import { holdsGuestData } from '../../../../base/guestDisk.ts';
import { joinSentences } from '../../../../base/text.ts';
import { permissionSchema } from '../../../../contract/intent/permissions.ts';
import { parseNics } from '../../../../pve/guestConfig.ts';
import { readMappings } from '../../../collect/placement/nodeReads.ts';
import { firstBlocker } from '../../checks/feasibility/findings.ts';
import { machineFindings } from '../../checks/feasibility/machineFindings.ts';
import { nicFindings } from '../../checks/feasibility/nicFindings.ts';
import { settingConflicts } from '../../checks/feasibility/settingConflicts.ts';
import { vcpuFindings } from '../../checks/feasibility/startFindings.ts';
import { blocked, type CheckResult, note, warning } from '../../checks/findings/checkResult.ts';
import { usableLocations } from '../../checks/restore/backupList.ts';
import { findMissingImages } from '../../checks/restore/missingFiles.ts';
import { newGuestFindings } from '../../checks/restore/newGuestFindings.ts';
import { disksByStorage } from '../../checks/restore/restoreFindings.ts';
import { testRestoreBlocker } from '../../checks/restore/testRestoreFindings.ts';
import { guestSize } from '../../checks/settings/guestChanges.ts';
import { mappingPath } from '../../execution/guestCalls/hostDevices.ts';
import {
  bindMountsOf,
  newGuestCall,
  type RestoreTarget,
  withBridges,
} from '../../execution/guestCalls/restoreCall.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { InspectedBackup } from '../../facts/cluster/inspectedBackup.ts';
import { pveshLine } from '../operations/rootCommand/pveshLine.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import { haGroupOf, violates } from './haRules.ts';
import {
  addFindings,
  type InspectedDraft,
  type NodeLookup,
  type PlacedDraft,
  type Placement,
  type PlanContext,
  type RecoveryResult,
} from './planContext.ts';
import { drillSteps, startSteps } from './runSteps.ts';
import { newVmidWord } from './survivingDisks.ts';
import type { TargetRoom } from './targetRoom.ts';

/** Chooses the node, storage and bridges of a guest. */

/** A single restore only warns of these, because it does not start its guest. */
const startObstacles = new Set(['bridge_missing', 'hookscript_missing']);

/** The plan deals with these findings of a single restore itself. */
const handledCodes = new Set([
  'onboot_off',
  'duplicate_mac',
  'duplicate_address',
  'storage_may_fill',
  'storage_space_unknown',
]);

interface Candidate {
  readonly placement: Placement;
  readonly findings: CheckResult[];
  /** Lower is better, and earlier entries matter more. */
  readonly rank: readonly number[];
}

/**
 * Places a guest and reserves its room, or blocks it with the findings of its best place. Rejects with `HttpFailure`.
 */
export async function placeGuest(
  context: PlanContext,
  room: TargetRoom,
  draft: InspectedDraft,
  vmid: number,
  nodeOf: NodeLookup,
): Promise<void> {
  const { listEntry } = draft.backup;
  const readers = usableLocations(context.facts, listEntry.storage)
    .map(({ node }) => node)
    .filter((node) => context.nodes.includes(node) && (listEntry.node ?? node) === node);
  const chosen = draft.guest.choices.node;
  const nodes = draft.existing ? [draft.existing.node] : readers.filter((node) => (chosen ?? node) === node);
  const candidates = nodes
    .flatMap((node) => candidatesOn(context, room, draft, { vmid, node }, nodeOf))
    .sort((a, b) => a.rank.map((value, index) => value - (b.rank[index] ?? 0)).find(Boolean) ?? 0);
  let best: Candidate | undefined;
  for (const candidate of candidates) {
    if (best !== undefined && firstBlocker(candidate.findings) !== null) break;
    const others = await checkPlace(context, draft, candidate.placement);
    const codes = new Set(
      candidate.findings.flatMap(({ code, verdict }) => (verdict === 'blocked' ? code : [])),
    );
    candidate.findings.push(...others.filter(({ code }) => !codes.has(code)));
    best ??= candidate;
    if (firstBlocker(candidate.findings) !== null) continue;
    best = candidate;
    room.reserve(draft, candidate.placement);
    break;
  }
  if (best === undefined) {
    const message = messages.nodeUnusable({
      node: chosen ?? context.choices.target,
      storage: listEntry.storage,
    });
    return addFindings(draft, blocked('node_unusable', message, 'node'));
  }
  draft.placement = best.placement;
  const withVmid = (text: string): string => text.replaceAll(newVmidWord, String(vmid));
  for (const found of draft.findings) {
    found.message = withVmid(found.message);
    found.commands &&= found.commands.map(withVmid);
  }
  const findings = context.isDrill ? best.findings : withRootCommand(draft, best);
  addFindings(draft, ...findings.filter(({ privilege }) => privilege === undefined));
  addFindings(draft, ...(await checkRights(context, { ...draft, placement: best.placement }, findings)));
}

/** Names all rights that the restore and the start lack in one finding, which is the same for similar guests. */
async function checkRights(
  { rights, isDrill }: PlanContext,
  draft: PlacedDraft,
  findings: readonly CheckResult[],
): Promise<CheckResult[]> {
  const steps = isDrill ? drillSteps([draft], false) : startSteps(draft);
  const names = [
    ...rights.add(findings),
    ...(await rights.check(steps, { ...draft.guest, ...draft.placement })),
  ];
  if (names.length === 0) return [];
  const lacksPermission = names.some((name) => permissionSchema.safeParse(name).success);
  const message = messages.cannotRecover({ rights: [...new Set(names)].join(', ') });
  return [blocked(lacksPermission ? 'permission_missing' : 'token_lacks_privilege', message)];
}

function candidatesOn(
  context: PlanContext,
  room: TargetRoom,
  draft: InspectedDraft,
  { vmid, node }: Omit<RestoreTarget, 'storage'>,
  nodeOf: NodeLookup,
): Candidate[] {
  const { guest, backup, existing } = draft;
  const { bridges, findings: guesses } = chooseBridges(context, draft, room.bridgesOf(node));
  const [first = null, second] = disksByStorage(backup, null).keys();
  const savedStorage = second === undefined ? first : null;
  const chosen = existing ? null : (guest.choices.storage ?? context.choices.storage);
  const storages =
    chosen === undefined
      ? [savedStorage, ...room.storagesOf(node, guest.kind).map(({ name }) => name)]
      : [chosen];
  const rules = [...(guest.setup?.haRules ?? []), haGroupOf(context, guest).rule ?? ''];
  const violations = rules.filter((rule) => violates(context, rule, guest.vmid, node, nodeOf)).length;
  const isInMaintenance = context.facts.nodes.some((row) => row.name === node && row.maintenance === true);
  return [...new Set(storages)].map((storage, index) => {
    const used = existing
      ? existing.config.disks.filter(holdsGuestData).map((disk) => disk.storage)
      : [...disksByStorage(backup, storage).keys()];
    const canTakeOver = (other: string): boolean =>
      other !== node &&
      Object.values(bridges).every((bridge) => room.bridgesOf(other).includes(bridge)) &&
      used.every((name) =>
        room.storagesOf(other, guest.kind).some((row) => row.name === name && row.node === null),
      );
    const canFailOver = guest.setup?.isHaManaged === true && context.nodes.some(canTakeOver);
    const placement = { vmid, node, storage, bridges, canFailOver };
    const findings = [...room.findings(draft, placement), ...guesses];
    const has = (code: string): boolean => findings.some((found) => found.code === code);
    const drawbacks = [
      firstBlocker(findings) !== null,
      has('storage_unavailable'),
      findings.length,
      isInMaintenance,
      !canFailOver,
      violations,
    ];
    return { placement, findings, rank: [...drawbacks.map(Number), -(room.freeMemory(node) ?? 0), index] };
  });
}

/** A missing bridge is replaced only if the guest has no other one. Joining the networks of a router could disrupt both. */
function chooseBridges(
  { choices }: PlanContext,
  { guest, backup, existing }: InspectedDraft,
  available: readonly string[],
) {
  const chosen = new Map(Object.entries({ ...choices.bridges, ...guest.choices.bridges }));
  const nics = parseNics(backup.config.values);
  const isOnOneBridge = new Set(nics.map(({ bridge }) => bridge)).size === 1;
  const bridges = new Map<string, string>();
  const findings: CheckResult[] = [];
  for (const { key, bridge } of nics) {
    if (bridge === null || bridges.has(bridge)) continue;
    const current = existing?.config.nics.find((nic) => nic.key === key)?.bridge ?? bridge;
    const isMissing = !chosen.has(bridge) && !available.includes(current);
    const other =
      isMissing && isOnOneBridge
        ? (available.find((name) => name.startsWith('vmbr')) ?? available[0])
        : undefined;
    bridges.set(bridge, chosen.get(bridge) ?? other ?? current);
    if (other !== undefined)
      findings.push(
        warning('bridge_replaced', messages.bridgeReplaced.finding({ bridge, other }), 'bridges'),
      );
  }
  return { bridges: Object.fromEntries(bridges), findings };
}

/** Applies the checks of a single restore or test restore, and those of the start that follows. */
async function checkPlace(
  context: PlanContext,
  draft: InspectedDraft,
  target: Placement,
): Promise<CheckResult[]> {
  const { probe, isDrill } = context;
  const { guest, existing, start } = draft;
  const backup = withBridges(draft.backup, target.bridges);
  const check = { backup, target, probe, users: context.target.users };
  if (existing !== undefined) {
    const drives = await findMissingImages(probe, target.node, existing.config.values);
    return drives.length === 0 || existing.isRunning
      ? []
      : [note('iso_missing', messages.willEject.finding())];
  }
  const options = { keep_mac_addresses: true, skip_bind_mounts: isDrill || guest.choices.skip_bind_mounts };
  const findings = (await newGuestFindings(check, options)).flatMap((found) => {
    const { code, message } = found;
    if (code === 'iso_missing') return note(code, messages.willEject.finding());
    if (code === 'vmid_has_volumes') return blocked(code, message, 'new_vmid');
    if (code === 'root_only')
      return blocked(code, message, bindMountsOf(backup).length > 0 ? 'skip_bind_mounts' : null);
    if (start && startObstacles.has(code))
      return blocked(code, message, code === 'bridge_missing' ? 'bridges' : 'start');
    return handledCodes.has(code)
      ? []
      : { ...found, field: found.field === 'vmid' ? 'new_vmid' : found.field };
  });
  if (start) findings.push(...(await startProblems(probe, backup, target)));
  if (isDrill)
    return firstBlocker(findings) === null
      ? findings.concat((await testRestoreBlocker(check)) ?? [])
      : findings;
  return findings;
}

async function startProblems(
  probe: ClusterProbe,
  { config: { values }, listEntry: { kind } }: InspectedBackup,
  { node }: Placement,
): Promise<CheckResult[]> {
  const findings = [
    ...settingConflicts(kind, values),
    ...(await nicFindings(probe, node, parseNics(values))),
    ...(await machineFindings(probe, node, values.machine)),
    ...(await vcpuFindings(probe, node, guestSize(kind, values).vcpus)),
  ];
  for (const [key, value] of Object.entries(values)) {
    const [, , type, name = ''] = mappingPath(key, value)?.split('/') ?? [];
    if (
      (type === 'usb' || type === 'pci' || type === 'dir') &&
      !(await readMappings(probe.api, type))?.get(node)?.some(({ id }) => id === `${type}/${name}`)
    )
      findings.push(blocked('mapping_missing', messages.mappingMissing({ key, name, node }), 'start'));
    if (/^dev\d+$/.test(key))
      findings.push(warning('device_unchecked', messages.deviceUnchecked.finding({ key, node })));
  }
  return findings;
}

/** Adds the restore as a command, if the lack of `root` is all that prevents it. */
function withRootCommand({ backup }: InspectedDraft, { placement, findings }: Candidate): RecoveryResult[] {
  const others = findings.filter(({ code }) => code !== 'root_only' && code !== 'token_lacks_privilege');
  const command = pveshLine(newGuestCall(backup, placement, { keep_mac_addresses: true }));
  if (command === null || firstBlocker(others) !== null) return findings;
  const advice = messages.restoreAsRoot({ node: placement.node, command });
  return findings.map((found) =>
    found.code === 'root_only'
      ? { ...found, message: joinSentences(found.message, advice), commands: [command] }
      : found,
  );
}
