import { type Clock, delay } from '../../../base/clock.ts';
import { forEachBounded } from '../../../base/forEachBounded.ts';
import type { DrainPlan, DrainStep } from '../../../contract/operate/drain.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { splitList } from '../../../pve/haConfig.ts';
import { ChangeRejectedError } from '../changeRejectedError.ts';
import type { ClusterApi } from '../intentCluster.ts';
import { haSid } from '../preflight/haConsequences.ts';
import type { ClusterFacts, GuestFacts } from '../probe/clusterFacts.ts';
import { ClusterProbe } from '../probe/clusterProbe.ts';
import { haPreference } from './haPreference.ts';
import { migrationCheckMessages } from './migrationCheckMessages.ts';
import { assessMigration, type MigrationAssessment } from './migrationTargets.ts';

/** Plans the migrations and shutdowns that empty a node. */

const stepOrder: readonly string[] = ['migrating', 'maintenance', 'migrate', 'shutdown', 'undecided'];

/** Maximum number of concurrent requests to Proxmox. */
const concurrency = 4;

/** Retry limits for reading a guest's migration targets: attempts, delay and total time. */
const maxAttempts = 3;
const retryDelayMs = 1_000;
const retryWindowMs = 15_000;

/**
 * Plans a target for every running guest on a node: the allowed node with the most free memory, respecting HA
 * resource affinity. A guest without a target is shut down last, with the reason. A guest whose targets cannot be
 * read is left for the user to decide. Returns `null` for an unknown node. Rejects with `HttpFailure` when the
 * cluster cannot be read, and with a 409 {@link ChangeRejectedError} for an offline node.
 */
export async function planDrain(api: ClusterApi, node: string, clock: Clock): Promise<DrainPlan | null> {
  const probe = new ClusterProbe(api);
  const facts = await probe.facts();
  const found = facts.nodes.find(({ name }) => name === node);
  if (found === undefined) return null;
  if (found.online === false)
    throw new ChangeRejectedError(409, 'node_offline', migrationCheckMessages.drainNodeOffline({ node }));
  const guestsOnNode = [...facts.guests.values()].filter((guest) => guest.node === node && !guest.template);
  // Place the largest guests first, because they have the fewest options.
  const running = guestsOnNode
    .filter(({ status }) => status !== 'stopped')
    .sort((a, b) => (b.memoryBytes ?? 0) - (a.memoryBytes ?? 0) || a.vmid - b.vmid);
  const migrations = await readMigrations(api, node, running, probe, clock);
  const assignment = new NodeAssignment(facts);
  const steps = running.map((guest): DrainStep => {
    const { vmid, name, kind } = guest;
    const found = migrations.get(vmid);
    if (typeof found !== 'object')
      return {
        vmid,
        name,
        kind,
        verb: 'undecided',
        target: null,
        reason: found ?? migrationCheckMessages.targetsNotReported(),
      };
    // A lock is temporary, so it does not justify shutting the guest down.
    if (found.lock !== null) {
      const action = found.lock === 'migrate' ? 'migrating' : 'undecided';
      return { vmid, name, kind, verb: action, target: null, reason: found.blocker?.message ?? null };
    }
    const choice = assignment.choose(guest, found);
    return 'target' in choice
      ? { vmid, name, kind, verb: 'migrate', target: choice.target, reason: choice.warning }
      : {
          vmid,
          name,
          kind,
          verb: willMoveDuringMaintenance(facts, guest, found) ? 'maintenance' : 'shutdown',
          target: null,
          reason: choice.reason,
        };
  });
  return {
    node,
    steps: steps.sort((a, b) => stepOrder.indexOf(a.verb) - stepOrder.indexOf(b.verb)),
    stopped: guestsOnNode.length - running.length,
  };
}

/** Whether HA has another node that can run a guest once this one is in maintenance. */
function willMoveDuringMaintenance(
  { ha, nodes }: ClusterFacts,
  { kind, vmid, node: from }: GuestFacts,
  { blocker, targets }: MigrationAssessment,
): boolean {
  if (blocker !== null) return false;
  const sid = haSid(kind, vmid);
  const entry = ha.resources?.find((resource) => resource.sid === sid);
  if (entry === undefined || entry.state === 'ignored') return false;
  const preference = haPreference(ha, sid);
  return nodes.some(
    ({ name, online, maintenance }) =>
      name !== from &&
      online === true &&
      maintenance !== true &&
      targets.some(({ node, missing }) => node === name && missing === null) &&
      (preference?.isStrict !== true || preference.priorities.has(name)),
  );
}

