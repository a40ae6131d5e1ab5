import { forEachBounded } from '../../../../base/forEachBounded.ts';
import { isRedacted, redactedTextRejection } from '../../../../base/redactFreeText.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import type { IntentDiff, ParsedDiff } from '../../../../contract/intent/diff.ts';
import type { PlanReply } from '../../../../contract/intent/plan.ts';
import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { orNull } from '../../../../http/orNull.ts';
import { redactedConfig } from '../../../../pve/guestDetail.ts';
import { alreadyPendingFindings, checkEffects } from '../../checks/documentEntries/checkEffects.ts';
import { viewableConfigFindings } from '../../checks/documentEntries/checkSettings.ts';
import { fieldFindings } from '../../checks/documentEntries/fieldFindings.ts';
import { harmfulValueFindings } from '../../checks/documentEntries/harmfulValues.ts';
import { withoutHiddenValues } from '../../checks/documentEntries/hiddenValues.ts';
import { identityFindings } from '../../checks/documentEntries/identityFindings.ts';
import { nodeFindings } from '../../checks/documentEntries/nodeFindings.ts';
import { planFindingMessages } from '../../checks/documentEntries/planFindingMessages.ts';
import { predictCopy, templateDifferenceFindings } from '../../checks/documentEntries/prepareClone.ts';
import { predictNewGuest } from '../../checks/documentEntries/prepareCreate.ts';
import { findGuest } from '../../checks/documentEntries/prepareUpdate.ts';
import { findTemplate, readTemplate } from '../../checks/documentEntries/readTemplate.ts';
import type { ResolvedEntry } from '../../checks/documentEntries/resolveEntry.ts';
import { isInLine, maxConcurrentEntries, resolveEntry } from '../../checks/documentEntries/resolveEntry.ts';
import { mostSevere } from '../../checks/feasibility/findings.ts';
import {
  asWarning,
  blocked,
  type CheckedEntry,
  type CheckResult,
} from '../../checks/findings/checkResult.ts';
import { checkMessages } from '../../checks/findings/findingMessages.ts';
import { deviceFindings } from '../../checks/settings/deviceRules.ts';
import { guestChanges } from '../../checks/settings/guestChanges.ts';
import { desiredDisks, isClone } from '../../checks/settings/guestParams.ts';
import { networkFindings } from '../../checks/settings/networkValidation.ts';
import { desiredName } from '../../checks/settings/optionChanges.ts';
import type { PreparedChange } from '../../checks/settings/preparedChange.ts';
import { blockedChange } from '../../checks/settings/preparedChange.ts';
import { withoutConversion } from '../../checks/settings/toUpdate.ts';
import { resolveTagEdits } from '../../execution/guestCalls/tags.ts';
import type { ClusterFacts } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { hasQuorumForChanges } from '../../facts/cluster/membership.ts';
import { clusterUnreadable } from '../../facts/clusterUnreadable.ts';
import { classifyVerdicts } from '../guestPlans/classifyVerdicts.ts';
import type { PlanContext } from '../guestPlans/makePlan.ts';
import { invalidChange, parseEntry, toVerdict, withResolvedNode } from '../guestPlans/makePlan.ts';
import { withConsequences } from './documentConsequences.ts';
import { documentMessages } from './documentMessages.ts';
import { addOperations, guestDiffsOf } from './documentOperations.ts';
import { DocumentProbe } from './documentProbe.ts';
import { findDrift } from './findDrift.ts';
import { withNewGuestAdvice } from './newGuestAdvice.ts';
import { planPreparations } from './planPreparations.ts';
import type { ResolvedNames } from './resolveNames.ts';
import { resolveNames, withWrittenFields } from './resolveNames.ts';

/**
 * Compares a document with the cluster for a caller who may only view it. It omits the checks of a full plan that
 * concern capacity, or that show files on storages and the privileges of the token.
 */

type Context = Omit<PlanContext, 'settings'> & Partial<Pick<ResolvedNames, 'templates'>>;

