import { formatNameList } from '../../../../base/format.ts';
import { describeObstacle } from '../../../../ha/localResources/checkObstacles.ts';
import { findObstacles } from '../../../collect/startability/findObstacles.ts';
import { firstBlocker } from '../../checks/feasibility/findings.ts';
import { obstacleCodes } from '../../checks/feasibility/startFindings.ts';
import { blocked, type CheckResult, note, warning } from '../../checks/findings/checkResult.ts';
import { notChecked } from '../../checks/guards/notChecked.ts';
import { guestRecoveryMessages } from './guestRecoveryMessages.ts';
import { haGroupOf, violates } from './haRules.ts';
import { addFindings, type MovingDraft, type NodeLookup, type PlanContext } from './planContext.ts';
import { moveSteps } from './runSteps.ts';
import { sharedDiskMessages as messages } from './sharedDiskMessages.ts';
import type { TargetRoom } from './targetRoom.ts';

/** Chooses the node of a guest that keeps its disks. */

/** Places a guest and reserves its memory, or blocks it with the findings of its best node. Rejects with `HttpFailure`. */
export async function placeMove(
  context: PlanContext,
  room: TargetRoom,
  draft: MovingDraft,
  nodeOf: NodeLookup,
): Promise<void> {
  const { guest, move } = draft;
  let refused: CheckResult[] | undefined;
  for (const node of await rankNodes(context, room, draft, nodeOf)) {
    const findings = [...(await checkNode(context, draft, node)), ...room.memoryFindings(draft, node)];
    if (firstBlocker(findings) !== null) {
      refused ??= findings;
      continue;
    }
    const rights = await context.rights.check(
      [...moveSteps(draft), ...(draft.start ? [{ operation: 'start' } as const] : [])],
      { ...guest, node },
    );
    if (rights.length > 0)
      return addFindings(
        draft,
        blocked('rights_missing', guestRecoveryMessages.cannotRecover({ rights: rights.join(', ') })),
      );
    draft.placement = { vmid: guest.vmid, node, storage: null, bridges: {}, canFailOver: true };
    room.reserveMemory(draft, node);
    const storages = formatNameList(move.storages, 3);
    if (storages !== '') findings.push(note('disks_kept', messages.keepsDisks.finding({ storages })));
    return addFindings(draft, ...findings);
  }
  addFindings(draft, ...(refused ?? [blocked('node_unusable', messages.noNode(), 'node')]));
}

/** HA would migrate a guest away from a node that its rules do not prefer. */
async function rankNodes(
  context: PlanContext,
  room: TargetRoom,
  { guest, move }: MovingDraft,
  nodeOf: NodeLookup,
): Promise<string[]> {
  if (move.currentNode !== undefined) return context.nodes.filter((node) => node === move.currentNode);
  const usable: string[] = [];
  for (const { name, maintenance } of context.facts.nodes) {
    const isAllowed = context.nodes.includes(name) && (guest.choices.node ?? name) === name;
    if (isAllowed && maintenance !== true && (await context.probe.pendingOutage(name)) === null)
      usable.push(name);
  }
  const rules = [...(guest.setup?.haRules ?? []), haGroupOf(context, guest).rule ?? []].flat();
  const violations = (node: string): number =>
    rules.filter((rule) => violates(context, rule, guest.vmid, node, nodeOf)).length;
  return usable.sort(
    (a, b) => violations(a) - violations(b) || (room.freeMemory(b) ?? 0) - (room.freeMemory(a) ?? 0),
  );
}

/** Returns what a node lacks. The node must list each disk, because a storage can be marked as shared without being so. */
async function checkNode(
  { probe, facts }: PlanContext,
  { guest, move }: MovingDraft,
  node: string,
): Promise<CheckResult[]> {
  for (const storage of move.storages) {
    const row = facts.storages.find((each) => each.node === node && each.storage === storage);
    if (!row?.available || (await probe.cephOutage(storage)) === 'blocked')
      return [blocked('storage_unavailable', messages.storageUnusable({ storage, node }), 'node')];
  }
  const { obstacles, unchecked, missingPrivileges, failure } = await findObstacles({
    guest: { ...guest, node },
    needs: move.needs,
    storages: facts.storages,
    cpuCount: facts.nodes.find(({ name }) => name === node)?.cpus ?? null,
    read: probe.startEvidence.reader(),
    isStorageActive: (storage) => probe.isStorageActive(node, storage),
    known: [],
  });
  const findings = obstacles.map((obstacle) =>
    blocked(obstacleCodes[obstacle.cause], describeObstacle(obstacle), 'node'),
  );
  const disk = unchecked.find(({ type }) => type === 'disk');
  if (disk !== undefined)
    findings.push(
      failure === null && missingPrivileges.includes('VM.Config.Disk')
        ? notChecked(probe.api, {
            code: 'disks_unchecked',
            finding: messages.disksHidden.finding(),
            text: messages.disksHidden(),
            needs: { 'VM.Config.Disk': `/vms/${guest.vmid}` },
            deletesNothing: true,
          })
        : blocked('disks_unchecked', messages.diskUnconfirmed({ node, volume: disk.name })),
    );
  for (const { type, name } of unchecked)
    if (type !== 'disk' && type !== 'vcpus')
      findings.push(warning('need_unchecked', messages.needUnchecked.finding({ name, node })));
  if (!move.hasAllNeeds) findings.push(warning('files_unchecked', messages.filesUnchecked.finding({ node })));
  return findings;
}
