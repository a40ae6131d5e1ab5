import { forEachBounded } from '../../../base/boundedWork.ts';
import { type Clock, delay } from '../../../base/clock.ts';
import type { DrainPlan, DrainStep } from '../../../contract/operate/drain.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { splitList } from '../../../pve/haConfig.ts';
import type { ClusterApi } from '../intentCluster.ts';
import { IntentRefusal } from '../intentRefusal.ts';
import { haSid } from '../preflight/haConsequences.ts';
import type { ClusterFacts, GuestFacts } from '../probe/clusterFacts.ts';
import { ClusterProbe } from '../probe/clusterProbe.ts';
import { haPreference } from './haPreference.ts';
import { type Migration, readMigration } from './migrationTargets.ts';

const order: readonly string[] = ['migrating', 'maintenance', 'migrate', 'shutdown', 'undecided'];

/** Questions to Proxmox at a time. */
const atOnce = 4;

/** How often it is asked for a guest where it may go, the pause between, and how long after the first question, milliseconds. */
const looks = 3;
const lookPauseMs = 1_000;
const looksWithinMs = 15_000;

/**
 * Plans where every guest goes that runs on a node: to where it is allowed and most memory is left, those that HA keeps together to
 * one node and those that it keeps apart to several. What cannot go anywhere is shut down, last and with the reason; what nobody
 * tells where it may go is left to a person. Rejects with `HttpFailure` when the cluster cannot be read and {@link IntentRefusal}
 * 409 for a node that is offline; `null` for one that it does not have.
 */
export async function planDrain(api: ClusterApi, node: string, clock: Clock): Promise<DrainPlan | null> {
  const probe = new ClusterProbe(api);
  const facts = await probe.facts();
  const found = facts.nodes.find(({ name }) => name === node);
  if (found === undefined) return null;
  if (found.online === false)
    throw new IntentRefusal(
      409,
      'node_offline',
      `Node ${node} is offline, so nothing can be moved off it. Check its power and network.`,
    );
  const here = [...facts.guests.values()].filter((guest) => guest.node === node && !guest.template);
  // The largest first: they have the fewest places to go.
  const running = here
    .filter(({ status }) => status !== 'stopped')
    .sort((a, b) => (b.memoryBytes ?? 0) - (a.memoryBytes ?? 0) || a.vmid - b.vmid);
  const migrations = await readAll(api, node, running, probe, clock);
  const places = new Places(facts);
  const steps = running.map((guest): DrainStep => {
    const { vmid, name, kind } = guest;
    const found = migrations.get(vmid);
    if (typeof found !== 'object')
      return { vmid, name, kind, verb: 'undecided', target: null, reason: found ?? 'not reported' };
    // A lock is temporary, so it is no reason to shut the guest down.
    if (found.lock !== null) {
      const verb = found.lock === 'migrate' ? 'migrating' : 'undecided';
      return { vmid, name, kind, verb, target: null, reason: found.obstacle?.message ?? null };
    }
    const choice = places.choose(guest, found);
    return 'target' in choice
      ? { vmid, name, kind, verb: 'migrate', target: choice.target, reason: choice.caution }
      : {
          vmid,
          name,
          kind,
          verb: movesInMaintenance(facts, guest, found) ? 'maintenance' : 'shutdown',
          target: null,
          reason: choice.reason,
        };
  });
  return {
    node,
    steps: steps.sort((a, b) => order.indexOf(a.verb) - order.indexOf(b.verb)),
    stopped: here.length - running.length,
  };
}

