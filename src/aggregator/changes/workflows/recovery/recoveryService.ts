import { createHash, randomUUID } from 'node:crypto';
import { joinSentences } from '../../../../base/text.ts';
import {
  allClusters,
  type ClusterLimit,
  canAccessCluster,
} from '../../../../contract/access/clusterLimit.ts';
import type {
  RecoveryChoices,
  RecoveryPlan,
  RecoveryProgress,
  RootStep,
} from '../../../../contract/operate/recovery.ts';
import type { RecoveryPlanRequest, RecoveryRequest } from '../../../../contract/operate/recoveryRoutes.ts';
import { toGuestIdentity } from '../../../../pve/guestIdentity.ts';
import { originalsIn, type RecoveryRecord } from '../../../store/repositories/recoveryRepository.ts';
import type { RunWithItems } from '../../../store/repositories/runRepository.ts';
import type { Store } from '../../../store/store.ts';
import { firstBlocker } from '../../checks/feasibility/findings.ts';
import { blocked } from '../../checks/findings/checkResult.ts';
import { CopyReader } from '../../checks/guards/duplicates/copyReader.ts';
import { runEngineMessages } from '../../execution/runs/runEngineMessages.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import { requireWrites, writeBlocker } from '../../facts/intentSettings.ts';
import { withReadRetry } from '../../facts/withReadRetry.ts';
import { requirePermission } from '../approvals/requestGuards.ts';
import type { IntentService } from '../intentService.ts';
import { mapReadErrors } from '../operations/operationService.ts';
import { DiskWriteDetector } from './diskWriteDetector.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import { hashChoices } from './hashChoices.ts';
import { hasVanished, identityOf, savedIdentityOf } from './lostGuests.ts';
import { matchesSteps } from './matchesSteps.ts';
import { NewStorageWaiter } from './newStorageWaiter.ts';
import {
  dataGapsOf,
  type GuestDraft,
  isMoved,
  isPlaced,
  type MovedDraft,
  type PlacedDraft,
  sizeOf,
} from './planContext.ts';
import { type PlanInputs, planRecovery } from './planRecovery.ts';
import { nameOf, toRecoveryPlan, willBeKeptOff } from './planView.ts';
import { toRecoveryProgress } from './progressView.ts';
import type { RecoverySources } from './recoverySources.ts';
import { planRetirement } from './retireOriginals.ts';
import { readRootStep } from './rootStep.ts';
import { drillSteps, recoverySteps } from './runSteps.ts';
import { storageCommands } from './storageCommands.ts';

/** Implements the routes that recover many guests. A recovery is an ordinary run, with a record of its guests. */

const defaultConcurrency = 3;
const retireConcurrency = 10;
const maxListed = 20;
/** Covers the time from the last check for another recovery until the run is stored. */
const startLeaseMs = 30_000;

type RecoveryStores = Pick<Store, 'recoveries' | 'runs' | 'leases' | 'restoreTests'>;

/** Methods reject with {@link ChangeRejectedError}. The routes check the caller's access to the source. */
export class RecoveryService {
  readonly #intent: IntentService;
  readonly #store: RecoveryStores;
  readonly #sources: RecoverySources;
  readonly #newStorages: NewStorageWaiter;
  readonly #diskWrites: DiskWriteDetector;

  constructor(intent: IntentService, store: RecoveryStores, sources: RecoverySources) {
    this.#intent = intent;
    this.#store = store;
    this.#sources = sources;
    this.#newStorages = new NewStorageWaiter(intent.clock);
    this.#diskWrites = new DiskWriteDetector(intent.clock);
  }

  /** @param sourceActor the caller with their permissions on the source, which a run needs too */
  async plan(
    target: IntentCluster,
    actor: IntentActor,
    request: RecoveryPlanRequest,
    sourceActor: IntentActor,
  ): Promise<RecoveryPlan> {
    const { drafts, view, latest } = await this.#plan(target, actor, request);
    if (latest?.isRunning && latest.choicesHashes === undefined) {
      const run = await this.#store.runs.find(latest.runUuid);
      if (run !== null && matchesSteps(request.choices, drafts, latest, run.items))
        view.matching_run = latest.runUuid;
    }
    if (!sourceActor.has('operate_guests'))
      view.blockers.push(blocked('permission_missing', messages.sourceNotPermitted(request.choices)));
    return view;
  }

