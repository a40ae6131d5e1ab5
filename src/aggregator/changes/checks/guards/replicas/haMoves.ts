import { guestLabel } from '../../../../../contract/guestName.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import { type GuestFacts, haStateOf } from '../../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { readHaOptions } from '../../../facts/cluster/haOptions.ts';
import { LiveHaRules } from '../../../facts/cluster/liveHaRules.ts';
import { listsAllGuests } from '../../../facts/cluster/volumeUse.ts';
import { haSid } from '../../feasibility/haConsequences.ts';
import { checkMessages } from '../../findings/findingMessages.ts';
import { replicationStepMessages as messages } from '../../replication/replicationStepMessages.ts';
import { guardMessages } from '../guardMessages.ts';
import { reportUnchecked, toSeeAllGuests } from '../notChecked.ts';
import { type Refusal, refuse } from '../rules.ts';
import { guardReplicaOverwrite } from './replicaRules.ts';

/** Guards the migrations that HA makes by itself after a change. Functions reject with `HttpFailure`. */

const code = 'volumes_unknown';
const refuseMalformedGuests = () =>
  refuse(code, guardMessages.guestListMalformed(), guardMessages.retryRead());

/** Returns why a guest must not move to a node, whether a user or HA migrates it. */
export async function guardMove(
  probe: ClusterProbe,
  vmid: number | null,
  target: string,
): Promise<Refusal | null> {
  const guest = (await probe.facts()).guests.get(vmid ?? 0);
  if (guest === undefined) return guardHiddenMoves(probe);
  if (guest.node === null) return refuseMalformedGuests();
  return guardReplicaOverwrite(
    probe,
    { ...guest, node: guest.node },
    { kind: 'overwriteReplica', target, isMigration: true },
  );
}

/** Proxmox hides the jobs of a hidden guest, which HA moves like any other. */
export async function guardHiddenMoves(probe: ClusterProbe): Promise<Refusal | null> {
  const { nodes, ha, hasMalformedGuests } = await probe.facts();
  if (nodes.length === 1 || ha.resources?.length === 0 || (await listsAllGuests(probe))) return null;
  return hasMalformedGuests
    ? refuseMalformedGuests()
    : reportUnchecked(probe.api, {
        finding: checkMessages.replicaUnchecked.finding(),
        code,
        text: guardMessages.haGuestsHidden(),
        needs: toSeeAllGuests,
      });
}

/** Returns why a node must not shut down, if HA then migrates its guests. */
export async function guardShutdownMoves(probe: ClusterProbe, node: string): Promise<Refusal | null> {
  const policy = (await readHaOptions(probe.api))?.shutdownPolicy ?? 'migrate';
  return policy === 'migrate' ? guardDepartures(probe, node) : null;
}

/** Returns why HA must not empty a node, as it does in maintenance mode. */
export async function guardDepartures(probe: ClusterProbe, node: string): Promise<Refusal | null> {
  const leaving = (await listHaGuests(probe)).filter((guest) => (guest.node ?? node) === node);
  const jobs =
    leaving.length === 0
      ? []
      : ((await orNull(pveApi.replicationStates.readAll(probe.api, { node }))) ??
        (await probe.replicationJobs()));
  const { nodes } = await probe.facts();
  for (const { guest: vmid, target } of jobs) {
    const guest = leaving.find((each) => each.vmid === vmid);
    if (guest === undefined || nodes.some(({ name, online }) => name === target && online === false))
      continue;
    const refusal = await guardHaMove(probe, guest, target, messages.haMayMigrate);
    if (refusal !== null) return refusal;
  }
  return guardHiddenMoves(probe);
}

/** Returns why a node must not leave maintenance mode, which brings back the guests that it had. */
export async function guardReturns(probe: ClusterProbe, node: string): Promise<Refusal | null> {
  const services = (await pveApi.managerStatus.read(probe.api)).manager_status.service_status;
  for (const guest of await listHaGuests(probe)) {
    if (services?.[haSid(guest.kind, guest.vmid)]?.maintenance_node !== node) continue;
    const refusal = await guardHaMove(probe, guest, node, messages.haMayMigrate);
    if (refusal !== null) return refusal;
  }
  return guardFailbacks(probe, { returningNode: node });
}

/** What lets HA move guests to the nodes that they prefer. Without a field, it is HA as a whole that starts. */
interface FailbackCause {
  readonly returningNode?: string;
  /** The guest that starts, or whose settings change. */
  readonly vmid?: number | undefined;
  readonly turnsFailbackOn?: boolean;
}

/** Returns why HA must not move a guest to a node with a higher priority than its current one. */
export async function guardFailbacks(
  probe: ClusterProbe,
  { returningNode, vmid, turnsFailbackOn }: FailbackCause,
): Promise<Refusal | null> {
  const facts = await probe.facts();
  const rules = new LiveHaRules(facts);
  const isUnread = Object.values(facts.ha).includes(null);
  // Once failback is on, a node that is away now gets the guest whenever it returns.
  const targets = facts.nodes.filter(({ name, online, maintenance }) =>
    returningNode === undefined
      ? turnsFailbackOn || (online !== false && !maintenance)
      : name === returningNode,
  );
  const guests = vmid === undefined ? await listHaGuests(probe) : [facts.guests.get(vmid) ?? []].flat();
  for (const guest of guests) {
    const { priorities, hasFailback } = rules.constraints(haSid(guest.kind, guest.vmid)) ?? {};
    const priorityOf = (node: string | null): number =>
      priorities?.get(node ?? '') ?? Number.NEGATIVE_INFINITY;
    for (const { name } of targets) {
      const failsBack = (hasFailback || turnsFailbackOn) && priorityOf(name) > priorityOf(guest.node);
      if (!failsBack && !isUnread) continue;
      const refusal = await guardHaMove(probe, guest, name, messages.haWillFailBack);
      if (refusal !== null) return refusal;
    }
  }
  return vmid === undefined ? guardHiddenMoves(probe) : null;
}

/** Returns the guests that HA keeps running. */
async function listHaGuests(probe: ClusterProbe): Promise<GuestFacts[]> {
  const facts = await probe.facts();
  return [...facts.guests.values()].filter(({ vmid, haState }) =>
    /^(?:started|enabled)$/.test(haStateOf(facts, vmid) ?? haState ?? ''),
  );
}

/** A guest on an offline node is recovered, not migrated, so its job does not run. */
async function guardHaMove(
  probe: ClusterProbe,
  guest: GuestFacts,
  target: string,
  describe: (params: { guest: string; target: string }) => string,
): Promise<Refusal | null> {
  const isOffline = (await probe.facts()).nodes.some(
    ({ name, online }) => name === guest.node && online === false,
  );
  const refusal = isOffline || guest.node === target ? null : await guardMove(probe, guest.vmid, target);
  return refusal && refuse(refusal.code, describe({ guest: guestLabel(guest), target }), refusal.message);
}