/** Returns a plan that cannot be applied. Rejects with `ChangeRejectedError` if the cluster cannot be read. */
export async function makeReadOnlyPlan(
  entries: readonly IntentDiff[],
  context: Context,
  nowMs: number,
): Promise<PlanReply> {
  const { cluster, actor } = context;
  const probe = new DocumentProbe(cluster.api);
  const facts = await probe.facts().catch((error: unknown) => {
    if (!(error instanceof HttpFailure)) throw error;
    throw clusterUnreadable(cluster.key, error);
  });
  const preparations = await planPreparations(entries, probe, { ...context, isReadOnly: true });
  const names = await resolveNames(preparations.others, probe);
  const { diffs, templates } = names;
  const guestVerdicts: CheckedEntry[] = [];
  const results: PreparedChange[] = [];
  await forEachBounded(guestDiffsOf(diffs).entries(), maxConcurrentEntries, async ([index, requested]) => {
    const diff = withResolvedNode(parseEntry(requested, index, names), facts);
    const { verdict, result } =
      'problem' in diff
        ? { verdict: toVerdict(diff, invalidChange(diff)), result: invalidChange(diff) }
        : await compareEntry(diff, probe, { ...context, templates });
    guestVerdicts[index] = verdict;
    results[index] = result;
  });
  const operations = await addOperations(diffs, guestVerdicts, { ...context, isReadOnly: true });
  const sources = context.previewSources;
  const verdicts = sources
    ? await withConsequences(operations, results, { probe, sources, nowMs })
    : operations.verdicts;
  return {
    permitted: false,
    read_only: true,
    ...classifyVerdicts([
      ...(await withNewGuestAdvice(withWrittenFields(verdicts, names), names, results, probe)),
      ...preparations.verdicts,
    ]),
    plan_hash: null,
    cluster: cluster.key,
    created_at: nowMs / 1000,
    expires_at: null,
    actor: actor.actor,
    // A node without quorum may serve old configurations.
    blockers: hasQuorumForChanges(facts.quorate, cluster.api)
      ? []
      : [{ code: 'not_quorate', message: planFindingMessages.quorumUnknown({ cluster: cluster.key }) }],
    quorum: { quorate: facts.quorate },
  };
}

async function compareEntry(
  requested: ParsedDiff,
  probe: ClusterProbe,
  context: Context,
): Promise<{ verdict: CheckedEntry; result: PreparedChange }> {
  const { diff: visibleDiff, findings: notes } = withoutHiddenValues(requested, context.actor);
  const {
    diff,
    settings,
    settled,
    unapplied = [],
    uncompared,
  } = await resolveEntry(visibleDiff, probe, context.history);
  const problems = [
    ...fieldFindings(withoutConversion(requested, settings)),
    ...(settled === undefined && diff.op !== 'delete' ? deviceFindings(diff) : []),
  ];
  const result = settled ?? (await compare(diff, settings, probe, context));
  const isNoOp =
    result.isNoOp &&
    problems.length === 0 &&
    !unapplied.some(({ code }) => code === reasonCodes.driftRemains);
  // The placeholders that hide a document's own secrets from this comparison are no fault of the document.
  const hasPlaceholder = isRedacted(JSON.stringify(requested.payload));
  const verdict = toVerdict(diff, {
    ...result,
    isNoOp,
    uncompared,
    findings: [
      ...problems,
      ...result.findings.filter(({ code }) => hasPlaceholder || code !== redactedTextRejection.code),
      ...harmfulValueFindings({ kind: diff.kind, changes: [...result.changes] }),
      ...unapplied,
      ...notes,
    ],
  });
  if (verdict.reason === 'default_permit') verdict.message = documentMessages.differs();
  if (settings === undefined || isNoOp) return { verdict, result };
  const { sshkeys, env, smbios1 } = settings;
  const drift = findDrift(visibleDiff, {
    ...redactedConfig(settings),
    ...(sshkeys !== undefined && { sshkeys }),
    ...(env !== undefined && { env }),
    ...(smbios1 !== undefined && { smbios1 }),
  });
  return { verdict: { ...verdict, drift }, result };
}

