import { formatBytes } from '../../../../../base/format.ts';
import { snapshotFormat } from '../../../../../base/storageCapabilities.ts';
import type { ParsedDiff } from '../../../../../contract/intent/diff.ts';
import type {
  NodeSuggestion,
  PlacementRequest,
  PlacementSuggestion,
} from '../../../../../contract/intent/guidedChanges.ts';
import { failoverCodes } from '../../../../../contract/operate/consequences.ts';
import type { OptionChoice } from '../../../../../contract/operate/optionChoices.ts';
import { freeMemoryAfter } from '../../../../../ha/localResources/checkMemory.ts';
import { summarize } from '../../../../../ha/localResources/checkPlacement.ts';
import { finding } from '../../../../../ha/localResources/placementQuery.ts';
import type { ClusterSnapshot } from '../../../../../ha/prediction/clusterSnapshot.ts';
import { compareFailover } from '../../../checks/consequences/compareFailover.ts';
import { newGuest } from '../../../checks/consequences/guestTransitions.ts';
import { createBudgets } from '../../../checks/documentEntries/budgets.ts';
import { plannedPlacementQuery } from '../../../checks/documentEntries/planPlacement.ts';
import { warning } from '../../../checks/findings/checkResult.ts';
import { deviceFindings } from '../../../checks/settings/deviceRules.ts';
import {
  blockedChange,
  type GuestSize,
  type PreparedChange,
} from '../../../checks/settings/preparedChange.ts';
import { acceptsNewVolumes, hasArmCpu, type StorageFacts } from '../../../facts/cluster/clusterFacts.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { toPlacementNode } from '../../../facts/cluster/toPlacementNode.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { prepareChange } from '../../guestPlans/makePlan.ts';
import { storageChoices } from '../../operations/storageChoices.ts';
import { type CheckedTarget, isRiskOrUnknown, rankTargets } from '../../operations/targetRanking.ts';
import { guidedChangeMessages } from './guidedChangeMessages.ts';

/** Ranks the nodes on which a new guest could be created. */

/** A node with the results of its checks. */
interface Candidate extends CheckedTarget {
  readonly size: GuestSize | undefined;
  readonly resources: Omit<NodeSuggestion, keyof OptionChoice>;
}

/** The maximum number of nodes to check for failover capacity. Each check simulates every node failure twice. */
const maxFailoverChecks = 3;

/**
 * Ranks the nodes for a new guest. Each node gets the checks of a plan, so a node without an obstacle yields a plan that
 * can be applied. Rejects with `HttpFailure` when the cluster cannot be read.
 *
 * @param snapshot the cluster state for predictions, used to avoid a node whose free memory HA needs for failover
 */
export async function suggestPlacement(
  api: ClusterApi,
  request: PlacementRequest,
  snapshot: ClusterSnapshot | null,
): Promise<PlacementSuggestion> {
  const probe = new ClusterProbe(api);
  const [vmid, { nodes }] = await Promise.all([probe.nextVmid(), probe.facts()]);
  const candidates = rankTargets(
    await Promise.all(
      nodes.map(({ name, online }) => checkNode(probe, request, { vmid, node: name }, online === true)),
    ),
  );
  for (const [index, candidate] of candidates.slice(0, maxFailoverChecks).entries()) {
    const { node, size, findings } = candidate;
    if (snapshot === null || size === undefined || findings.length > 0) break;
    const config = { memory: String(size.memoryBytes / 1024 ** 2) };
    const guest = newGuest({ vmid, kind: request.kind, name: null, node, config });
    const { consequences } = await compareFailover(snapshot, snapshot, [guest]);
    const problem = consequences.find(({ code }) => code === failoverCodes.capacity);
    if (problem === undefined) break;
    candidates[index] = { ...candidate, findings: [finding('warning', 'memory', problem.message)] };
  }
  return { vmid, nodes: rankTargets(candidates).map(toSuggestion) };
}

