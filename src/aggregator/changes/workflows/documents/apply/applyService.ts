import { createHash } from 'node:crypto';
import type { Clock } from '../../../../../base/clock.ts';
import { joinSentences } from '../../../../../base/text.ts';
import { type IntentDiff, parseDiff } from '../../../../../contract/intent/diff.ts';
import { reasonCodes } from '../../../../../contract/intent/reasonCodes.ts';
import type { Finding } from '../../../../../contract/operate/finding.ts';
import type { OperationStep } from '../../../../../contract/operate/operationRoutes.ts';
import { downloadKinds } from '../../../../../contract/operate/preparations.ts';
import { accepting, type RiskKind } from '../../../../../contract/operate/risks.ts';
import { isSameActor } from '../../../../store/accounts/actorNames.ts';
import type { AuditJournal } from '../../../../store/audit/auditJournal.ts';
import type { IntentPlanRow } from '../../../../store/database/schema.ts';
import type { IntentStore } from '../../../../store/repositories/intentStore.ts';
import type { RunWithItems } from '../../../../store/repositories/runRepository.ts';
import type { PreviewSources } from '../../../checks/consequences/proposal.ts';
import { diffsHash } from '../../../checks/documentEntries/planHash.ts';
import { resolveEntry } from '../../../checks/documentEntries/resolveEntry.ts';
import { setupMessages } from '../../../checks/documentEntries/setupMessages.ts';
import { type CheckedEntry, findingsIn } from '../../../checks/findings/checkResult.ts';
import { requireAcceptedRisks } from '../../../checks/guards/refuseRisks.ts';
import { finishItem } from '../../../execution/runs/auditedItem.ts';
import type { RunEngine } from '../../../execution/runs/runEngine.ts';
import type { TaskRunner } from '../../../execution/tasks/taskRunner.ts';
import { ChangeRejectedError } from '../../../facts/changeRejectedError.ts';
import { changeServiceMessages } from '../../../facts/changeServiceMessages.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import type { IntentCluster } from '../../../facts/clusterAccess.ts';
import { readClusterTime } from '../../../facts/clusterTime.ts';
import { type IntentActor, permissionFor } from '../../../facts/intentActor.ts';
import { type ReadIntentSettings, requireWrites } from '../../../facts/intentSettings.ts';
import type { ApprovalService } from '../../approvals/approvalService.ts';
import { requireOneOf } from '../../approvals/requestGuards.ts';
import { fingerprintOf, type Plan } from '../../guestPlans/makePlan.ts';
import { requestLookups } from '../../guestPlans/requestLookups.ts';
import type { OperationService } from '../../operations/operationService.ts';
import { documentMessages } from '../documentMessages.ts';
import { planDocument } from '../planDocument.ts';
import { applyItem } from './applyItem.ts';
import { applyResultMessages } from './applyResultMessages.ts';
import { queueDocument } from './queueDocument.ts';

/** Validates apply requests against their plan, and starts their runs. */

export interface ApplyServiceOptions {
  readonly store: IntentStore;
  readonly journal: AuditJournal;
  readonly settings: ReadIntentSettings;
  readonly approvals: ApprovalService;
  readonly clock: Clock;
  readonly runs: RunEngine;
  readonly taskRunner: TaskRunner;
  readonly executeOperation: OperationService['executeItem'];
  readonly previewSources: (cluster: string) => PreviewSources;
}

export interface ApplyCommand {
  readonly runUuid: string;
  readonly diffs: readonly IntentDiff[];
  readonly planHash: string | null;
  readonly acceptedRisks?: readonly RiskKind[] | undefined;
}

/**
 * Starts runs that apply changes in order. An interrupted run is not resumed, because its changes can contain passwords and are
 * not stored.
 */
export class ApplyService {
  readonly #options: ApplyServiceOptions;

  constructor(options: ApplyServiceOptions) {
    this.#options = options;
  }