/**
 * Reads each guest's targets, or the error. Failed reads are retried, so that one lost response does not decide the
 * plan.
 */
async function readMigrations(
  api: ClusterApi,
  node: string,
  guests: readonly GuestFacts[],
  probe: ClusterProbe,
  clock: Clock,
): Promise<ReadonlyMap<number, MigrationAssessment | string>> {
  const found = new Map<number, MigrationAssessment | string>();
  const startedMs = clock.monotonicMs();
  let pending = guests;
  for (let attempt = 1; ; attempt += 1) {
    await forEachBounded(pending, concurrency, async (guest) => {
      found.set(guest.vmid, await tryReadMigration(api, { ...guest, node }, probe));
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
  probe: ClusterProbe,
): Promise<MigrationAssessment | string> {
  try {
    return await assessMigration(api, guest, { probe });
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    return error.message;
  }
}

/** Assigns guests to nodes, and tracks the memory and HA resources already planned for each node. */
class NodeAssignment {
  readonly #facts: ClusterFacts;
  readonly #reservedBytes = new Map<string, number>();
  readonly #nodeBySid = new Map<string, string>();

  constructor(facts: ClusterFacts) {
    this.#facts = facts;
  }

  choose(
    guest: GuestFacts,
    { blocker, targets }: MigrationAssessment,
  ): { readonly target: string; readonly warning: string | null } | { readonly reason: string } {
    if (blocker !== null) return { reason: blocker.message };
    const sid = haSid(guest.kind, guest.vmid);
    const [antiAffinityNodes, affinityNodes] = [
      this.#partnerNodes(sid, 'negative'),
      this.#partnerNodes(sid, 'positive'),
    ];
    const free = (node: string, after: number | null): number =>
      (after ?? 0) - (this.#reservedBytes.get(node) ?? 0);
    const eligible = targets
      .filter(
        ({ node, blocker: targetBlocker }) => targetBlocker === null && !antiAffinityNodes.includes(node),
      )
      .sort(
        (a, b) =>
          Number(affinityNodes.includes(b.node)) - Number(affinityNodes.includes(a.node)) ||
          Number(a.warning !== null) - Number(b.warning !== null) ||
          free(b.node, b.memoryFreeAfterBytes) - free(a.node, a.memoryFreeAfterBytes),
      );
    const [best] = eligible;
    if (best === undefined)
      return {
        reason: targets.length === 0 ? migrationCheckMessages.noOtherNode() : formatBlockers(targets),
      };
    if (best.memoryFreeAfterBytes !== null && free(best.node, best.memoryFreeAfterBytes) < 0)
      return { reason: migrationCheckMessages.notEnoughMemory() };
    this.#reservedBytes.set(best.node, (this.#reservedBytes.get(best.node) ?? 0) + (guest.memoryBytes ?? 0));
    this.#nodeBySid.set(sid, best.node);
    return { target: best.node, warning: best.warning };
  }

  /** Nodes that were chosen for guests that HA keeps together with this one, or apart from it. */
  #partnerNodes(sid: string, affinity: 'positive' | 'negative'): string[] {
    return (this.#facts.ha.rules ?? [])
      .filter(
        (rule) => rule.type === 'resource-affinity' && rule.affinity === affinity && rule.disable !== true,
      )
      .map(({ resources }) => splitList(resources))
      .filter((members) => members.includes(sid))
      .flat()
      .filter((member) => member !== sid)
      .map((member) => this.#nodeBySid.get(member))
      .filter((node) => node !== undefined);
  }
}

/** Explains why no node can take a guest. Nodes with the same reason are grouped. */
function formatBlockers(targets: MigrationAssessment['targets']): string {
  const nodes = new Map<string, string[]>();
  for (const { node, blocker } of targets) {
    const blockerText = blocker ?? migrationCheckMessages.targetPlannedForConflictingGuest();
    nodes.set(blockerText, [...(nodes.get(blockerText) ?? []), node]);
  }
  return [...nodes]
    .map(([blocker, [node = '', ...others]]) =>
      others.length === 0
        ? migrationCheckMessages.targetBlocked({ node, blocker })
        : migrationCheckMessages.targetsBlocked({ node, blocker, others: others.join(', ') }),
    )
    .join(' ');
}