function toSuggestion({ node, findings, freeMemoryBytes, resources }: Candidate): NodeSuggestion {
  const warnings = findings.filter(isRiskOrUnknown).map(({ text }) => text);
  const freeMemoryText =
    freeMemoryBytes === null || freeMemoryBytes < 0
      ? []
      : [guidedChangeMessages.freeMemory({ size: formatBytes(freeMemoryBytes) })];
  return {
    value: node,
    detail: [...freeMemoryText, ...warnings].join(' · ') || null,
    hasWarning: warnings.length > 0,
    unavailableReason: summarize(findings.filter(({ level }) => level === 'blocker')) || null,
    ...resources,
  };
}

async function checkNode(
  probe: ClusterProbe,
  request: PlacementRequest,
  target: { readonly vmid: number; readonly node: string },
  isOnline: boolean,
): Promise<Candidate> {
  const { node } = target;
  const content = request.kind === 'qemu' ? 'images' : 'rootdir';
  const facts = await probe.factsWithFreeSpace(node, (row) => row.content.includes(content));
  const storages = facts.storages.filter((row) => row.node === node && acceptsNewVolumes(row, content));
  const attempts: { readonly storage: string | undefined; readonly prepared: PreparedChange }[] = [];
  const { kind, ...settings } = request;
  for (const storage of storageCandidates(request, storages)) {
    const payload = { ...settings, ...target, name: 'new-guest', storage };
    const diff: ParsedDiff = { index: 0, op: 'create', kind, netboxId: null, reason: null, payload };
    const deviceProblems = deviceFindings(diff);
    const prepared =
      deviceProblems.length > 0
        ? blockedChange(deviceProblems, '', null, node)
        : await prepareChange(diff, probe, createBudgets(), false);
    attempts.push({ storage, prepared });
    if (!isBlocked(prepared)) break;
  }
  const { storage, prepared } = attempts.find((attempt) => !isBlocked(attempt.prepared)) ?? attempts[0] ?? {};
  const [cacheBytes, networks] = isOnline
    ? await Promise.all([probe.zfsCacheBytes(node), probe.bridges(node)])
    : [null, null];
  const format =
    kind === 'qemu' ? snapshotFormat(storages.find((row) => row.storage === storage)?.type) : null;
  const detour =
    prepared?.relocation === undefined
      ? []
      : [warning('clone_migrated', guidedChangeMessages.copiedTwice.finding())];
  const memoryBytes = prepared?.size?.memoryBytes ?? null;
  const freeMemoryBytes = freeMemoryAfter(
    plannedPlacementQuery(toPlacementNode(facts, node, cacheBytes), { kind, memoryBytes, requirements: {} }),
  );
  return {
    node,
    freeMemoryBytes,
    size: prepared?.size,
    findings: [...(prepared?.findings ?? []), ...detour].flatMap(({ verdict, message }) =>
      verdict === 'permitted'
        ? []
        : finding(verdict === 'warning' ? 'warning' : 'blocker', 'config', message),
    ),
    resources: {
      storage: storage ?? null,
      storages: storageChoices(storages, request.disk_gb === undefined ? null : request.disk_gb * 1024 ** 3),
      bridges: networks?.bridges ?? [],
      architecture: hasArmCpu(facts, node) ? 'aarch64' : 'x86_64',
      disk_format: format,
      tpm_format: format !== null && isOnline && (await probe.supportsQcow2Tpm(node)) ? format : null,
    },
  };
}

/**
 * Returns the storages to try, best first. `undefined` keeps the storage of the template. Shared storages come first,
 * because they let the guest migrate and fail over. Within each group, storages that also hold backups come last.
 */
function storageCandidates(
  { storage, template_vmid: templateVmid, full_clone: isFull }: PlacementRequest,
  storages: readonly StorageFacts[],
): (string | undefined)[] {
  if (storage !== undefined || isFull === false || storages.length === 0) return [storage];
  const rank = ({ shared, content }: StorageFacts): number =>
    (shared ? 0 : 2) + (content.includes('backup') ? 1 : 0);
  const names = [...storages]
    .sort((a, b) => rank(a) - rank(b) || (b.freeBytes ?? -1) - (a.freeBytes ?? -1))
    .map((row) => row.storage);
  return templateVmid === undefined ? names : [undefined, ...names];
}

function isBlocked({ findings }: PreparedChange): boolean {
  return findings.some(({ verdict }) => verdict === 'blocked');
}
