import { plainText } from '../../base/text.ts';
import type { ClusterAddresses, ClusterCa } from '../../contract/model/clusterAddresses.ts';
import {
  type ClusterNode,
  hasCaSignedNodes,
  isSameAddress,
  matchClusterNodes,
  removeUnusableNodes,
  trustClusterCa,
  trustEachNode,
  withPinnedCertificate,
} from './clusterNodes.ts';
import type { ConnectionDraft } from './connectionDraft.ts';
import { isEndpoint } from './endpointAddress.ts';
import type { ProbedCluster, ProbeResult } from './probeConnection.ts';
import { tlsPromptMessages } from './tlsPromptMessages.ts';
import { confirmClusterCa, confirmFingerprints } from './trustCertificate.ts';
import { type PickItem, type StepPosition, showPickStep } from './wizardSteps.ts';

/** The connection wizard step that discovers the other nodes of a cluster and trusts their certificates. */

type Choice = 'ca' | 'eachNode' | 'typed';

/**
 * Wizard step that offers to connect to all nodes of a cluster, so that it stays reachable when one fails, and
 * prompts for how to verify them. Tests the choice with `probe`.
 */
export async function nodeTrustStep(
  draft: ConnectionDraft,
  position: StepPosition,
  cluster: ProbedCluster,
  probe: () => Promise<ProbeResult>,
): Promise<'next' | 'back' | 'cancelled'> {
  const { addresses } = cluster;
  const skipResult = position.isGoingBack ? 'back' : 'next';
  if (addresses === null) return skipResult;
  const nodes = matchClusterNodes(draft.nodes, cluster.endpoints, addresses);
  const choices = choicesFor(draft, cluster, addresses, nodes);
  if (choices.length < 2) return skipResult;
  const original = { nodes: draft.nodes, ca: draft.ca };
  for (;;) {
    const answer = await showPickStep(position, promptText(cluster, addresses), choices);
    if (answer === 'back' || answer === 'cancelled') return answer;
    if (answer.value === 'typed') return 'next';
    if (answer.value === 'ca') {
      if (addresses.ca === null || !(await confirmClusterCa(addresses.ca, cluster.name))) continue;
      trustClusterCa(draft, nodes, addresses.ca.pem);
    } else {
      if (!(await confirmFingerprints(cluster.name, nodes.map(fingerprintRow)))) continue;
      trustEachNode(draft, nodes);
    }
    const outcome = await probe();
    const probed = outcome.state === 'connected' ? outcome.clusters[0] : undefined;
    if (probed !== undefined) {
      removeUnusableNodes(draft, probed.endpoints, nodes);
      await promptForRejectedCertificates(draft, probed, nodes);
      return 'next';
    }
    Object.assign(draft, original);
  }
}

/**
 * Adds the other nodes without prompts. The list and the CA came over a verified connection, so they are as trustworthy
 * as the first node.
 */
export async function trustReportedNodes(
  draft: ConnectionDraft,
  { addresses, endpoints }: ProbedCluster,
  probe: () => Promise<ProbeResult>,
): Promise<void> {
  if (addresses === null) return;
  const original = { nodes: draft.nodes, ca: draft.ca };
  const nodes = matchClusterNodes(draft.nodes, endpoints, addresses);
  if (addresses.ca !== null && hasCaSignedNodes(addresses)) trustClusterCa(draft, nodes, addresses.ca.pem);
  else
    draft.nodes = [
      ...draft.nodes,
      ...nodes.flatMap(({ isUserEntered, address }) => (isUserEntered ? [] : address)),
    ];
  const outcome = await probe();
  const probed = outcome.state === 'connected' ? outcome.clusters[0] : undefined;
  if (probed === undefined) return void Object.assign(draft, original);
  draft.nodes = draft.nodes.map((address) => {
    const rejected = probed.endpoints.find((endpoint) => isEndpoint(address, endpoint.address))?.error
      ?.certificate?.fingerprint256;
    if (rejected === undefined) return address;
    const reported = nodes.find((node) => isSameAddress(node.address, address))?.node.fingerprint256;
    // A proxy in front of a node has its own certificate, which the user has already trusted.
    return rejected === reported
      ? withPinnedCertificate(address, rejected)
      : (original.nodes.find((entered) => isSameAddress(entered, address)) ?? address);
  });
  removeUnusableNodes(draft, probed.endpoints, nodes);
}

