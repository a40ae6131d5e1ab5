import type * as z from 'zod';
import { plainText } from '../../../../base/text.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import type { IntentDiff } from '../../../../contract/intent/diff.ts';
import {
  documentGroupSchema,
  documentRuleSchema,
  membershipSchema,
} from '../../../../contract/intent/haEntries.ts';
import { intentValidationMessages } from '../../../../contract/intent/intentValidationMessages.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import type { OperationName } from '../../../../contract/operate/operations.ts';
import { effectsOf } from '../../../../contract/operate/operations.ts';
import { parseWithinLimits } from '../../../../contract/schemas/sizeLimits.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { orNull } from '../../../../http/orNull.ts';
import { readText } from '../../../../pve/values.ts';
import { GuestTasks } from '../../../collect/tasks/guestTasks.ts';
import { planFindingMessages } from '../../checks/documentEntries/planFindingMessages.ts';
import { mostSevere } from '../../checks/feasibility/findings.ts';
import { haSid } from '../../checks/feasibility/haConsequences.ts';
import { blocked, type CheckedEntry, type CheckResult, warning } from '../../checks/findings/checkResult.ts';
import { effectFindings } from '../../checks/guards/guardEffects.ts';
import { cloneSourceOf } from '../../checks/settings/cloneSource.ts';
import type { PreparedChange } from '../../checks/settings/preparedChange.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import type { PlanContext } from '../guestPlans/makePlan.ts';
import { accessFindings } from '../operations/accessFindings.ts';
import { haStepMessages } from '../operations/haStepMessages.ts';
import { stoppedVmidsOf } from '../operations/storageOrder.ts';
import { addedMembershipFindings } from './addedMembership.ts';
import { completeMembership } from './completeMembership.ts';
import { documentMessages } from './documentMessages.ts';
import { DocumentProbe } from './documentProbe.ts';
import { haStateFindings } from './haStateFindings.ts';
import { orderRuleWrites } from './orderRuleWrites.ts';
import {
  type EntryOperations,
  noOperations,
  type OperationScope,
  planHaResource,
  planPool,
  planRelocation,
  planSection,
  planStart,
  refusal,
} from './planOperations.ts';
import { adviseMigration, planRemainingSteps } from './planRemainingSteps.ts';
import { findUnfinishedCreations, type UnfinishedCreation } from './unfinishedCreations.ts';

/** Adds the HA settings, pools, groups and rules of a document to the verdicts on its guests. */

/** The verdicts on all entries, and the operations to run after the guests' own changes. */
export interface DocumentOperations {
  readonly verdicts: readonly CheckedEntry[];
  readonly steps: readonly OperationStep[];
}

type Context = Pick<PlanContext, 'cluster' | 'actor' | 'listCreationSteps'> & {
  readonly isReadOnly?: boolean;
  /** The pools that the document creates. */
  readonly newPools?: readonly string[];
};

/** Each operation finds what it refers to, and a guest leaves a group or rule before that is changed or it joins another. */
const order: readonly OperationName[] = [
  'migrate',
  'set_pool',
  'create_ha_group',
  'remove_from_ha',
  'change_ha_resource',
  'change_ha_group',
  'add_to_ha',
  'change_ha_rule',
  'create_ha_rule',
  'set_ha_state',
  'start',
];

function isSection({ op, kind }: IntentDiff): boolean {
  return op === 'ensure' && (kind === 'ha_group' || kind === 'ha_rule');
}

function hasMembership({ op, payload }: IntentDiff): boolean {
  return (
    op !== 'delete' &&
    (payload?.ha ?? payload?.pool ?? payload?.start ?? payload?.complete ?? payload?.baseline) != null
  );
}

/** Returns the changes to the guests' own configurations. They keep their indexes, because groups and rules come last. */
export function guestDiffsOf(diffs: readonly IntentDiff[]): IntentDiff[] {
  return diffs.slice(0, diffs.findLastIndex((diff) => !isSection(diff)) + 1).map((diff) => {
    if (!hasMembership(diff)) return diff;
    const { ha: _ha, pool, start: _start, ...payload } = diff.payload ?? {};
    // A new guest is created in its pool, which is all that a token for one pool may do.
    return { ...diff, payload: diff.op === 'update' || pool == null ? payload : { ...payload, pool } };
  });
}

/**
 * @param guestVerdicts the verdicts on {@link guestDiffsOf}.
 * @param prepared their prepared changes, which a read-only plan lacks.
 */
