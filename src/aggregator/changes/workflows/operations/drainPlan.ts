import { type Clock, delay } from '../../../../base/clock.ts';
import { forEachBounded } from '../../../../base/forEachBounded.ts';
import { joinSentences } from '../../../../base/text.ts';
import type { DrainPlan, DrainStep } from '../../../../contract/operate/drain.ts';
import { worstFirst } from '../../../../contract/operate/finding.ts';
import {
  about,
  type ExplainedFinding,
  explain,
  explanationsOf,
} from '../../../../contract/operate/findingCatalog.ts';
import { effectsOf } from '../../../../contract/operate/operations.ts';
import { finding } from '../../../../ha/localResources/placementQuery.ts';
import { checkOutage } from '../../../../ha/prediction/checkOutage.ts';
import type { ClusterSnapshot } from '../../../../ha/prediction/clusterSnapshot.ts';
import { sidOf } from '../../../../ha/prediction/guestIds.ts';
import { powerOffWarnings } from '../../../../ha/prediction/storageOutage.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { haSid } from '../../checks/feasibility/haConsequences.ts';
import { stopWarnings } from '../../checks/feasibility/stopWarnings.ts';
import { checkMessages } from '../../checks/findings/findingMessages.ts';
import { guardEffects } from '../../checks/guards/guardEffects.ts';
import { type ReadableCluster, readOutageInputs } from '../../checks/guards/nodes/readOutageInputs.ts';
import { formatGuests } from '../../checks/guards/nodes/stoppedGuests.ts';
import { guardMove } from '../../checks/guards/replicas/haMoves.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import type { GuestFacts } from '../../facts/cluster/clusterFacts.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { readHaOptions } from '../../facts/cluster/haOptions.ts';
import { LiveHaRules } from '../../facts/cluster/liveHaRules.ts';
import { canSwitchMaintenance } from '../../facts/cluster/maintenanceApi.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { DrainAssignment } from './drainAssignment.ts';
import { drainFindings } from './drainFindings.ts';
import { withStorageUsers } from './drainStorageUsers.ts';
import { migrationCheckMessages } from './migrationCheckMessages.ts';
import {
  assessMigration,
  findingsOf,
  guestBlocker,
  type MigrationAssessment,
  type MigrationQuery,
} from './migrationTargets.ts';
import { readRemainingGuests } from './remainingGuests.ts';
import { hindersReturn } from './targetRanking.ts';

/** Plans the migrations and shutdowns that empty a node. */

type DrainQuery = MigrationQuery & { readonly probe: ClusterProbe };

const stepOrder: readonly string[] = ['migrating', 'maintenance', 'migrate', 'shutdown', 'undecided'];

/** Maximum number of concurrent requests to Proxmox. */
const concurrency = 4;

/** Retry limits for reading a guest's migration targets: attempts, delay and total time. */
const maxAttempts = 3;
const retryDelayMs = 1_000;
const retryWindowMs = 15_000;

/**
 * Plans a step for every running guest on a node, as {@link DrainAssignment} decides. A guest whose targets cannot be
 * read is left for the user to decide. Returns `null` for an unknown node. Rejects with `HttpFailure` when the
 * cluster cannot be read, and with a 409 {@link ChangeRejectedError} for an offline node.
 */
