import type { ClusterAddresses, NodeAddress } from '../../contract/model/clusterAddresses.ts';
import { type ConnectionDraft, type DraftNode, draftNode } from './connectionDraft.ts';
import { isEndpoint } from './endpointAddress.ts';
import type { ProbedEndpoint } from './probeConnection.ts';

/**
 * Matches the addresses that the user entered with a cluster's nodes, and trusts those nodes by CA or by pinned
 * certificate.
 */

/** A node of the cluster and the address at which it is reached. */
export interface ClusterNode {
  readonly node: NodeAddress;
  readonly address: DraftNode;
  /** `false` if the address was discovered from the cluster. */
  readonly isUserEntered: boolean;
}

/**
 * Pairs each node with the address that the user entered for it, or otherwise with the address that it reports. Nodes
 * without an address are omitted.
 */
export function matchClusterNodes(
  entered: readonly DraftNode[],
  endpoints: readonly ProbedEndpoint[],
  { nodes }: ClusterAddresses,
): ClusterNode[] {
  const resolvesTo = (address: DraftNode, node: NodeAddress): boolean =>
    endpoints.some((endpoint) => endpoint.node === node.name && isEndpoint(address, endpoint.address)) ||
    address.host === node.address ||
    node.names.includes(address.host);
  // pveproxy always uses 8006. A different port implies a proxy or port forwarding, which is assumed to apply to all
  // nodes.
  const port = entered[0]?.port ?? 8006;
  return nodes.flatMap((node): ClusterNode[] => {
    const enteredAddress = entered.find((address) => resolvesTo(address, node));
    if (enteredAddress !== undefined) return [{ node, address: enteredAddress, isUserEntered: true }];
    const host = node.names[0] ?? node.address;
    return host === null ? [] : [{ node, address: draftNode(host, port), isUserEntered: false }];
  });
}

/** Returns whether the cluster's CA signed the certificate of at least one node. */
export function hasCaSignedNodes({ nodes, ca }: ClusterAddresses): boolean {
  return ca !== null && nodes.some(({ signedByCluster }) => signedByCluster === true);
}

/** The addresses of a cluster and the CA that is trusted for them. */
export type TrustedNodes = Pick<ConnectionDraft, 'nodes' | 'ca'>;

/** Adds all nodes to the draft and trusts those whose certificates the cluster's CA signed. */
export function trustClusterCa(draft: TrustedNodes, nodes: readonly ClusterNode[], caPem: string): void {
  draft.ca = caPem;
  draft.nodes = mergeNodes(draft.nodes, nodes, ({ node, address }) =>
    node.signedByCluster === false ? address : draftNode(address.host, address.port),
  );
}

/** Adds all nodes to the draft and pins each to the certificate that the cluster reports for it. */
export function trustEachNode(draft: TrustedNodes, nodes: readonly ClusterNode[]): void {
  draft.ca = undefined;
  draft.nodes = mergeNodes(draft.nodes, nodes, ({ node, address }) =>
    node.fingerprint256 === null ? address : withPinnedCertificate(address, node.fingerprint256),
  );
}

/** Returns the address with a pinned certificate. */
export function withPinnedCertificate({ host, port }: DraftNode, fingerprint: string): DraftNode {
  return { ...draftNode(host, port), fingerprint };
}

/**
 * Removes the discovered addresses that do not lead to their node from here: those at which another certificate
 * answered, and those that failed although the node is online. Both are usual for a private cluster network.
 */
export function removeUnusableNodes(
  draft: TrustedNodes,
  endpoints: readonly ProbedEndpoint[],
  nodes: readonly ClusterNode[],
): void {
  const unusable = nodes.filter(({ node, address, isUserEntered }) => {
    const error = endpoints.find((probed) => isEndpoint(address, probed.address))?.error;
    if (isUserEntered || error == null) return false;
    return error.certificate === null
      ? node.online === true
      : error.certificate.fingerprint256 !== node.fingerprint256;
  });
  draft.nodes = draft.nodes.filter((saved) => !unusable.some(({ address }) => isSameAddress(address, saved)));
}

/** Returns whether two entries have the same host and port. */
export function isSameAddress(node: DraftNode, other: DraftNode): boolean {
  return node.host === other.host && node.port === other.port;
}

function mergeNodes(
  entered: readonly DraftNode[],
  nodes: readonly ClusterNode[],
  change: (node: ClusterNode) => DraftNode,
): DraftNode[] {
  return [
    ...entered.map((address) => {
      const node = nodes.find((candidate) => candidate.address === address);
      return node === undefined ? address : change(node);
    }),
    ...nodes.filter(({ isUserEntered }) => !isUserEntered).map(change),
  ];
}