export async function addOperations(
  diffs: readonly IntentDiff[],
  guestVerdicts: readonly CheckedEntry[],
  context: Context,
  prepared: readonly PreparedChange[] = [],
): Promise<DocumentOperations> {
  const unfinished = await findUnfinishedCreations(diffs, guestVerdicts, context);
  const hasCreationSteps = unfinished.size > 0 || prepared.some(({ relocation }) => relocation !== undefined);
  if (diffs.length === guestVerdicts.length && !diffs.some(hasMembership) && !hasCreationSteps)
    return { verdicts: guestVerdicts, steps: [] };
  const probe = new DocumentProbe(context.cluster.api);
  probe.newPools.push(...(context.newPools ?? []));
  const scope = await orNull(readScope(diffs, guestVerdicts, probe, context.cluster.api));
  const verdicts: CheckedEntry[] = [];
  const steps: OperationStep[] = [];
  for (const [index, diff] of diffs.entries()) {
    const own = guestVerdicts[index];
    const creationParts = await planCreationSteps(diff, own?.vmid ?? 0, prepared[index], unfinished, scope);
    const parts =
      own?.verdict === 'blocked'
        ? adviseMigration(own, unfinished.has(own.vmid ?? 0) ? creationParts : [])
        : [...creationParts, ...(await planEntry(diff, own, scope))];
    const creationPool = prepared[index]?.calls[0]?.params.pool?.toString();
    const entrySteps = parts.flatMap((part) => part.steps);
    const findings = [
      ...parts.flatMap((part) => part.findings),
      ...(context.isReadOnly ? [] : await accessFindings(entrySteps, probe, { ...context, creationPool })),
      ...(context.isReadOnly || scope === null ? [] : await guardFindings(entrySteps, scope, steps)),
    ];
    const base = own ?? sectionVerdict(diff, index, entrySteps);
    if (own === undefined && verdicts.some(({ name }) => name === base.name))
      findings.push(
        blocked('name_taken', documentMessages.sectionRepeated({ section: base.name ?? '' }), 'name'),
      );
    const isUnchanged = entrySteps.length + findings.length === 0;
    const drift = context.isReadOnly &&
      base.op !== 'create' && { drift: [...(base.drift ?? []), ...parts.flatMap((part) => part.drift)] };
    const verdict = isUnchanged
      ? base
      : withAddedFindings(
          {
            ...base,
            ...drift,
            no_change:
              base.no_change && entrySteps.length === 0 && mostSevere(findings)?.verdict !== 'blocked',
            changes: [
              ...base.changes.filter(({ key }) => key !== 'pool'),
              ...parts.flatMap((part) => part.changes),
            ],
          },
          findings,
          context,
        );
    verdicts.push(verdict);
    if (verdict.verdict === 'blocked') continue;
    steps.push(
      ...entrySteps.filter(({ operation }) => operation !== 'set_pool' || creationPool === undefined),
    );
  }
  steps.sort((a, b) => order.indexOf(a.operation) - order.indexOf(b.operation));
  return scope === null ? { verdicts, steps } : withOrderedRules({ verdicts, steps }, scope, context);
}

/** Applies the guards before any part of an entry is sent. Each step is checked again when it runs. */
async function guardFindings(
  steps: readonly OperationStep[],
  { facts, probe }: OperationScope,
  earlierSteps: readonly OperationStep[],
): Promise<CheckResult[]> {
  const guest = facts.guests.get(steps[0]?.vmid ?? 0);
  if (guest?.node == null) return [];
  const effects = steps.flatMap(({ operation, options }) => effectsOf(operation, options));
  const hasStop = effects.some(({ kind }) => kind === 'stopGuest');
  try {
    return await effectFindings(effects, guest, probe, hasStop ? stoppedVmidsOf(earlierSteps) : undefined);
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    return [blocked('not_readable', planFindingMessages.dependencyUnreadable({ error: error.message }))];
  }
}

/** Replaces the writes of rules, which are adjacent, with a sequence that Proxmox accepts. */
function withOrderedRules(
  { verdicts, steps }: DocumentOperations,
  scope: OperationScope,
  context: Context,
): DocumentOperations {
  const isRuleWrite = ({ operation }: OperationStep): boolean =>
    operation === 'change_ha_rule' || operation === 'create_ha_rule';
  const requested = steps.filter(isRuleWrite);
  if (requested.length < 2) return { verdicts, steps };
  const writes = orderRuleWrites(requested, scope);
  return {
    steps: steps.toSpliced(steps.findIndex(isRuleWrite), requested.length, ...writes.steps),
    verdicts: verdicts.map((verdict) => {
      const findings = writes.suspended
        .filter((name) => verdict.name === haStepMessages.sectionLabel({ section: 'rule', name }))
        .map((name) => warning('rule_suspended', documentMessages.ruleSuspended.finding({ name })));
      return findings.length === 0 ? verdict : withAddedFindings(verdict, findings, context);
    }),
  };
}

function sidOfVerdict({ kind, vmid }: CheckedEntry): string {
  return haSid(kind === 'lxc' ? 'lxc' : 'qemu', vmid ?? 0);
}