export async function planDrain(
  cluster: ReadableCluster,
  node: string,
  clock: Clock,
  snapshot: ClusterSnapshot | null,
): Promise<DrainPlan | null> {
  const plan = (await assessDrain(cluster.api, node, clock, snapshot))?.plan;
  if (plan === undefined) return null;
  const check = checkOutage(await readOutageInputs(cluster, clock), node);
  const migrated = new Set(plan.steps.filter(({ action }) => action !== 'shutdown').map(sidOf));
  const risks =
    snapshot === null ? check.risks.map(({ text }) => text) : powerOffWarnings(snapshot, check, migrated);
  const formatOf = (text: string) => {
    const risk = check.risks.find((each) => each.text === text);
    if (risk === undefined) return checkMessages.powerOffEffects;
    if (risk.certain && risk.kind === 'quorum') return checkMessages.powerOffLosesQuorum;
    return risk.certain && risk.kind === 'ceph_io'
      ? checkMessages.powerOffBlocksCeph
      : checkMessages.unsafePowerOff;
  };
  const afterward = risks.map((text) => explain(formatOf(text).finding(), text));
  return {
    ...plan,
    ...(plan.steps.some(({ action }) => action === 'maintenance') && {
      can_enter_maintenance: await canSwitchMaintenance(new ClusterProbe(cluster.api)),
    }),
    warnings: [...risks, ...plan.warnings],
    ranked_findings: worstFirst([
      ...about({ kind: 'node', name: node }, afterward),
      ...(plan.ranked_findings ?? []),
    ]),
  };
}

/**
 * Like {@link planDrain}, without the risks of powering off the node. Also returns the guests that were not assessed
 * because they are locked or unreadable, and the warning about those that could not return to an older node.
 *
 * @param updatedNodes the nodes that will be updated before the drain.
 */
export async function assessDrain(
  api: ClusterApi,
  node: string,
  clock: Clock,
  snapshot: ClusterSnapshot | null,
  updatedNodes: readonly string[] = [],
): Promise<{
  readonly plan: DrainPlan;
  readonly noReturn: readonly ExplainedFinding[];
  readonly undeterminedVmids: ReadonlySet<number>;
} | null> {
  const probe = new ClusterProbe(api);
  const facts = await probe.facts();
  const found = facts.nodes.find(({ name }) => name === node);
  if (found === undefined) return null;
  if (found.online === false)
    throw new ChangeRejectedError(409, 'node_offline', migrationCheckMessages.drainNodeOffline({ node }));
  const guestsOnNode = [...facts.guests.values()].filter((guest) => guest.node === node && !guest.template);
  // The resource list can miss a start in the last ten seconds.
  const active = new Set((await readRemainingGuests(api, node))?.map(({ vmid }) => vmid));
  // Place the largest guests first, because they have the fewest options.
  const running = guestsOnNode
    .map((guest) =>
      guest.status === 'stopped' && active.has(guest.vmid) ? { ...guest, status: 'running' } : guest,
    )
    .filter(({ status }) => status !== 'stopped')
    .sort((a, b) => (b.memoryBytes ?? 0) - (a.memoryBytes ?? 0) || a.vmid - b.vmid);
  const rules = new LiveHaRules(facts);
  const migrations = await readMigrations(api, node, running, { probe, rules, updatedNodes }, clock);
  const assessed = new Map(
    running.flatMap(({ kind, vmid }) => {
      const found = migrations.get(vmid);
      return typeof found === 'object'
        ? [[haSid(kind, vmid), { vmid, targets: found.targets }] as const]
        : [];
    }),
  );
  const willRefill =
    found.maintenance !== true &&
    facts.ha.resources?.length !== 0 &&
    (await readHaOptions(api))?.rebalances === true;
  const assignment = new DrainAssignment(rules, node, snapshot, assessed, willRefill);
  const steps = running.map((guest): DrainStep => {
    const { vmid, name, kind } = guest;
    const found = migrations.get(vmid);
    if (typeof found !== 'object')
      return {
        vmid,
        name,
        kind,
        action: 'undecided',
        target: null,
        reason: found ?? migrationCheckMessages.targetsNotReported(),
      };
    // A lock is temporary, so it does not justify shutting the guest down.
    if (found.lock !== null) {
      const action = found.lock === 'migrate' ? 'migrating' : 'undecided';
      return {
        vmid,
        name,
        kind,
        action,
        target: null,
        reason: guestBlocker(guest, found)?.message ?? null,
      };
    }
    return { vmid, name, kind, ...assignment.decide(haSid(kind, vmid)) };
  });
  for (const [index, guest] of running.entries()) {
    const step = steps[index];
    if (step?.action !== 'shutdown') continue;
    const blocker = await guardEffects(effectsOf('shutdown', {}), guest, probe).catch((error: unknown) => {
      if (!(error instanceof HttpFailure)) throw error;
      migrations.set(guest.vmid, error.message);
      return error;
    });
    const objection = blocker?.message ?? (await stopWarnings(probe, [{ ...guest, node }]))[0]?.explanation;
    if (objection !== undefined)
      steps[index] = {
        ...step,
        action: 'undecided',
        target: null,
        reason: objection.includes(step.reason ?? '') ? objection : joinSentences(objection, step.reason),
      };
  }
  const refills = willRefill ? [migrationCheckMessages.haRebalances.finding({ node })] : [];
  steps.sort((a, b) => stepOrder.indexOf(a.action) - stepOrder.indexOf(b.action));
  const served = await withStorageUsers(probe, steps);
  const targets = new Map(steps.map(({ vmid, target }) => [vmid, target]));
  const stranded = running.filter(({ vmid, kind }) => {
    const target = targets.get(vmid);
    const chosen = assessed.get(haSid(kind, vmid))?.targets.find(({ query }) => query.target.name === target);
    return chosen !== undefined && findingsOf(chosen).some(hindersReturn);
  });
  const noReturn =
    stranded.length === 0
      ? []
      : [migrationCheckMessages.cannotReturn.finding({ node, guests: formatGuests(stranded) })];
  const plan = {
    node,
    steps: served.steps,
    stopped: guestsOnNode.length - running.length,
    warnings: explanationsOf([...served.findings, ...refills, ...noReturn]),
    ranked_findings: [...served.findings, ...drainFindings(served.steps), ...refills, ...noReturn],
  };
  // Like a lock, the state of a replica is temporary.
  const isHeldByReplica = (vmid: number, { targets }: MigrationAssessment): boolean =>
    targets.some(({ reportedFindings }) => reportedFindings.some(({ topic }) => topic === 'replicaData')) &&
    steps.some((step) => step.vmid === vmid && step.action === 'undecided');
  const undetermined = [...migrations].filter(
    ([vmid, found]) => typeof found === 'string' || found.lock !== null || isHeldByReplica(vmid, found),
  );
  return { plan, noReturn, undeterminedVmids: new Set(undetermined.map(([vmid]) => vmid)) };
}

