import { plural } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { ClusterAddresses, ClusterAuthority } from '../../contract/model/clusterAddresses.ts';
import {
  type ClusterNode,
  canVouch,
  nodesOfCluster,
  pinned,
  trustAuthority,
  trustEachNode,
} from './clusterNodes.ts';
import type { ConnectionDraft, DraftNode } from './connectionDraft.ts';
import { isEndpoint } from './endpointAddress.ts';
import type { ProbedCluster, ProbedEndpoint, ProbeResult } from './probeConnection.ts';
import { askPick, type PickItem, type StepPosition } from './quickSteps.ts';
import { confirmAuthority, confirmFingerprints } from './trustCertificate.ts';

type Choice = 'authority' | 'each' | 'typed';

/**
 * Offers to read a cluster through all of its nodes, so that it stays in sight whichever of them is lost, and asks how they
 * prove who they are. Tries what was chosen with `probe`.
 */
export async function nodeTrustStep(
  draft: ConnectionDraft,
  position: StepPosition,
  cluster: ProbedCluster,
  probe: () => Promise<ProbeResult>,
): Promise<'next' | 'back' | 'cancelled'> {
  const { addresses } = cluster;
  const back = position.isBack ? 'back' : 'next';
  if (addresses === null) return back;
  const nodes = nodesOfCluster(draft.nodes, cluster.endpoints, addresses);
  const choices = choicesFor(draft, cluster, addresses, nodes);
  if (choices.length < 2) return back;
  const typed = { nodes: draft.nodes, ca: draft.ca };
  for (;;) {
    const answer = await askPick(position, questionOf(cluster, addresses), choices);
    if (answer === 'back' || answer === 'cancelled') return answer;
    if (answer.value === 'typed') return 'next';
    if (answer.value === 'authority') {
      if (addresses.authority === null || !(await confirmAuthority(addresses.authority, cluster.name)))
        continue;
      trustAuthority(draft, nodes, addresses.authority.pem);
    } else {
      if (!(await confirmFingerprints(cluster.name, nodes.map(fingerprintRow)))) continue;
      trustEachNode(draft, nodes);
    }
    const outcome = await probe();
    const tried = outcome.state === 'reached' ? outcome.clusters[0] : undefined;
    if (tried !== undefined) {
      await settleRefused(draft, tried, nodes);
      leaveOutUnreachable(draft, tried, nodes);
      return 'next';
    }
    Object.assign(draft, typed);
  }
}

function questionOf({ name }: ProbedCluster, { nodes, error }: ClusterAddresses): string {
  const lack =
    error === null
      ? ''
      : error.code === 'forbidden'
        ? ' The token lacks Sys.Audit on /, so some details are missing.'
        : ' Some details could not be read.';
  return `${plainText(name, 40)} has ${plural(nodes.length, 'node')}. How should they be verified?${lack}`;
}

function choicesFor(
  draft: ConnectionDraft,
  { name }: ProbedCluster,
  addresses: ClusterAddresses,
  nodes: readonly ClusterNode[],
): PickItem<Choice>[] {
  const { authority } = addresses;
  const isMissing = nodes.some(({ isTyped }) => !isTyped);
  const isPinned = draft.nodes.some(({ fingerprint }) => fingerprint !== undefined);
  const items: PickItem<Choice>[] = [];
  // A draft that trusts the authority already has nothing to gain but further nodes.
  if (authority !== null && canVouch(addresses) && (isMissing || isPinned)) {
    items.push({
      label: `$(shield) Trust the Authority of ${plainText(name, 40)}…`,
      description: 'all nodes, also those that join later and renewed certificates',
      detail: authorityText(authority),
      value: 'authority',
    });
  }
  if (isMissing) {
    items.push({
      label: '$(key) Trust the Certificate of Each Node…',
      description: 'you are asked again when one is renewed',
      detail: nodes.map(({ node }) => plainText(node.name, 40)).join(', '),
      value: 'each',
    });
  }
  if (items.length === 0) return items;
  const hosts = draft.nodes.map(({ host }) => plainText(host, 60)).join(', ');
  // Where all nodes are read already, Enter keeps what there is.
  return isMissing
    ? [
        ...items,
        {
          label: `$(server) Use Only ${hosts}`,
          description: 'nothing is read while it is off',
          value: 'typed',
        },
      ]
    : [{ label: '$(check) Keep As It Is', description: hosts, value: 'typed' }, ...items];
}

function authorityText({ certificate }: ClusterAuthority): string {
  return `${plainText(certificate.subject, 60)} · SHA-256 ${plainText(certificate.fingerprint256, 100)}`;
}

function fingerprintRow({ node, address }: ClusterNode): readonly [who: string, fingerprint: string] {
  return [
    `${node.name} at ${address.host}`,
    node.fingerprint256 ?? 'not reported, asked for when it answers',
  ];
}

/** Nodes with a certificate of their own that nobody vouches for are asked about at once, not each by itself. */
async function settleRefused(
  draft: ConnectionDraft,
  { name, endpoints }: ProbedCluster,
  nodes: readonly ClusterNode[],
): Promise<void> {
  const refused = endpoints.flatMap(({ address, error }) =>
    error?.certificate ? [{ address, fingerprint: error.certificate.fingerprint256 }] : [],
  );
  if (refused.length === 0) return;
  const rows = refused.map(({ address, fingerprint }): [string, string] => {
    const reported = nodes.find((candidate) => isEndpoint(candidate.address, address))?.node.fingerprint256;
    return [address, `${fingerprint}${reported === fingerprint ? ', as the cluster reports it' : ''}`];
  });
  if (!(await confirmFingerprints(name, rows))) return;
  draft.nodes = draft.nodes.map((node) => {
    const offered = refused.find(({ address }) => isEndpoint(node, address));
    return offered === undefined ? node : pinned(node, offered.fingerprint);
  });
}

/** A node that is on and yet does not answer from here lies in a network of the cluster's own. */
function leaveOutUnreachable(
  draft: ConnectionDraft,
  { endpoints }: ProbedCluster,
  nodes: readonly ClusterNode[],
): void {
  const isSilent = (address: DraftNode): boolean => {
    const endpoint: ProbedEndpoint | undefined = endpoints.find((tried) =>
      isEndpoint(address, tried.address),
    );
    return endpoint?.error != null && endpoint.error.certificate === null;
  };
  const found = nodes.filter(({ isTyped, node }) => !isTyped && node.online === true);
  draft.nodes = draft.nodes.filter(
    (address) => !(isSilent(address) && found.some((node) => isSameAddress(node.address, address))),
  );
}

function isSameAddress(one: DraftNode, other: DraftNode): boolean {
  return one.host === other.host && one.port === other.port;
}