  /** Returns the commands for a cluster's last known storages, without reading the cluster. */
  async storageCommands({ key }: IntentCluster): Promise<RootStep> {
    return storageCommands(await this.#sources.readStorages(key));
  }

  /** Starts what is left of a recovery, or returns the one that the same request has started. */
  async start(
    target: IntentCluster,
    actor: IntentActor,
    request: RecoveryRequest,
  ): Promise<RecoveryProgress> {
    const { recoveries, runs, leases } = this.#store;
    const { run_uuid: runUuid, choices, drill: isDrill = false } = request;
    const requestHash = createHash('sha256')
      .update(JSON.stringify([actor.actor, choices, isDrill]))
      .digest('hex');
    if ((await runs.find(runUuid)) !== null) {
      if ((await recoveries.list({ runUuid }))[0]?.requestHash === requestHash)
        return this.progress(runUuid, allClusters);
      throw new ChangeRejectedError(409, 'run_uuid_reused', runEngineMessages.uuidReused({ uuid: runUuid }));
    }
    requireWrites(await this.#intent.settings(), target);
    const { drafts, view, latest } = await this.#plan(target, actor, request);
    const {
      blockers: [blocker],
      confirmation,
    } = view;
    if (blocker !== undefined) throw new ChangeRejectedError(409, blocker.code, blocker.message);
    if (confirmation !== null && request.confirmation?.trim() !== confirmation.phrase)
      throw new ChangeRejectedError(
        409,
        'confirmation_required',
        joinSentences(confirmation.prompt, messages.typePhrase(confirmation)),
      );

    const ready = drafts
      .filter((draft) => isMoved(draft) || isPlaced(draft))
      .filter(({ status }) => status === 'ready');
    const rootStep = await mapReadErrors(target, readRootStep(target.api, ready, this.#intent.clock.now()));
    const concurrency = choices.at_once ?? defaultConcurrency;
    const steps = isDrill
      ? drillSteps(ready.filter(isPlaced), choices.source !== choices.target)
      : recoverySteps(ready, concurrency);
    const lease = [`recovery:${choices.source}`, randomUUID()] as const;
    try {
      if (
        !(await leases.claim(...lease, startLeaseMs)) ||
        (await this.#latest(request))?.runUuid !== latest?.runUuid
      )
        throw new ChangeRejectedError(409, 'recovery_running', messages.alreadyRunning(choices));
      await recoveries.save({
        runUuid,
        requestHash,
        choicesHashes: [hashChoices(choices), request.choices_hash].filter((hash) => hash !== undefined),
        createdAtMs: this.#intent.clock.now(),
        isDrill,
        source: choices.source,
        sourceNode: choices.source_node ?? null,
        isConfirmed: confirmation !== null,
        guests: ready.map((draft) => ({
          ...toStoredGuest(draft, choices, isDrill),
          ...(confirmation !== null &&
            !isDrill &&
            willBeKeptOff(draft, choices) && { keepOff: { runUuids: [] } }),
        })),
        rootStep,
        leftOut: drafts.flatMap(toLeftOut),
      });
      await this.#intent.operate.start(withReadRetry(target), actor, { runUuid, steps, concurrency });
    } finally {
      await leases.release(...lease);
    }
    return this.progress(runUuid, allClusters);
  }

  async progress(runUuid: string, limit: ClusterLimit): Promise<RecoveryProgress> {
    const [found] = await this.list({ runUuid }, limit);
    if (found !== undefined) return found;
    throw new ChangeRejectedError(404, 'run_unknown', runEngineMessages.runUnknown({ uuid: runUuid }));
  }

  /** Lists the recoveries whose source and target the caller may both view. */
  async list(
    filter: { source?: string | undefined; runUuid?: string },
    limit: ClusterLimit,
  ): Promise<RecoveryProgress[]> {
    const records = (await this.#store.recoveries.list(filter)).filter(
      ({ source, target }) =>
        (filter.source ?? source) === source &&
        canAccessCluster(limit, source) &&
        canAccessCluster(limit, target),
    );
    const result: RecoveryProgress[] = [];
    for (const record of records.slice(0, maxListed)) {
      const run = await this.#store.runs.find(record.runUuid);
      const [request] = await this.#intent.store.approvalRequests.listAll({
        runUuid: record.runUuid,
        limit: 1,
      });
      if (run !== null) result.push(toRecoveryProgress(record, run, request));
    }
    return result;
  }

  /** Lists the originals in a cluster, with the steps that retire them. */
  async originals(
    cluster: IntentCluster,
    limit: ClusterLimit,
    vmids?: readonly number[],
  ): ReturnType<typeof planRetirement> {
    const all = originalsIn(cluster.key, await this.#store.recoveries.listGuests(cluster.key));
    const selected = all.filter(({ vmid }) => vmids?.includes(vmid) ?? true);
    return mapReadErrors(
      cluster,
      planRetirement(cluster, selected, new CopyReader(cluster.api.copySources), limit),
    );
  }

  /** Starts the run that retires the originals in a cluster. */
  async retire(
    cluster: IntentCluster,
    actor: IntentActor,
    runUuid: string,
    vmids?: readonly number[],
  ): Promise<RunWithItems> {
    const existing = await this.#store.runs.find(runUuid);
    if (existing?.run.cluster === cluster.key && existing.run.actor === actor.actor) return existing;
    const { steps, summary } = await this.originals(cluster, allClusters, vmids);
    if (steps.length === 0) throw new ChangeRejectedError(409, 'nothing_to_retire', summary);
    return this.#intent.operate.start(cluster, actor, { runUuid, steps, concurrency: retireConcurrency });
  }

  async #plan(target: IntentCluster, actor: IntentActor, request: RecoveryPlanRequest) {
    requirePermission(actor, 'operate_guests');
    const { choices, drill: isDrill = false } = request;
    const { recoveries, runs, restoreTests } = this.#store;
    const latest = await this.#latest(request);
    const queued = await runs.listUnfinishedSteps(['restore', 'test_restore']);
    const inputs: PlanInputs = {
      choices,
      isDrill,
      actor,
      target: withReadRetry(target),
      sources: this.#sources,
      probe: await mapReadErrors(target, this.#newStorages.probe(withReadRetry(target))),
      copies: new CopyReader(target.api.copySources),
      tests: [
        ...(await restoreTests.listBackups(choices.source)),
        ...(await restoreTests.listBackups(target.key)),
      ],
      earlier: (await recoveries.listGuests(choices.source)).filter(
        ({ recovery }) => recovery.source === choices.source,
      ),
      queuedVmids: queued.filter(({ cluster }) => cluster === target.key).map(({ vmid }) => vmid),
    };
    const plan = await mapReadErrors(target, planRecovery(inputs));
    const readOnly = writeBlocker(await this.#intent.settings(), target);
    const blockers = [
      ...(latest?.isRunning ? [blocked('recovery_running', messages.alreadyRunning(choices))] : []),
      ...(readOnly === null ? [] : [blocked(readOnly.code, readOnly.message)]),
      ...(await this.#diskWrites.check(plan)),
    ];
    return { drafts: plan.drafts, view: toRecoveryPlan(plan, blockers), latest };
  }

  /** A drill never delays a real recovery. */
  async #latest({ choices, drill = false }: RecoveryPlanRequest): Promise<RecoveryRecord | undefined> {
    return (await this.#store.recoveries.list()).find(
      ({ source, isDrill }) => source === choices.source && isDrill === drill,
    );
  }
}

function toStoredGuest(
  draft: PlacedDraft | MovedDraft,
  choices: RecoveryChoices,
  isDrill: boolean,
): RecoveryRecord['guests'][number] {
  const { guest, backup, placement, existing, start, findings } = draft;
  return {
    vmid: guest.vmid,
    kind: guest.kind,
    name: nameOf(draft),
    identity: existing
      ? toGuestIdentity(existing.config)
      : backup
        ? savedIdentityOf(backup)
        : identityOf(guest),
    originalIdentity: identityOf(guest, backup),
    hasVanished: hasVanished(guest, choices),
    newVmid: placement.vmid,
    node: placement.node,
    diskBytes: existing || !backup ? 0 : sizeOf(backup).diskBytes,
    start,
    isRestored: existing !== undefined,
    followUps: [
      ...dataGapsOf(draft),
      ...draft.followUps,
      ...(guest.doubt && !start && !isDrill ? [guest.doubt.message] : []),
    ],
    omissions: findings.flatMap(({ code, message }) => (code === 'setting_omitted' ? message : [])),
  };
}

function toLeftOut(draft: GuestDraft): RecoveryRecord['leftOut'] {
  const { guest, findings, status } = draft;
  const reason = (firstBlocker(findings) ?? findings.find(({ code }) => code === 'original_active'))?.message;
  return reason === undefined || status === 'recovered'
    ? []
    : [{ vmid: guest.vmid, kind: guest.kind, name: nameOf(draft), reason }];
}