  /**
   * Starts a run, or returns the run that the same request started earlier. Rejects with {@link ChangeRejectedError} before
   * any change: 403 when write access is disabled, 409 when the run ID was used for another request, the plan is no
   * longer valid, or a risk is not accepted.
   */
  async start(cluster: IntentCluster, actor: IntentActor, command: ApplyCommand): Promise<RunWithItems> {
    const { store, runs } = this.#options;
    const requestHash = requestHashOf(cluster, actor, command);
    const existingRun = await runs.findExisting(command.runUuid, requestHash);
    if (existingRun !== null) return existingRun;
    const settings = await this.#options.settings();
    requireWrites(settings, cluster);
    requireOneOf(actor, command.diffs.flatMap(permissionsOf));
    const storedPlan =
      command.planHash === null
        ? null
        : await this.#requireStoredPlan(cluster, actor, command, command.planHash);
    const context = { cluster, actor, settings, ...requestLookups(store, cluster.key) };
    const plan = await planDocument(command.diffs, context, this.#options.clock.now());
    if (storedPlan !== null) requireSameState(cluster, storedPlan, plan);
    for (const blocker of plan.blockers)
      throw new ChangeRejectedError(
        blocker.code === 'cluster_unreachable' ? 502 : 409,
        blocker.code,
        `${blocker.message} ${changeServiceMessages.nothingChanged()}`,
      );
    // HA entries depend on each other, so none is applied if one of them is blocked.
    const blockedEntry = plan.verdicts.find(
      ({ verdict, index }) => verdict === 'blocked' && plan.changes[index]?.verdict.verdict !== 'blocked',
    );
    if (blockedEntry !== undefined)
      throw new ChangeRejectedError(
        409,
        blockedEntry.reason ?? 'blocked',
        joinSentences(blockedEntry.message, changeServiceMessages.nothingChanged()),
      );
    requireSecrets(plan);
    const { acceptedRisks = [] } = command;
    requireAcceptedRisks(
      [
        ...appliedFindings(plan.verdicts),
        ...(await plan.findJointRisks(this.#options.previewSources(cluster.key))),
      ],
      acceptedRisks,
      changeServiceMessages.nothingChanged(),
    );
    return runs.begin(
      {
        uuid: command.runUuid,
        cluster,
        actor,
        requestHash,
        planHash: command.planHash,
        items: queueDocument(command.runUuid, plan),
        action: 'intent_apply',
        concurrency: 1,
      },
      {
        api: cluster.api,
        executeItem: async (item, control) => {
          const index = item.item_index - plan.preparations.length;
          const step = plan.preparations[item.item_index] ?? plan.steps[index - plan.changes.length];
          if (step !== undefined) {
            const vmid = await findReplacedGuest(step, plan, cluster);
            if (vmid === undefined)
              return this.#options.executeOperation(
                item,
                accepting(step, acceptedRisks),
                control,
                cluster,
                actor,
              );
            return finishItem(
              item,
              this.#options.clock,
              'failed',
              reasonCodes.planOutdated,
              documentMessages.guestNotApplied({ vmid }),
            );
          }
          const planned = plan.changes[index];
          if (planned === undefined) throw new Error('A run item must have a planned change');
          return applyItem(item, planned, {
            ...this.#options,
            ...control,
            cluster,
            actor,
            runUuid: command.runUuid,
            isFoundByName: plan.allocated.has(index),
            fingerprint: command.planHash === null ? null : fingerprintOf(planned),
          });
        },
      },
    );
  }

  async #requireStoredPlan(
    cluster: IntentCluster,
    actor: IntentActor,
    command: ApplyCommand,
    hash: string,
  ): Promise<IntentPlanRow> {
    const plan = await this.#options.store.plans.find(hash);
    const shortHash = hash.slice(0, 6);
    if (plan === undefined)
      throw new ChangeRejectedError(
        409,
        'plan_unknown',
        applyResultMessages.planUnknown({ plan: shortHash, cluster: cluster.key }),
      );
    if (!isSameActor(plan.actor, actor.actor))
      throw new ChangeRejectedError(
        409,
        'plan_mismatch',
        applyResultMessages.planOwnedByOtherActor({
          plan: shortHash,
          cluster: cluster.key,
          actor: plan.actor,
        }),
      );
    const overdueMs = this.#options.clock.now() - plan.expires_at_ms;
    if (overdueMs >= 0 && !(await isValidByClusterClock(cluster, plan)))
      throw new ChangeRejectedError(
        409,
        'plan_expired',
        applyResultMessages.planExpired({
          plan: shortHash,
          cluster: cluster.key,
          seconds: Math.ceil(overdueMs / 1000),
        }),
      );
    if (plan.cluster !== cluster.key || plan.diffs_hash !== diffsHash(cluster.key, command.diffs))
      throw new ChangeRejectedError(
        409,
        'plan_mismatch',
        applyResultMessages.planMismatch({ plan: shortHash }),
      );
    return plan;
  }
}

/** A deletion only becomes a request, whose approval accepts its risks. */
function appliedFindings(verdicts: readonly CheckedEntry[]): Finding[] {
  return verdicts.flatMap(({ op, verdict, findings }) =>
    op === 'delete' || verdict === 'blocked' ? [] : findingsIn(findings),
  );
}

function requireSecrets({ changes }: Plan): void {
  for (const { prepared, originalDiff: diff } of changes)
    if (diff.secret_value === undefined && prepared.calls.some((call) => call.secretParameter !== undefined))
      throw new ChangeRejectedError(
        409,
        'secret_missing',
        setupMessages.valueMissing({ name: String(diff.payload?.password_secret) }),
      );
}

/** Returns the permissions of which a change needs one. */
function permissionsOf({ op, kind }: IntentDiff): string[] {
  if (kind === 'firewall') return [];
  if (kind === 'pool') return ['operate_guests'];
  if (kind === 'download') return Object.values(downloadKinds).map(({ permission }) => permission);
  if (kind === 'ha_group' || kind === 'ha_rule') return ['manage_ha'];
  const ops = op === 'ensure' ? (['create', 'update'] as const) : [op];
  return ops.map((resolved) => permissionFor(resolved, kind === 'lxc' ? 'lxc' : 'qemu'));
}

/** Returns the VMID of an operation if its guest is no longer that of its entry. */
async function findReplacedGuest(
  { vmid }: OperationStep,
  plan: Plan,
  { api }: IntentCluster,
): Promise<number | undefined> {
  if (vmid === undefined) return undefined;
  const change = plan.changes.find(({ verdict }) => verdict.vmid === vmid);
  const diff = change && parseDiff(change.originalDiff, 0);
  if (diff === undefined || 'problem' in diff) return vmid;
  return (await resolveEntry(diff, new ClusterProbe(api))).settings === undefined ? vmid : undefined;
}

/** Returns whether a plan is still valid by the cluster's clock. The aggregator's own clock may be ahead. */
async function isValidByClusterClock(cluster: IntentCluster, plan: IntentPlanRow): Promise<boolean> {
  const timeMs = await readClusterTime(cluster.api);
  // Nodes report whole seconds.
  return timeMs !== null && timeMs > plan.created_at_ms - 1_000 && timeMs < plan.expires_at_ms;
}

function requestHashOf(cluster: IntentCluster, actor: IntentActor, command: ApplyCommand): string {
  return createHash('sha256')
    .update(JSON.stringify([diffsHash(cluster.key, command.diffs), command.planHash, actor.actor]))
    .digest('hex');
}

/** Throws a 409 that lists the changes whose live state differs from the plan. */
function requireSameState(cluster: IntentCluster, storedPlan: IntentPlanRow, plan: Plan): void {
  if (plan.hash === storedPlan.plan_hash) return;
  const fingerprints = JSON.parse(storedPlan.seen_json) as readonly string[];
  const staleChanges = plan.changes.filter((change, index) => fingerprintOf(change) !== fingerprints[index]);
  throw new ChangeRejectedError(
    409,
    reasonCodes.planOutdated,
    applyResultMessages.clusterChangedSincePlan({
      cluster: cluster.key,
      plan: storedPlan.plan_hash.slice(0, 6),
    }),
    {
      moved: staleChanges.map(({ verdict }) => ({
        index: verdict.index,
        vmid: verdict.vmid,
        reason: verdict.reason,
        message: verdict.message,
      })),
    },
  );
}