async function readScope(
  diffs: readonly IntentDiff[],
  guestVerdicts: readonly CheckedEntry[],
  probe: ClusterProbe,
  api: ClusterApi,
): Promise<OperationScope> {
  const [facts, major] = await Promise.all([probe.facts(), probe.majorVersion()]);
  const groups = new Set(facts.ha.groups?.map(({ group }) => group));
  // An upgraded cluster keeps its groups until every node runs version 9.
  const hasRules = groups.size > 0 ? false : major === null ? null : major >= 9;
  for (const { kind, payload } of diffs)
    if (kind === 'ha_group' && !hasRules) groups.add(String(payload?.name));
  const managedSids = new Set(facts.ha.resources?.map(({ sid }) => sid));
  for (const verdict of guestVerdicts) {
    const payload = diffs[verdict.index]?.payload;
    const { ha } = completeMembership(
      membershipSchema.safeParse(payload).data ?? {},
      payload,
      verdict,
      facts,
    );
    if (ha?.state === 'unmanaged') managedSids.delete(sidOfVerdict(verdict));
    else if (ha !== undefined) managedSids.add(sidOfVerdict(verdict));
  }
  return { probe, facts, hasRules, groups, managedSids, taskHistory: new GuestTasks(api) };
}

/** Plans the migration of a new clone, or the steps that an earlier creation of the guest left undone. */
async function planCreationSteps(
  diff: IntentDiff,
  vmid: number,
  prepared: PreparedChange | undefined,
  unfinished: ReadonlyMap<number, UnfinishedCreation>,
  scope: OperationScope | null,
): Promise<EntryOperations[]> {
  const source = prepared && cloneSourceOf(prepared);
  if (source !== undefined && prepared?.relocation !== undefined)
    return [planRelocation(vmid, source.node, prepared.relocation)];
  const creation = unfinished.get(vmid);
  if (creation === undefined) return [];
  if (scope === null)
    return [refusal('not_readable', documentMessages.notCompared({ guest: guestLabel({ vmid }) }), 'vmid')];
  return planRemainingSteps(vmid, diff, creation, scope);
}

async function planEntry(
  diff: IntentDiff,
  own: CheckedEntry | undefined,
  scope: OperationScope | null,
): Promise<EntryOperations[]> {
  if (own !== undefined && !hasMembership(diff)) return [];
  if (scope === null) return [refusal('ha_unknown', documentMessages.haUnreadable(), 'name')];
  if (own === undefined) {
    const { data, error } =
      diff.kind === 'ha_rule'
        ? parseWithinLimits(documentRuleSchema, diff.payload)
        : parseWithinLimits(documentGroupSchema, diff.payload);
    return [error === undefined ? planSection(data, scope) : invalidEntry(error)];
  }
  const { data, error } = membershipSchema.safeParse(diff.payload);
  if (error !== undefined) return [invalidEntry(error)];
  const vmid = own.vmid ?? 0;
  const { pool, ha } = completeMembership(data, diff.payload, own, scope.facts);
  const resource = planHaResource(vmid, sidOfVerdict(own), ha, scope);
  return [
    await planPool(vmid, pool, scope),
    resource,
    { ...noOperations, findings: await haStateFindings(vmid, [...own.changes, ...resource.changes], scope) },
    planStart(vmid, diff.payload?.start, data.ha, scope),
    { ...noOperations, findings: addedMembershipFindings(data, diff.payload, vmid, scope.facts) },
  ];
}

/** Refuses an entry that does not match its schema. */
export function invalidEntry({ issues: [issue] }: z.ZodError): EntryOperations {
  const path = ['payload', ...(issue?.path ?? [])].join('.');
  return refusal(
    'payload_invalid',
    intentValidationMessages.problemAtPath({ problem: issue?.message ?? '', path }),
    path,
  );
}

/** Returns the verdict on an unchanged entry that is not a guest. */
export function sectionVerdict(
  { kind, payload }: IntentDiff,
  index: number,
  [step]: readonly OperationStep[],
): CheckedEntry {
  return {
    index,
    netbox_id: null,
    op: step?.operation.startsWith('create') ? 'create' : 'update',
    kind: 'unknown',
    vmid: null,
    node: null,
    name: haStepMessages.sectionLabel({
      section: kind === 'ha_rule' ? 'rule' : 'group',
      name: plainText(readText(payload?.name) ?? '', 100),
    }),
    verdict: 'permitted',
    reason: 'no_change',
    message: changeServiceMessages.nothingToDo(),
    findings: [],
    changes: [],
    ha: [],
    no_change: true,
  };
}

/** Adds findings to a verdict, of which the worst decides it. */
export function withAddedFindings(
  verdict: CheckedEntry,
  added: readonly CheckResult[],
  { isReadOnly }: Context,
): CheckedEntry {
  const findings = [...verdict.findings, ...added];
  const worst = mostSevere(findings);
  return {
    ...verdict,
    findings,
    verdict: worst?.verdict ?? 'permitted',
    reason: worst?.code ?? 'default_permit',
    message: worst?.message ?? (isReadOnly ? documentMessages.differs() : planFindingMessages.readyToApply()),
  };
}
