import { createHash, randomUUID } from 'node:crypto';
import type { Disposable } from '../../../../base/lifecycle.ts';
import type { Message } from '../../../../base/messageCatalog.ts';
import { type ClusterLimit, canAccessCluster } from '../../../../contract/access/clusterLimit.ts';
import { permissionParams } from '../../../../contract/access/permissionMessages.ts';
import { type Finding, worstFirst } from '../../../../contract/operate/finding.ts';
import type { RiskKind } from '../../../../contract/operate/risks.ts';
import type { RollingPreview } from '../../../../contract/rolling/rollingPreview.ts';
import type {
  RollingPreviewRequest,
  RollingStartRequest,
} from '../../../../contract/rolling/rollingRoutes.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import type { RollingRecord } from '../../../store/repositories/rollingRepository.ts';
import { toReleased } from '../../checks/findings/checkResult.ts';
import { requireAcceptedRisks } from '../../checks/guards/refuseRisks.ts';
import { runEngineMessages } from '../../execution/runs/runEngineMessages.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import { clusterUnreadable } from '../../facts/clusterUnreadable.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import { requireWrites, writeBlocker } from '../../facts/intentSettings.ts';
import { requirePermission } from '../approvals/requestGuards.ts';
import type { IntentService } from '../intentService.ts';
import { readGuestGroups } from './guestChanges.ts';
import { type RollingCluster, readLiveState } from './liveState.ts';
import { moveWarnings } from './moveConsequences.ts';
import { isOrphaned } from './orphanedRuns.ts';
import { findStartBlockers, planRollingUpdate } from './planRollingUpdate.ts';
import { applyControl, type RollingControl } from './rollingControl.ts';
import { rollingFindings } from './rollingFindings.ts';
import { previewMessages as messages, rollingMessages } from './rollingMessages.ts';
import { RollingScheduler, type RollingSchedulerOptions } from './rollingScheduler.ts';
import { parseRunState, type RollingPlan, type RollingRunState } from './rollingState.ts';
import { rollingPermissions } from './stepContext.ts';

/** Previews, starts and controls rolling updates. Its methods reject with {@link ChangeRejectedError}. */

export interface RollingServiceOptions extends RollingSchedulerOptions {
  readonly intent: RollingSchedulerOptions['intent'] & Pick<IntentService, 'onDidChangeRun' | 'predict'>;
}

/** A stored preview. */
interface StoredPreview {
  readonly risks?: readonly Finding[];
  readonly plan: RollingPlan;
  readonly blockers: readonly Message[];
}

/** How long a preview stays valid. The user needs time to review it and to consult the guests' owners. */
const previewTtlMs = 30 * 60_000;
/** Distinguishes previews from the plans of intent documents, which are in the same table. */
const previewKind = 'rolling-update';
const maxControlAttempts = 20;

/** Previews, starts and controls rolling updates. */
export class RollingService {
  readonly #options: RollingServiceOptions;
  readonly #scheduler: RollingScheduler;
  readonly #subscription: Disposable;