function promptText({ name }: ProbedCluster, { nodes, error }: ClusterAddresses): string {
  const question = tlsPromptMessages.nodeTrustQuestion({ cluster: plainText(name, 40), count: nodes.length });
  if (error === null) return question;
  return `${question} ${error.code === 'forbidden' ? tlsPromptMessages.detailsForbidden() : tlsPromptMessages.detailsUnavailable()}`;
}

function choicesFor(
  draft: ConnectionDraft,
  { name }: ProbedCluster,
  addresses: ClusterAddresses,
  nodes: readonly ClusterNode[],
): PickItem<Choice>[] {
  const { ca } = addresses;
  const hasUnlistedNodes = nodes.some(({ isUserEntered }) => !isUserEntered);
  const isPinned = draft.nodes.some(({ fingerprint }) => fingerprint !== undefined);
  const items: PickItem<Choice>[] = [];
  // If the draft already trusts the CA, this choice is useful only for adding nodes.
  if (ca !== null && hasCaSignedNodes(addresses) && (hasUnlistedNodes || isPinned)) {
    items.push({
      label: `$(shield) ${tlsPromptMessages.trustCaItem({ cluster: plainText(name, 40) })}`,
      description: tlsPromptMessages.trustCaDescription(),
      detail: caSummary(ca),
      value: 'ca',
    });
  }
  if (hasUnlistedNodes) {
    items.push({
      label: `$(key) ${tlsPromptMessages.trustEachNodeItem()}`,
      description: tlsPromptMessages.renewalDescription(),
      detail: nodes.map(({ node }) => plainText(node.name, 40)).join(', '),
      value: 'eachNode',
    });
  }
  if (items.length === 0) return items;
  const hosts = draft.nodes.map(({ host }) => plainText(host, 60)).join(', ');
  // If all nodes are already listed, the default is to keep the current settings.
  return hasUnlistedNodes
    ? [
        ...items,
        {
          label: `$(server) ${tlsPromptMessages.useOnlyHosts({ hosts })}`,
          description: tlsPromptMessages.useOnlyHostsDescription(),
          value: 'typed',
        },
      ]
    : [
        { label: `$(check) ${tlsPromptMessages.keepSettings()}`, description: hosts, value: 'typed' },
        ...items,
      ];
}

function caSummary({ certificate }: ClusterCa): string {
  return tlsPromptMessages.caSummary({
    subject: plainText(certificate.subject, 60),
    fingerprint: plainText(certificate.fingerprint256, 100),
  });
}

function fingerprintRow({ node, address }: ClusterNode): readonly [label: string, fingerprint: string] {
  return [
    tlsPromptMessages.nodeAtHost({ node: node.name, host: address.host }),
    node.fingerprint256 ?? tlsPromptMessages.fingerprintPending(),
  ];
}

/** Prompts once for all nodes whose custom certificates are not signed by a trusted CA. */
async function promptForRejectedCertificates(
  draft: ConnectionDraft,
  { name, endpoints }: ProbedCluster,
  nodes: readonly ClusterNode[],
): Promise<void> {
  const rejected = endpoints.flatMap(({ address, error }) =>
    error?.certificate && draft.nodes.some((node) => isEndpoint(node, address))
      ? [{ address, fingerprint: error.certificate.fingerprint256 }]
      : [],
  );
  if (rejected.length === 0) return;
  const rows = rejected.map(({ address, fingerprint }): [string, string] => {
    const reported = nodes.find((candidate) => isEndpoint(candidate.address, address))?.node.fingerprint256;
    return [
      address,
      reported === fingerprint ? tlsPromptMessages.fingerprintMatches({ fingerprint }) : fingerprint,
    ];
  });
  if (!(await confirmFingerprints(name, rows))) return;
  draft.nodes = draft.nodes.map((node) => {
    const presented = rejected.find(({ address }) => isEndpoint(node, address));
    return presented === undefined ? node : withPinnedCertificate(node, presented.fingerprint);
  });
}
