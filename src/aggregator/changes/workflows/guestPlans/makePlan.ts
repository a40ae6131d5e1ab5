import { forEachBounded } from '../../../../base/forEachBounded.ts';
import { permissionParams } from '../../../../contract/access/permissionMessages.ts';
import type { IntentOp } from '../../../../contract/intent/diff.ts';
import {
  type IntentDiff,
  type InvalidDiff,
  type ParsedDiff,
  parseDiff,
} from '../../../../contract/intent/diff.ts';
import type { PlanBlocker } from '../../../../contract/intent/plan.ts';
import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { parseNics } from '../../../../pve/guestConfig.ts';
import type { ApprovalRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import type { RunItemRecord } from '../../../store/repositories/runRepository.ts';
import type { PreviewSources } from '../../checks/consequences/proposal.ts';
import { createBudgets, type PlanBudgets } from '../../checks/documentEntries/budgets.ts';
import { completeCreation } from '../../checks/documentEntries/completeCreation.ts';
import { fieldFindings } from '../../checks/documentEntries/fieldFindings.ts';
import { harmfulValueFindings } from '../../checks/documentEntries/harmfulValues.ts';
import { withoutHiddenValues } from '../../checks/documentEntries/hiddenValues.ts';
import { planFindingMessages } from '../../checks/documentEntries/planFindingMessages.ts';
import { diffsHash, planHash } from '../../checks/documentEntries/planHash.ts';
import { prefetch } from '../../checks/documentEntries/prefetch.ts';
import { prepareCreate } from '../../checks/documentEntries/prepareCreate.ts';
import { prepareUpdate } from '../../checks/documentEntries/prepareUpdate.ts';
import type { EntryHistory, ResolvedEntry } from '../../checks/documentEntries/resolveEntry.ts';
import { maxConcurrentEntries, resolveEntry } from '../../checks/documentEntries/resolveEntry.ts';
import { mostSevere } from '../../checks/feasibility/findings.ts';
import { nicFindings } from '../../checks/feasibility/nicFindings.ts';
import { privilegeFindings } from '../../checks/feasibility/privilegeFindings.ts';
import { blocked, type CheckedEntry, type CheckResult } from '../../checks/findings/checkResult.ts';
import { deviceFindings } from '../../checks/settings/deviceRules.ts';
import { networkFindings } from '../../checks/settings/networkValidation.ts';
import { desiredName } from '../../checks/settings/optionChanges.ts';
import { blockedChange, type PreparedChange } from '../../checks/settings/preparedChange.ts';
import { withoutConversion } from '../../checks/settings/toUpdate.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import type { ClusterFacts } from '../../facts/cluster/clusterFacts.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { hasQuorumForChanges } from '../../facts/cluster/membership.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { adviceForFailedRead } from '../../facts/clusterUnreadable.ts';
import { type IntentActor, permissionFor } from '../../facts/intentActor.ts';
import { type IntentSettings, writeBlocker } from '../../facts/intentSettings.ts';
import { prepareDelete } from './prepareDelete.ts';

/** Builds a plan by checking each requested change against the live cluster. */

export type OpenRequest = Pick<ApprovalRequestRecord, 'id' | 'action' | 'target'>;

/** The inputs of a plan other than its changes. */
export interface PlanContext {
  readonly cluster: IntentCluster;
  readonly actor: IntentActor;
  readonly settings: IntentSettings;
  /** Finds the open approval request for a guest in this cluster. */
  readonly findOpenRequest: (vmid: number) => Promise<OpenRequest | null>;
  readonly history?: EntryHistory | undefined;
  /** The entries that the document as a whole rules out, by index. */
  readonly problems?: ReadonlyMap<number, InvalidDiff['problem']>;
  /** The indexes of the entries whose `template` was replaced with `template_vmid`. */
  readonly pinned?: ReadonlySet<number>;
  /** Lists the run items that were to create, migrate or start these guests, oldest first. */
  readonly listCreationSteps?: ((vmids: readonly number[]) => Promise<RunItemRecord[]>) | undefined;
  /** Enables the preview of a document's consequences. An apply omits it, because warnings do not affect the plan's hash. */
  readonly previewSources?: PreviewSources | undefined;
}

/** One change with the results of its checks. */
export interface PlannedChange {
  /** The diff as the client sent it. */
  readonly originalDiff: IntentDiff;
  readonly diff: ParsedDiff | InvalidDiff;
  readonly prepared: PreparedChange;
  readonly verdict: CheckedEntry;
}

export interface Plan {
  readonly changes: readonly PlannedChange[];
  readonly blockers: readonly PlanBlocker[];
  readonly permitted: boolean;
  readonly quorate: boolean | null;
  readonly diffsHash: string;
  readonly hash: string;
}

/** Checks every change against the live cluster. Proxmox errors become verdicts, not rejections. */
export async function makePlan(
  diffs: readonly IntentDiff[],
  context: PlanContext,
  probe = new ClusterProbe(context.cluster.api),
): Promise<Plan> {
  const { cluster, settings } = context;
  let parsed = diffs.map((diff, index) => parseEntry(diff, index, context));
  const blockers: PlanBlocker[] = [];
  const readOnlyBlocker = writeBlocker(settings, cluster);
  if (readOnlyBlocker !== null) blockers.push(readOnlyBlocker);
  const entries = new Map<number, ResolvedEntry>();
  let quorate: boolean | null = null;
  let connectionError: string | null = null;
  try {
    const facts = await probe.facts();
    quorate = facts.quorate;
    if (!hasQuorumForChanges(quorate, cluster.api))
      blockers.push({
        code: 'not_quorate',
        message:
          quorate === false
            ? planFindingMessages.noQuorum({ cluster: cluster.key })
            : planFindingMessages.quorumUnknown({ cluster: cluster.key }),
      });
    parsed = parsed.map((diff) => withResolvedNode(diff, facts));
    await forEachBounded(parsed, maxConcurrentEntries, async (diff) => {
      if (!('problem' in diff)) entries.set(diff.index, await resolveForCaller(diff, probe, context));
    });
    prefetch(
      [...entries.values()].flatMap(({ diff, settled }) => (settled === undefined ? diff : [])),
      probe,
      facts,
    );
  } catch (error) {
    connectionError = error instanceof HttpFailure ? error.message : changeServiceMessages.unexpectedError();

    blockers.push({
      code: 'cluster_unreachable',
      message: `${changeServiceMessages.clusterUnreadable({ cluster: cluster.key, error: connectionError })} ${adviceForFailedRead(error)}`,
    });
  }
  const budgets = createBudgets();
  const indexByVmid = new Map<number, number>();
  const changes: PlannedChange[] = [];
  for (const [index, requested] of parsed.entries()) {
    const entry = entries.get(index);
    const diff = entry?.diff ?? requested;
    const originalDiff = diffs[index];
    if (originalDiff === undefined) break;
    // Sequential, so that storage and memory are counted in the order of the changes. The reads are already in
    // flight.
    const prepared = await prepare(requested, entry, probe, budgets, context, indexByVmid, connectionError);
    changes.push({ originalDiff, diff, prepared, verdict: toVerdict(diff, prepared) });
  }
  const diffsDigest = diffsHash(cluster.key, diffs);
  return {
    changes: changes.map((change) => withFindings(change, harmfulValueFindings(change.verdict))),
    blockers,
    permitted: blockers.length === 0 && changes.every(({ verdict }) => verdict.verdict !== 'blocked'),
    quorate,
    diffsHash: diffsDigest,
    hash: planHash(
      diffsDigest,
      changes.map((change) => fingerprintOf(change)),
      quorate,
    ),
  };
}

/** Parses an entry, which is invalid if its document rules it out. */
export function parseEntry(
  diff: IntentDiff,
  index: number,
  { problems, pinned }: Pick<PlanContext, 'problems' | 'pinned'>,
): ParsedDiff | InvalidDiff {
  const parsed = parseDiff(diff, index);
  const problem = problems?.get(index);
  if (problem === undefined) return pinned?.has(index) ? { ...parsed, isTemplatePinned: true } : parsed;
  return 'problem' in parsed
    ? { ...parsed, problem }
    : { ...parsed, vmid: parsed.payload.vmid, name: desiredName(parsed), problem };
}

/** A caller who may not make a change learns no more from its plan than from a read-only plan. */
async function resolveForCaller(
  diff: ParsedDiff,
  probe: ClusterProbe,
  { actor, history }: PlanContext,
): Promise<ResolvedEntry> {
  const exists = (await probe.facts()).guests.has(diff.payload.vmid);
  if (actor.has(permissionFor(exists ? 'update' : diff.op, diff.kind)))
    return resolveEntry(diff, probe, history);
  const visible = withoutHiddenValues(diff, actor);
  const entry = await resolveEntry(visible.diff, probe, history);
  return { ...entry, unapplied: [...(entry.unapplied ?? []), ...visible.findings] };
}

function withFindings(change: PlannedChange, findings: readonly CheckResult[]): PlannedChange {
  if (findings.length === 0) return change;
  const prepared = { ...change.prepared, findings: [...change.prepared.findings, ...findings] };
  return { ...change, prepared, verdict: toVerdict(change.diff, prepared) };
}

/** Returns the fingerprint that must be unchanged when the change is applied: the live state and the verdict. */
export function fingerprintOf({ prepared, verdict }: PlannedChange): string {
  return `${verdict.verdict === 'blocked' ? `blocked ${verdict.reason}` : 'open'} ${prepared.fingerprint}`;
}

/** Fills in the node of an existing guest. It can be omitted, because a VMID is unique within its cluster. */
export function withResolvedNode(
  diff: ParsedDiff | InvalidDiff,
  { guests }: ClusterFacts,
): ParsedDiff | InvalidDiff {
  if ('problem' in diff || diff.payload.node !== '') return diff;
  return { ...diff, payload: { ...diff.payload, node: guests.get(diff.payload.vmid)?.node ?? '' } };
}

async function prepare(
  requested: ParsedDiff | InvalidDiff,
  entry: ResolvedEntry | undefined,
  probe: ClusterProbe,
  budgets: PlanBudgets,
  context: PlanContext,
  indexByVmid: Map<number, number>,
  connectionError: string | null,
): Promise<PreparedChange> {
  if ('problem' in requested) return invalidChange(requested);
  const diff = entry?.diff ?? requested;
  const { vmid, node } = diff.payload;
  const earlyFindings: CheckResult[] = [];
  const permission = permissionFor(diff.op, diff.kind);
  // A key that may only create guests must be able to repeat its document.
  const isRepeatedCreation =
    entry?.settled?.isNoOp === true && context.actor.has(permissionFor(requested.op, diff.kind));
  if (!context.actor.has(permission) && !isRepeatedCreation)
    earlyFindings.push(
      blocked('permission_missing', changeServiceMessages.permissionMissing(permissionParams(permission))),
    );
  const first = indexByVmid.get(vmid);
  if (first === undefined) indexByVmid.set(vmid, diff.index);
  else
    earlyFindings.push(
      blocked(
        reasonCodes.duplicateVmid,
        planFindingMessages.duplicateVmid({ position: first + 1, vmid }),
        'vmid',
      ),
    );
  if (connectionError !== null)
    return blockedChange(
      [
        ...earlyFindings,
        blocked(
          'cluster_unreachable',
          changeServiceMessages.clusterUnreadable({ cluster: context.cluster.key, error: connectionError }),
        ),
      ],
      'unreachable',
      null,
      node,
    );
  const configuresGuest = diff.op !== 'delete' && entry?.settled === undefined;
  const deviceProblems = configuresGuest ? deviceFindings(diff) : [];
  // No call can be prepared for an invalid device.
  if (deviceProblems.length > 0)
    return blockedChange([...earlyFindings, ...deviceProblems], 'devices', desiredName(diff), node);
  earlyFindings.push(...fieldFindings(withoutConversion(requested, entry?.settings)));
  if (configuresGuest) earlyFindings.push(...networkFindings(diff));
  const request = diff.op === 'delete' ? await context.findOpenRequest(vmid) : null;
  const prepared =
    entry?.settled ??
    (await prepareChange(diff, probe, budgets, context.settings.warnPlaintextPassword, request));
  return {
    ...prepared,
    findings: [...earlyFindings, ...prepared.findings, ...(entry?.unapplied ?? [])],
    uncompared: entry?.uncompared,
    // A blocked field was not compared, so the change cannot count as a no-op.
    isNoOp: prepared.isNoOp && earlyFindings.every(({ verdict }) => verdict !== 'blocked'),
  };
}

/**
 * Prepares a valid diff. A failed read blocks only the change that needs it, not the whole plan.
 *
 * @param request for a deletion, the guest's open approval request
 */
export async function prepareChange(
  diff: ParsedDiff,
  probe: ClusterProbe,
  budgets: PlanBudgets,
  warnPlaintextPassword: boolean,
  request: OpenRequest | null = null,
): Promise<PreparedChange> {
  const { node } = diff.payload;
  try {
    if (diff.op === 'delete') return await prepareDelete(diff, probe, request);
    const prepared =
      diff.op === 'create'
        ? completeCreation(diff, await prepareCreate(diff, probe, budgets, warnPlaintextPassword), budgets)
        : await prepareUpdate(diff, probe, budgets, warnPlaintextPassword);
    const { findings, calls } = prepared;
    const nicIssues = await nicFindings(
      probe,
      node,
      calls.flatMap(({ params }) => parseNics(params)),
    );
    const privilegeIssues = await privilegeFindings(diff.kind, calls, probe);
    return { ...prepared, findings: [...findings, ...nicIssues, ...privilegeIssues] };
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    const message = planFindingMessages.dependencyUnreadable({ error: error.message });
    return blockedChange([blocked('not_readable', message)], 'not readable', desiredName(diff), node);
  }
}

/** Returns the result for a change that could not be parsed. */
export function invalidChange({ problem, name }: InvalidDiff): PreparedChange {
  return blockedChange([blocked(problem.code, problem.message, problem.path)], problem.code, name, null);
}

/** Summarizes the checks of one change. */
export function toVerdict(diff: ParsedDiff | InvalidDiff, prepared: PreparedChange): CheckedEntry {
  const worst = mostSevere(prepared.findings);
  return {
    index: diff.index,
    netbox_id: diff.netboxId,
    op: diff.op,
    kind: diff.kind ?? 'unknown',
    vmid: 'problem' in diff ? diff.vmid : diff.payload.vmid,
    name: prepared.name,
    node: prepared.node === '' ? null : prepared.node,
    verdict: worst?.verdict ?? 'permitted',
    reason: worst?.code ?? (prepared.isNoOp ? 'no_change' : 'default_permit'),
    message:
      worst?.message ??
      (prepared.isNoOp ? planFindingMessages.noChange() : planFindingMessages.readyToApply()),
    // Omit the notes of a blocked change, because they describe what applying it would do.
    findings: prepared.findings.filter(
      ({ verdict }) => verdict !== 'permitted' || worst?.verdict !== 'blocked',
    ),
    changes: [...prepared.changes],
    ha: [...prepared.ha],
    ...(prepared.loss && { loss: prepared.loss }),
    no_change: prepared.isNoOp,
    ...(prepared.uncompared?.length ? { not_compared: [...prepared.uncompared] } : {}),
  };
}

/** Returns the one-line summary of a plan. */
export function planSummary(verdicts: readonly CheckedEntry[]): string {
  if (verdicts.every((verdict) => verdict.no_change)) return changeServiceMessages.nothingToDo();
  const count = (op: IntentOp): number =>
    verdicts.filter((verdict) => verdict.op === op && !verdict.no_change).length;
  const counts = { create: count('create'), update: count('update'), remove: count('delete') };
  const blockedCount = verdicts.filter(({ verdict }) => verdict === 'blocked').length;
  return blockedCount === 0
    ? planFindingMessages.summary(counts)
    : planFindingMessages.summaryWithBlocked({ ...counts, blocked: blockedCount });
}