  constructor(options: RollingServiceOptions) {
    this.#options = options;
    this.#scheduler = new RollingScheduler(options);
    this.#subscription = options.intent.onDidChangeRun((runUuid) =>
      this.#scheduler.wake((uuid) => runUuid.startsWith(operationPrefixOf(uuid))),
    );
  }

  /** Takes over the runs that no process is working on, and keeps checking for more. */
  continueRuns(): Promise<void> {
    return this.#scheduler.refresh();
  }

  /** Predicts a rolling update and stores the prediction, so that a run can be bound to it. */
  async preview(actor: IntentActor, request: RollingPreviewRequest): Promise<RollingPreview> {
    const { intent, clock } = this.#options;
    const cluster = this.#clusterOf(request.cluster);
    const { plan, nodes, shutdownPolicy, warnings, ...planned } = await readOrReject(
      cluster,
      planRollingUpdate(cluster, request),
    );
    const moves = await moveWarnings(nodes, (proposal) => intent.predict(cluster, proposal));
    const active = await this.#findActive(cluster);
    const readOnly = writeBlocker(await intent.settings(), cluster);
    const blockers = [
      ...(active === null ? [] : [this.#alreadyActiveMessage(active)]),
      ...(readOnly === null ? [] : [rollingMessages.writesDisabled.message({ reason: readOnly.message })]),
      ...rollingPermissions
        .filter((permission) => !actor.has(permission))
        .map((permission) => changeServiceMessages.permissionMissing.message(permissionParams(permission))),
      ...planned.blockers,
    ];
    // A plan that was made during another run shows guests on the wrong nodes.
    const stored: StoredPreview = {
      plan,
      blockers: active === null ? planned.blockers : blockers,
      risks: warnings.flatMap(({ finding }) => (finding.risk === undefined ? [] : finding)),
    };
    const id = randomUUID();
    const createdMs = clock.now();
    await intent.store.plans.save({
      plan_hash: id,
      diffs_hash: previewKind,
      cluster: cluster.key,
      actor: actor.actor,
      seen_json: JSON.stringify(stored),
      created_at_ms: createdMs,
      expires_at_ms: createdMs + previewTtlMs,
    });
    return {
      preview_id: id,
      expires_at: (createdMs + previewTtlMs) / 1000,
      cluster: cluster.key,
      mode: plan.mode,
      always_reboot: plan.alwaysReboot,
      shutdown_policy: shutdownPolicy,
      nodes,
      up_to_date_nodes: planned.upToDateNodes,
      estimated_seconds: planned.duration,
      can_start: blockers.length === 0,
      blockers,
      warnings: [...warnings.map(toReleased), ...moves.warnings],
      ranked_findings: worstFirst([
        ...rollingFindings(nodes),
        ...warnings.map(({ finding }) => finding),
        ...moves.findings,
      ]),
      shutdown_vmids: shutdownVmids(plan),
      active_run_uuid: active?.cluster === cluster.key ? active.run_uuid : null,
    };
  }

  /** Starts the run of a preview, or returns the run that the same request started earlier. */
  async start(actor: IntentActor, request: RollingStartRequest): Promise<RollingRecord> {
    const { store, intent, journal, clock } = this.#options;
    const {
      run_uuid: uuid,
      preview_id: previewId,
      allow_shutdown: allowed = [],
      accept_risks: acceptedRisks = [],
    } = request;
    const cluster = this.#clusterOf(request.cluster);
    for (const permission of rollingPermissions) requirePermission(actor, permission);
    const hash = sha256([cluster.key, actor.actor, previewId, allowed]);
    const findExistingRun = async (): Promise<RollingRecord | null> => {
      const found = await store.find(uuid);
      if (found !== null && found.request_hash !== hash)
        throw new ChangeRejectedError(409, 'run_uuid_reused', runEngineMessages.uuidReused({ uuid }));
      const active = found ?? (await this.#findActive(cluster));
      if (active !== null && active.run_uuid !== uuid)
        throw new ChangeRejectedError(409, 'rolling_update_active', this.#alreadyActiveMessage(active).text);
      return active;
    };
    const existingRun = await findExistingRun();
    if (existingRun !== null) return existingRun;
    requireWrites(await intent.settings(), cluster);
    const plan = await this.#requireStartable(cluster, previewId, allowed, acceptedRisks);
    const initialGuests = await readGuestGroups(
      cluster.api,
      await readOrReject(cluster, readLiveState(cluster.api)),
    );
    const state: RollingRunState = { ...initialState(plan, actor, uuid), acceptedRisks, initialGuests };
    const entry = await journal.begin({
      ...auditFields(actor, 'start', cluster.key, uuid),
      details: {
        mode: plan.mode,
        nodes: plan.nodes.map(({ name }) => name),
        allow_shutdown: state.allowedShutdowns,
        accepted: state.accepted,
        ...(acceptedRisks.length > 0 && { accept_risks: acceptedRisks }),
      },
    });
    const nowMs = clock.now();
    const record = { run_uuid: uuid, cluster: cluster.key, request_hash: hash, created_at_ms: nowMs };
    const isCreated = await store.create({ ...record, state_json: JSON.stringify(state) });
    await journal.complete(entry, { result: isCreated ? 'succeeded' : 'skipped' });
    await this.#scheduler.refresh();
    const started = await findExistingRun();
    if (started === null) throw new ChangeRejectedError(409, 'rolling_update_active', messages.busy());
    return started;
  }

  /** Returns a run. A run in a cluster that the key cannot access is reported as not found. */
  async find(uuid: string, limit: ClusterLimit): Promise<RollingRecord> {
    const record = await this.#options.store.find(uuid);
    if (record === null || !canAccessCluster(limit, record.cluster))
      throw new ChangeRejectedError(404, 'run_unknown', messages.runUnknown({ uuid }));
    return record;
  }

  /** Pauses, resumes or cancels a run, or claims, confirms or skips its current step. */
  async control(found: RollingRecord, actor: IntentActor, control: RollingControl): Promise<RollingRecord> {
    const { store, journal, clock } = this.#options;
    const { action, ...step } = control;
    const details = action === 'resume' ? { accepted: parseRunState(found).pause?.accepts ?? [] } : step;
    const uuid = found.run_uuid;
    const applyToRecord = (record: RollingRecord): string => {
      const state = parseRunState(record);
      applyControl(state, control, { uuid, actor, nowMs: clock.now() });
      return JSON.stringify(state);
    };
    // An invalid request is rejected before it is journaled.
    applyToRecord(found);
    const entry = await journal.begin({ ...auditFields(actor, action, found.cluster, uuid), details });
    let saved: RollingRecord | null = null;
    try {
      for (let attempt = 0; saved === null; attempt += 1) {
        if (attempt === maxControlAttempts) throw new ChangeRejectedError(503, 'run_busy', messages.busy());
        const record = (await store.find(uuid)) ?? found;
        saved = await store.update(record, applyToRecord(record), null);
      }
    } finally {
      await journal.complete(entry, { result: saved === null ? 'failed' : 'succeeded' });
    }
    this.#scheduler.wake((other) => other === uuid);
    await this.#scheduler.refresh();
    return saved;
  }

  /** Stops working on runs. They continue in the next process. */
  dispose(): Promise<void> {
    this.#subscription.dispose();
    return this.#scheduler.dispose();
  }

  async #requireStartable(
    cluster: RollingCluster,
    previewId: string,
    allowed: readonly number[],
    acceptedRisks: readonly RiskKind[],
  ): Promise<RollingPlan> {
    const { intent, clock } = this.#options;
    const row = await intent.store.plans.find(previewId);
    if (row?.diffs_hash !== previewKind || row.cluster !== cluster.key || row.expires_at_ms <= clock.now())
      throw new ChangeRejectedError(409, 'preview_expired', messages.previewExpired());
    const { plan, blockers: previewBlockers, risks = [] } = JSON.parse(row.seen_json) as StoredPreview;
    const recheckBlockers = async () => findStartBlockers(cluster, await readLiveState(cluster.api), plan);
    const blockers =
      previewBlockers.length > 0 ? previewBlockers : await readOrReject(cluster, recheckBlockers());
    if (blockers.length > 0) {
      const reasons = blockers.map(({ text }) => text).join(' ');
      throw new ChangeRejectedError(409, 'rolling_update_blocked', messages.blocked({ reasons }), {
        blockers,
      });
    }
    const vmids = shutdownVmids(plan).filter((vmid) => !allowed.includes(vmid));
    if (vmids.length > 0) {
      const detail = messages.consentRequired({ count: vmids.length, vmids: vmids.join(', ') });
      throw new ChangeRejectedError(409, 'shutdown_consent_required', detail, { vmids });
    }
    requireAcceptedRisks(risks, acceptedRisks, changeServiceMessages.nothingChanged());
    return plan;
  }

  /** Finds the unfinished run of a cluster, even if the same cluster has a second name or was renamed. */
  async #findActive(cluster: RollingCluster): Promise<RollingRecord | null> {
    const { store, clusterOf, owner, clock } = this.#options;
    const originalOf = (key: string): string => clusterOf(key)?.records()?.cluster.duplicateOf ?? key;
    const isSame = (key: string): boolean =>
      [key, originalOf(key)].some((name) => name === cluster.key || name === originalOf(cluster.key));
    const active = await store.listActive();
    const current = active.find((record) => isSame(record.cluster));
    if (current !== undefined) return current;
    const ownership = { hasCluster: (key: string) => clusterOf(key) !== null, owner, nowMs: clock.now() };
    const orphaned = active.filter((record) => isOrphaned(record, ownership));
    if (orphaned.length === 0) return null;
    const { nodes } = (await readOrReject(cluster, readLiveState(cluster.api))).facts;
    const hasNode = ({ name }: { readonly name: string }): boolean =>
      nodes.some((node) => node.name === name);
    return orphaned.find((record) => parseRunState(record).nodes.some(hasNode)) ?? null;
  }

  #alreadyActiveMessage(record: RollingRecord): Message {
    const { cluster, run_uuid: uuid } = record;
    return this.#options.clusterOf(cluster) === null
      ? messages.activeUnderOldName.message({ cluster, uuid })
      : messages.alreadyActive.message({ cluster, actor: parseRunState(record).actor });
  }

  #clusterOf(key: string): RollingCluster {
    const cluster = this.#options.clusterOf(key);
    if (cluster !== null) return cluster;
    throw new ChangeRejectedError(
      404,
      'cluster_unknown',
      changeServiceMessages.clusterRemoved({ cluster: key }),
    );
  }
}