/**
 * Reads each guest's targets, or the error. Failed reads are retried, so that one lost response does not decide the
 * plan.
 */
async function readMigrations(
  api: ClusterApi,
  node: string,
  guests: readonly GuestFacts[],
  query: DrainQuery,
  clock: Clock,
): Promise<Map<number, MigrationAssessment | string>> {
  const found = new Map<number, MigrationAssessment | string>();
  const startedMs = clock.monotonicMs();
  let pending = guests;
  for (let attempt = 1; ; attempt += 1) {
    await forEachBounded(pending, concurrency, async (guest) => {
      found.set(guest.vmid, await tryReadMigration(api, { ...guest, node }, query));
    });
    pending = pending.filter(({ vmid }) => typeof found.get(vmid) === 'string');
    if (pending.length === 0 || attempt === maxAttempts || clock.monotonicMs() - startedMs > retryWindowMs)
      return found;
    await delay(clock, retryDelayMs);
  }
}

/** Reads a guest's targets, or returns the error message. */
async function tryReadMigration(
  api: ClusterApi,
  guest: GuestFacts & { readonly node: string },
  query: DrainQuery,
): Promise<MigrationAssessment | string> {
  try {
    const assessment = await assessMigration(api, guest, query);
    const targets = assessment.targets.map(async (target) => {
      const refusal = await guardMove(query.probe, guest.vmid, target.query.target.name);
      if (refusal === null) return target;
      const blocker = finding('blocker', 'replicaData', refusal.message);
      return { ...target, reportedFindings: [blocker, ...target.reportedFindings] };
    });
    return { ...assessment, targets: await Promise.all(targets) };
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    return error.message;
  }
}