async function compare(
  diff: ParsedDiff,
  settings: ResolvedEntry['settings'],
  probe: ClusterProbe,
  { findOpenRequest, templates }: Context,
): Promise<PreparedChange> {
  const { vmid, node } = diff.payload;
  const facts = await probe.facts();
  const guest = facts.guests.get(vmid);
  const withFindings = (...findings: CheckResult[]): PreparedChange =>
    blockedChange(findings, '', desiredName(diff) ?? guest?.name ?? null, node);
  if (diff.op === 'create') {
    if (guest !== undefined)
      return withFindings(
        blocked('vmid_taken', planFindingMessages.otherGuest({ vmid, guest: guestLabel(guest) }), 'vmid'),
      );
    const { template_vmid: source = 0 } = diff.payload;
    const hasNewTemplate = templates?.has(source) === true && !facts.guests.has(source);
    const problems = [
      ...unknownNameFindings(diff, facts).filter(
        ({ code }) => !hasNewTemplate || code !== 'template_missing',
      ),
      ...networkFindings(diff),
    ];
    const isValid = mostSevere([...problems, ...deviceFindings(diff)])?.verdict !== 'blocked';
    const { findings, ...configs } =
      isValid && !hasNewTemplate ? await checkCreation(diff, probe) : { findings: [] };
    return {
      ...withFindings(...problems, ...findings.map(toAdvisory)),
      ...configs,
      changes: guestChanges(diff, {}).changes,
    };
  }
  const found = findGuest(diff, facts);
  if (!('guest' in found)) return withFindings(found);
  if (diff.op === 'delete')
    return {
      ...withFindings(),
      isNoOp: (await findOpenRequest(vmid))?.action === 'destroy',
      keepsReplicas: diff.payload.keep_replicas === true,
    };
  const owner = guestLabel(found.guest);
  const state = settings === undefined ? null : await orNull(probe.guestState(node, diff.kind, vmid));
  if (settings === undefined || state === null)
    return withFindings(blocked('guest_unreadable', documentMessages.notCompared({ guest: owner })));
  const update = resolveTagEdits(diff, settings.tags ?? '');
  if (isInLine(update, settings))
    return { ...withFindings(...alreadyPendingFindings(update, state)), isNoOp: true };
  const changed = guestChanges(update, settings);
  const { changes, config } = changed;
  const findings = [
    ...networkFindings(update),
    ...changed.findings,
    ...(await viewableConfigFindings(update, settings, changed, { owner, node, probe })),
    ...(await checkEffects(update, { ...state, next: settings }, changed, probe)).findings,
  ];
  return {
    ...withFindings(...identityFindings(update, settings, config), ...findings.map(toAdvisory)),
    changes,
    plannedConfig: config,
  };
}

/** Whether a change can be applied is left to the full plan. */
function toAdvisory(finding: CheckResult): CheckResult {
  return finding.verdict === 'blocked' ? asWarning(finding, checkMessages.mayBeRefused.finding()) : finding;
}

async function checkCreation(
  diff: ParsedDiff,
  probe: ClusterProbe,
): Promise<Pick<PreparedChange, 'findings' | 'plannedConfig' | 'sourceConfig'>> {
  const facts = await probe.facts();
  const { node, vmid } = diff.payload;
  const context = { owner: guestLabel({ kind: diff.kind, vmid, name: desiredName(diff) }), node, probe };
  if (!isClone(diff.payload)) {
    const { params, config, findings } = predictNewGuest(diff, facts);
    findings.push(...(await viewableConfigFindings(diff, {}, { params, cleared: [], config }, context)));
    return { findings, plannedConfig: config };
  }
  const template = await readTemplate(diff, probe, facts);
  if ('code' in template) return { findings: [template] };
  const predicted = predictCopy(diff, template, facts);
  if ('code' in predicted) return { findings: [predicted] };
  const { update, config } = predicted;
  const changed = guestChanges(update, config);
  const findings = [
    ...changed.findings,
    ...(await viewableConfigFindings(update, config, changed, context)),
    ...templateDifferenceFindings(update, config, changed.config),
  ];
  return { findings, plannedConfig: changed.config, sourceConfig: template.config };
}

/** Refuses a new guest whose node, storage or template does not exist. A viewer can see all three. */
function unknownNameFindings(diff: ParsedDiff, facts: ClusterFacts): CheckResult[] {
  const { kind, payload } = diff;
  const { node } = payload;
  const findings = nodeFindings(facts, node, true).filter(({ code }) => code === 'node_unknown');
  const template = isClone(payload) ? findTemplate(diff, facts) : 0;
  if (typeof template !== 'number') findings.push(template);
  const sources = desiredDisks(kind, payload).map(({ source }) =>
    source !== null && 'storage' in source ? source.storage : null,
  );
  const known = facts.storages.flatMap((row) => (row.node === node ? row.storage : []));
  for (const storage of new Set([payload.storage, ...sources]))
    if (storage != null && known.length > 0 && !known.includes(storage))
      findings.push(
        blocked('storage_unknown', planFindingMessages.storageUnknown({ node, storage }), 'storage'),
      );
  return findings;
}
