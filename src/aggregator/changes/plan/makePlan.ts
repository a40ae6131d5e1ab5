import {
  type IntentDiff,
  type ReadDiff,
  readDiff,
  type UnreadableDiff,
} from '../../../contract/intent/diff.ts';
import type { PlanBlocker, PlanFinding, PlanVerdict } from '../../../contract/intent/plan.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import type { DeletionRecord } from '../../store/deletionRepository.ts';
import { changeServiceMessages } from '../changeServiceMessages.ts';
import { deviceFindings } from '../guest/deviceRules.ts';
import { desiredName } from '../guest/guestParams.ts';
import { networkFindings } from '../guest/networkForms.ts';
import { type PreparedChange, blockedChange } from '../guest/preparedChange.ts';
import { type IntentActor, permissionFor } from '../intentActor.ts';
import type { IntentCluster } from '../intentCluster.ts';
import { type IntentSettings, writeBlocker } from '../intentSettings.ts';
import { blocked, decisive } from '../preflight/findings.ts';
import { privilegeFindings } from '../preflight/rightsFindings.ts';
import type { ClusterFacts } from '../probe/clusterFacts.ts';
import { ClusterProbe } from '../probe/clusterProbe.ts';
import { fieldFindings } from './fieldFindings.ts';
import type { PlanLedgers } from './ledgers.ts';
import { mtuFindings } from './mtuFindings.ts';
import { MemoryLedger } from './nodeFindings.ts';
import { planFindingMessages } from './planFindingMessages.ts';
import { diffsHash, planHash } from './planHash.ts';
import { prepareCreate } from './prepareCreate.ts';
import { prepareDelete } from './prepareDelete.ts';
import { prepareUpdate } from './prepareUpdate.ts';
import { StorageLedger } from './storageFindings.ts';

/** Builds a plan by checking each requested change against the live cluster. */

export type OpenRequest = Pick<DeletionRecord, 'id' | 'action'>;

/** The inputs of a plan other than its changes. */
export interface PlanContext {
  readonly cluster: IntentCluster;
  readonly actor: IntentActor;
  readonly settings: IntentSettings;
  /** Finds the open approval request for a guest in this cluster. */
  readonly openRequest: (vmid: number) => Promise<OpenRequest | null>;
}

