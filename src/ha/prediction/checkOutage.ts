import type { Message } from '../../base/messageCatalog.ts';
import { joinSentences } from '../../base/text.ts';
import type { OutageCheck, OutageRisk, OutageRiskKind } from '../../contract/model/nodeOutage.ts';
import type { Ceph, CephStorage } from '../../contract/model/storage/ceph.ts';
import { cephIoOf, explainUnknownProblem } from '../ceph/cephIo.ts';
import { cephMessages } from '../ceph/cephMessages.ts';
import { type IoVerdict, unknownVerdict, worstVerdict } from '../ceph/ioVerdict.ts';
import { formatNames, sanitizeName } from '../checks/formatNames.ts';
import { type ClusterSnapshot, shuttingDownNodeNames } from './clusterSnapshot.ts';
import { quorumAfter, type VoteSnapshot } from './quorumAfter.ts';
import { outageRiskMessages as messages, readinessMessages } from './readinessMessages.ts';

/** The one rule for taking a node out of service. Readiness, drains, reboots, shutdowns and rolling updates use it. */

/** A migration in progress. A node is `null` if it is not known. */
export interface ActiveMigration {
  readonly vmid: number;
  readonly source: string | null;
  readonly target: string | null;
}

/** The state of a cluster that determines whether one of its nodes can be powered off. */
export interface OutageInputs extends VoteSnapshot {
  /** `null` if the cluster does not use Ceph, and `unknown` if that could not be determined. */
  readonly ceph: Ceph | 'unknown' | null;
  readonly shuttingDownNodes: readonly string[];
  /** The nodes that are listed as online, but whose own state could not be read. */
  readonly unconfirmedNodes: readonly string[];
  /** `null` if they could not be read. */
  readonly migrations: readonly ActiveMigration[] | null;
}

/** Returns the inputs that a snapshot provides. They can be several seconds old, and show only HA's migrations. */
export function toOutageInputs(snapshot: ClusterSnapshot): OutageInputs {
  return {
    ...snapshot,
    ceph: snapshot.cluster.ceph,
    shuttingDownNodes: shuttingDownNodeNames(snapshot),
    unconfirmedNodes: [],
    migrations: snapshot.resources.flatMap(({ sid, node: source, target }) =>
      target === null ? [] : { vmid: Number(sid.split(':')[1]), source, target },
    ),
  };
}

/** Lists the risks of powering off a node now. A risk that cannot be ruled out is listed as uncertain. */
export function checkOutage(inputs: OutageInputs, node: string): OutageCheck {
  const { nodes, shuttingDownNodes } = inputs;
  const down = new Set([node, ...nodes.flatMap(({ name, online }) => (online === false ? name : []))]);
  const shuttingDown = shuttingDownNodes.filter((name) => !down.has(name));
  const unconfirmed = inputs.unconfirmedNodes.filter((name) => !down.has(name));
  const expected = new Set([...down, ...shuttingDown]);
  const listOf = (names: readonly string[]) => ({ nodes: formatNames(names), count: names.length });
  const risks = [quorumRisk, cephRisk].flatMap((findRisk): OutageRisk | [] => {
    const own = findRisk(inputs, node, down);
    if (own?.certain === true) return own;
    const combined = shuttingDown.length === 0 ? null : findRisk(inputs, node, expected);
    if (combined?.certain === true) return withCause(combined, messages.shuttingDown(listOf(shuttingDown)));
    const possible =
      unconfirmed.length === 0 ? null : findRisk(inputs, node, new Set([...expected, ...unconfirmed]));
    if (possible?.certain === true)
      return { ...withCause(possible, messages.unconfirmed(listOf(unconfirmed))), certain: false };
    return possible ?? combined ?? own ?? [];
  });
  return {
    node,
    // The only node of a cluster takes all guests down with it, so no other guest can be harmed.
    risks: nodes.length === 1 && nodes[0]?.name === node ? [] : [...risks, ...migrationRisks(inputs, node)],
    shuttingDownNodes: [...shuttingDownNodes],
    quorum: quorumAfter(inputs, expected),
  };
}

function toRisk(kind: OutageRiskKind, certain: boolean, message: Message): OutageRisk {
  return { kind, certain, temporary: kind === 'migration', ...message };
}

function withCause(risk: OutageRisk, cause: string): OutageRisk {
  return { ...risk, text: joinSentences(cause, risk.text) };
}

function quorumRisk(inputs: OutageInputs, name: string, lost: ReadonlySet<string>): OutageRisk | null {
  const node = sanitizeName(name);
  const { remainsQuorate, votesAfter: votes, neededVotes: needed } = quorumAfter(inputs, lost);
  if (remainsQuorate === true) return null;
  if (remainsQuorate === null) return toRisk('quorum', false, messages.quorumUnknown.message({ node }));
  return votes === null || needed === null
    ? toRisk('quorum', true, readinessMessages.noQuorum.message())
    : toRisk('quorum', true, readinessMessages.losesQuorum.message({ node, votes, needed }));
}

function cephRisk({ ceph }: OutageInputs, name: string, lost: ReadonlySet<string>): OutageRisk | null {
  if (ceph === null) return null;
  const node = sanitizeName(name);
  const { io, reason, blockChance } =
    ceph === 'unknown' ? unknownVerdict(cephMessages.notLoaded()) : ioWithout(ceph, lost);
  const params = { node, reason: reason ?? '' };
  if (io === 'unknown') return toRisk('ceph_io', false, cephMessages.effectUnknown.message(params));
  if (io !== 'continues') {
    const isRecovering = io === 'unsafe' && blockChance === undefined;
    return { ...toRisk('ceph_io', true, cephMessages.waitForCeph.message(params)), temporary: isRecovering };
  }
  const problem = ceph === 'unknown' ? null : explainUnknownProblem(ceph);
  return problem === null
    ? null
    : toRisk('ceph_health', false, cephMessages.effectUnknown.message({ node, reason: problem }));
}

/** Pools that no Proxmox storage uses count too, because they may serve other clients. */
function ioWithout(ceph: Ceph, lost: ReadonlySet<string>): IoVerdict {
  const allPools: CephStorage = {
    name: '',
    type: 'rbd',
    isExternal: false,
    holdsDisks: true,
    pools: (ceph.pools ?? []).flatMap(({ name, applications }) => (applications.includes('mgr') ? [] : name)),
  };
  const storages = ceph.status === null ? ceph.storages : [...ceph.storages, allPools];
  return worstVerdict(storages.map((storage) => cephIoOf(ceph).redundancyAfterFailure(storage, lost)));
}

function migrationRisks({ migrations }: OutageInputs, name: string): OutageRisk[] {
  const node = sanitizeName(name);
  if (migrations === null)
    return [{ ...toRisk('migration', false, messages.activityUnknown.message({ node })), temporary: false }];
  return migrations.flatMap(({ vmid, source, target }) => {
    const params = { vmid, node };
    if (target === name) return toRisk('migration', true, messages.incomingMigration.message(params));
    if (source === name) return toRisk('migration', true, messages.outgoingMigration.message(params));
    return target === null ? toRisk('migration', false, messages.possibleMigration.message(params)) : [];
  });
}