/** Whether HA has another node that can run a guest once this one is in maintenance. */
function movesInMaintenance(
  { ha, nodes }: ClusterFacts,
  { kind, vmid, node: from }: GuestFacts,
  { obstacle, targets }: Migration,
): boolean {
  if (obstacle !== null) return false;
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

/** Where guests may go, or why that is not known. What fails is asked again: a single answer that is lost decides nothing. */
async function readAll(
  api: ClusterApi,
  node: string,
  guests: readonly GuestFacts[],
  probe: ClusterProbe,
  clock: Clock,
): Promise<ReadonlyMap<number, Migration | string>> {
  const found = new Map<number, Migration | string>();
  const beganMs = clock.monotonicMs();
  let due = guests;
  for (let look = 1; ; look += 1) {
    await forEachBounded(due, atOnce, async (guest) => {
      found.set(guest.vmid, await readOne(api, { ...guest, node }, probe));
    });
    due = due.filter(({ vmid }) => typeof found.get(vmid) === 'string');
    if (due.length === 0 || look === looks || clock.monotonicMs() - beganMs > looksWithinMs) return found;
    await delay(clock, lookPauseMs);
  }
}

/** Where a guest may go, or why that is not known. */
async function readOne(
  api: ClusterApi,
  guest: GuestFacts & { readonly node: string },
  probe: ClusterProbe,
): Promise<Migration | string> {
  try {
    return await readMigration(api, guest, { probe });
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    return error.message;
  }
}

/** Nodes with what was already planned onto them. */
class Places {
  readonly #facts: ClusterFacts;
  readonly #takenBytes = new Map<string, number>();
  readonly #nodeOf = new Map<string, string>();

  constructor(facts: ClusterFacts) {
    this.#facts = facts;
  }

  choose(
    guest: GuestFacts,
    { obstacle, targets }: Migration,
  ): { readonly target: string; readonly caution: string | null } | { readonly reason: string } {
    if (obstacle !== null) return { reason: obstacle.message };
    const sid = haSid(guest.kind, guest.vmid);
    const [apart, together] = [this.#partners(sid, 'negative'), this.#partners(sid, 'positive')];
    const free = (node: string, after: number | null): number =>
      (after ?? 0) - (this.#takenBytes.get(node) ?? 0);
    const open = targets
      .filter(({ node, obstacle: against }) => against === null && !apart.includes(node))
      .sort(
        (a, b) =>
          Number(together.includes(b.node)) - Number(together.includes(a.node)) ||
          Number(a.caution !== null) - Number(b.caution !== null) ||
          free(b.node, b.memoryFreeAfterBytes) - free(a.node, a.memoryFreeAfterBytes),
      );
    const [best] = open;
    if (best === undefined)
      return {
        reason: targets.length === 0 ? 'there is no other node' : obstaclesText(targets),
      };
    if (best.memoryFreeAfterBytes !== null && free(best.node, best.memoryFreeAfterBytes) < 0)
      return { reason: 'no node has enough memory left' };
    this.#takenBytes.set(best.node, (this.#takenBytes.get(best.node) ?? 0) + (guest.memoryBytes ?? 0));
    this.#nodeOf.set(sid, best.node);
    return { target: best.node, caution: best.caution };
  }

  /** Nodes that were chosen for guests that HA keeps together with this one, or apart from it. */
  #partners(sid: string, affinity: 'positive' | 'negative'): string[] {
    return (this.#facts.ha.rules ?? [])
      .filter(
        (rule) => rule.type === 'resource-affinity' && rule.affinity === affinity && rule.disable !== true,
      )
      .map(({ resources }) => splitList(resources))
      .filter((members) => members.includes(sid))
      .flat()
      .filter((member) => member !== sid)
      .map((member) => this.#nodeOf.get(member))
      .filter((node) => node !== undefined);
  }
}

/** Why no node takes a guest; each reason is said once, however many nodes it holds for. */
function obstaclesText(targets: Migration['targets']): string {
  const nodes = new Map<string, string[]>();
  for (const { node, obstacle } of targets) {
    const why = obstacle ?? 'has a guest that HA keeps apart';
    nodes.set(why, [...(nodes.get(why) ?? []), node]);
  }
  return [...nodes]
    .map(([why, [first, ...others]]) =>
      others.length === 0 ? `${first} ${why}` : `${first} ${why} (the same for ${others.join(', ')})`,
    )
    .join('; ');
}