function initialState(plan: RollingPlan, { actor, keyId }: IntentActor, uuid: string): RollingRunState {
  return {
    ...plan,
    actor,
    key: { id: keyId, actor },
    allowedShutdowns: shutdownVmids(plan),
    operationPrefix: `${operationPrefixOf(uuid)}${randomUUID().slice(0, 8)}`,
    operationCount: 0,
    operation: null,
    retries: 0,
    noout: null,
    wait: null,
    pause: null,
    request: null,
    isCancelRequested: false,
    result: null,
    warnings: [],
    leftovers: [],
  };
}

function operationPrefixOf(uuid: string): string {
  return `rolling-${uuid}-`;
}

function shutdownVmids({ nodes }: RollingPlan): number[] {
  const vmids = nodes.flatMap(({ guests, users = [] }) => [
    ...guests.flatMap(({ vmid, action }) => (action === 'shutdown' ? vmid : [])),
    ...users.map(({ vmid }) => vmid),
  ]);
  return [...new Set(vmids)];
}

function auditFields({ actor, keyId }: IntentActor, action: string, cluster: string, uuid: string) {
  return { actor, keyId, action: `rolling_update_${action}`, cluster, target: `rolling-update/${uuid}` };
}

function sha256(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex');
}

function readOrReject<T>({ key }: RollingCluster, request: Promise<T>): Promise<T> {
  return request.catch((error: unknown) => {
    if (!(error instanceof HttpFailure)) throw error;
    throw clusterUnreadable(key, error);
  });
}