/** One change with the results of its checks. */
export interface PlannedChange {
  /** The diff as the client sent it. */
  readonly wire: IntentDiff;
  readonly diff: ReadDiff | UnreadableDiff;
  readonly prepared: PreparedChange;
  readonly verdict: PlanVerdict;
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
export async function makePlan(diffs: readonly IntentDiff[], context: PlanContext): Promise<Plan> {
  const { cluster, settings } = context;
  const probe = new ClusterProbe(cluster.api);
  let read = diffs.map((diff, index) => readDiff(diff, index));
  const blockers: PlanBlocker[] = [];
  const gate = writeBlocker(settings, cluster);
  if (gate !== null) blockers.push(gate);
  let quorate: boolean | null = null;
  let unreachable: string | null = null;
  try {
    const facts = await probe.facts();
    quorate = facts.quorate;
    if (quorate !== true)
      blockers.push({
        code: 'not_quorate',
        message:
          quorate === false
            ? planFindingMessages.noQuorum({ cluster: cluster.key })
            : planFindingMessages.quorumUnknown({ cluster: cluster.key }),
      });
    read = read.map((diff) => onItsNode(diff, facts));
    warmUp(read, probe);
  } catch (error) {
    unreachable = error instanceof HttpFailure ? error.message : changeServiceMessages.unexpectedError();
    blockers.push({
      code: 'cluster_unreachable',
      message: `${changeServiceMessages.clusterUnreadable({ cluster: cluster.key, error: unreachable })} ${changeServiceMessages.retryWhenReachable()}`,
    });
  }
  const ledgers: PlanLedgers = { memory: new MemoryLedger(), storage: new StorageLedger() };
  const claimed = new Map<number, number>();
  const changes: PlannedChange[] = [];
  for (const [index, diff] of read.entries()) {
    const wire = diffs[index];
    if (wire === undefined) break;
    // Sequential, so that storage and memory are counted in the order of the changes. The reads are already in
    // flight.
    const prepared = await prepare(diff, probe, ledgers, context, claimed, unreachable);
    changes.push({ wire, diff, prepared, verdict: toVerdict(diff, prepared) });
  }
  const ofDiffs = diffsHash(cluster.key, diffs);
  return {
    changes,
    blockers,
    permitted: blockers.length === 0 && changes.every(({ verdict }) => verdict.verdict !== 'blocked'),
    quorate,
    diffsHash: ofDiffs,
    hash: planHash(
      ofDiffs,
      changes.map((change) => seenOf(change)),
      quorate,
    ),
  };
}

/** Returns the fingerprint that must be unchanged when the change is applied: the live state and the verdict. */
export function seenOf({ prepared, verdict }: PlannedChange): string {
  return `${verdict.verdict === 'blocked' ? `blocked ${verdict.reason}` : 'open'} ${prepared.seen}`;
}

/** Fills in the node of an existing guest. It can be omitted, because a VMID is unique within its cluster. */
function onItsNode(diff: ReadDiff | UnreadableDiff, { guests }: ClusterFacts): ReadDiff | UnreadableDiff {
  if ('problem' in diff || diff.payload.node !== '') return diff;
  return { ...diff, payload: { ...diff.payload, node: guests.get(diff.payload.vmid)?.node ?? '' } };
}

/** Starts all reads concurrently. */
function warmUp(read: readonly (ReadDiff | UnreadableDiff)[], probe: ClusterProbe): void {
  void probe.facts().then(({ guests }) => {
    for (const diff of read) {
      if ('problem' in diff) continue;
      const { vmid, template_vmid: templateVmid, iso, ostemplate, node } = diff.payload;
      if (diff.op !== 'create') {
        const guest = guests.get(vmid);
        if (guest?.node !== node || guest.kind !== diff.kind) continue;
        if (diff.op === 'delete') void probe.guestConfig(node, diff.kind, vmid);
        else void probe.guestState(node, diff.kind, vmid);
      } else {
        void probe.isNumberFree(vmid).catch(() => undefined);
        const template = templateVmid === undefined ? undefined : guests.get(templateVmid);
        if (template?.node != null && templateVmid !== undefined)
          void probe.guestConfig(template.node, diff.kind, templateVmid);
        const storageOf = (volid: string): string => volid.split(':', 1)[0] ?? '';
        if (iso !== undefined) void probe.storageFiles(node, storageOf(iso), 'iso');
        if (ostemplate !== undefined) void probe.storageFiles(node, storageOf(ostemplate), 'vztmpl');
      }
    }
  });
}

async function prepare(
  diff: ReadDiff | UnreadableDiff,
  probe: ClusterProbe,
  ledgers: PlanLedgers,
  context: PlanContext,
  claimed: Map<number, number>,
  unreachable: string | null,
): Promise<PreparedChange> {
  if ('problem' in diff)
    return blockedChange(
      [blocked(diff.problem.code, diff.problem.message, diff.problem.path)],
      diff.problem.code,
      diff.name,
      null,
    );
  const { vmid, node } = diff.payload;
  const before: PlanFinding[] = [];
  const permission = permissionFor(diff.op, diff.kind);
  if (!context.actor.has(permission))
    before.push(blocked('permission_missing', changeServiceMessages.permissionMissing({ permission })));
  const first = claimed.get(vmid);
  if (first === undefined) claimed.set(vmid, diff.index);
  else
    before.push(
      blocked('vmid_twice', planFindingMessages.duplicateVmid({ position: first + 1, vmid }), 'vmid'),
    );
  if (unreachable !== null)
    return blockedChange(
      [
        ...before,
        blocked(
          'cluster_unreachable',
          changeServiceMessages.clusterUnreadable({ cluster: context.cluster.key, error: unreachable }),
        ),
      ],
      'unreachable',
      null,
      node,
    );
  if (diff.op !== 'delete') {
    const devices = deviceFindings(diff);
    // No call can be prepared for an invalid device.
    if (devices.length > 0) return blockedChange([...before, ...devices], 'devices', desiredName(diff), node);
    before.push(...fieldFindings(diff), ...networkFindings(diff));
  }
  const prepared = await prepareReadable(diff, probe, ledgers, context);
  if (before.length === 0) return prepared;
  return {
    ...prepared,
    findings: [...before, ...prepared.findings],
    // A blocked field was not compared, so the change cannot count as a no-op.
    isNoChange: prepared.isNoChange && before.every(({ verdict }) => verdict !== 'blocked'),
  };
}

/** Prepares a valid diff. A failed read blocks only the change that needs it, not the whole plan. */
async function prepareReadable(
  diff: ReadDiff,
  probe: ClusterProbe,
  ledgers: PlanLedgers,
  { settings: { warnPlaintextPassword }, openRequest }: PlanContext,
): Promise<PreparedChange> {
  const { vmid, node } = diff.payload;
  const request = diff.op === 'delete' ? await openRequest(vmid) : null;
  try {
    if (diff.op === 'delete') return await prepareDelete(diff, probe, request);
    const prepared = await (diff.op === 'create' ? prepareCreate : prepareUpdate)(
      diff,
      probe,
      ledgers,
      warnPlaintextPassword,
    );
    const { findings, calls } = prepared;
    const cards = await mtuFindings(diff.kind, calls, node, probe);
    const privilegeIssues = await privilegeFindings(diff.kind, calls, probe);
    return { ...prepared, findings: [...findings, ...cards, ...privilegeIssues] };
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    const message = planFindingMessages.dependencyUnreadable({ error: error.message });
    return blockedChange([blocked('not_readable', message)], 'not readable', desiredName(diff), node);
  }
}

function toVerdict(diff: ReadDiff | UnreadableDiff, prepared: PreparedChange): PlanVerdict {
  const worst = decisive(prepared.findings);
  return {
    index: diff.index,
    netbox_id: diff.netboxId,
    op: diff.op,
    kind: diff.kind ?? 'unknown',
    vmid: 'problem' in diff ? diff.vmid : diff.payload.vmid,
    name: prepared.name,
    node: prepared.node === '' ? null : prepared.node,
    verdict: worst?.verdict ?? 'permitted',
    reason: worst?.code ?? (prepared.isNoChange ? 'no_change' : 'default_permit'),
    message:
      worst?.message ??
      (prepared.isNoChange ? planFindingMessages.noChange() : planFindingMessages.permitted()),
    // Notes describe the result of a change, and a blocked change has none.
    findings: prepared.findings.filter(
      ({ verdict }) => verdict !== 'permitted' || worst?.verdict !== 'blocked',
    ),
    changes: [...prepared.changes],
    ha: [...prepared.ha],
    no_change: prepared.isNoChange,
  };
}

/** Returns the one-line summary of a plan. */
export function planSummary(plan: Pick<Plan, 'changes'>): string {
  if (plan.changes.length === 0) return changeServiceMessages.nothingToDo();
  const count = (test: (change: PlannedChange) => boolean): number => plan.changes.filter(test).length;
  const counts = {
    create: count(({ diff }) => diff.op === 'create'),
    update: count(({ diff }) => diff.op === 'update'),
    remove: count(({ diff }) => diff.op === 'delete'),
  };
  const blockedCount = count(({ verdict }) => verdict.verdict === 'blocked');
  return blockedCount === 0
    ? planFindingMessages.summary(counts)
    : planFindingMessages.summaryWithBlocked({ ...counts, blocked: blockedCount });
}
