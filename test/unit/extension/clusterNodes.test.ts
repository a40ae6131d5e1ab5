import assert from 'node:assert/strict';
import type { ClusterAddresses, NodeAddress } from '../../../src/contract/model/clusterAddresses.ts';
import { fleetErrorSchema } from '../../../src/contract/model/fleetError.ts';
import {
  hasCaSignedNodes,
  matchClusterNodes,
  removeUnusableNodes,
  type TrustedNodes,
  trustClusterCa,
  trustEachNode,
} from '../../../src/extension/connections/clusterNodes.ts';
import { draftNode } from '../../../src/extension/connections/connectionDraft.ts';

const node = (name: string, rest: Partial<NodeAddress> = {}): NodeAddress => ({
  name,
  address: `10.0.0.${name.slice(-1)}`,
  names: [],
  online: true,
  isLocal: false,
  fingerprint256: `FP-${name}`,
  signedByCluster: true,
  ...rest,
});
const authority = {
  pem: 'the authority',
  certificate: { subject: 'CA', issuer: 'CA', validFrom: '', validTo: '', fingerprint256: 'FP' },
};
const cluster = (...nodes: NodeAddress[]): ClusterAddresses => ({ nodes, ca: authority, error: null });

describe('cluster node discovery', () => {
  const first = { ...draftNode('pve1.example.net', 8006), fingerprint: 'FP-pve1' };
  const endpoints = [{ address: 'pve1.example.net:8006', node: 'pve1', error: null }];
  const found = matchClusterNodes([first], endpoints, cluster(node('pve1'), node('pve2'), node('pve3')));

  it('finds all nodes from a single address', () => {
    assert.deepEqual(
      found.map(({ node: { name }, address, isUserEntered: isTyped }) => [
        name,
        address.host,
        address.port,
        isTyped,
      ]),
      [
        ['pve1', 'pve1.example.net', 8006, true],
        ['pve2', '10.0.0.2', 8006, false],
        ['pve3', '10.0.0.3', 8006, false],
      ],
    );
  });

  it('uses the host name in a custom certificate, with the same port', () => {
    const replaced = node('pve2', { names: ['pve2.example.net'], signedByCluster: false });
    const typed = draftNode('gateway', 18006);
    assert.deepEqual(
      matchClusterNodes([typed], [], cluster(replaced, node('pve3', { address: null }))).map(
        ({ address }) => address,
      ),
      [draftNode('pve2.example.net', 18006)],
    );
  });

  const outcomes = [
    ['drops an address at which another certificate answered', {}, 'FP-other', false],
    ['drops such an address of an offline node', { online: false }, 'FP-other', false],
    ['drops an address whose certificate cannot be compared', { fingerprint256: null }, 'FP-other', false],
    ['drops the unreachable address of an online node', {}, null, false],
    ['keeps the unreachable address of an offline node', { online: false }, null, true],
    ['keeps an address with the custom certificate that the cluster reports', {}, 'FP-pve2', true],
  ] as const;
  for (const [title, reported, fingerprint256, isKept] of outcomes)
    it(title, () => {
      const nodes = matchClusterNodes([first], endpoints, cluster(node('pve1'), node('pve2', reported)));
      const error = fleetErrorSchema.parse({
        code: fingerprint256 === null ? 'timeout' : 'tlsUntrusted',
        message: 'failed',
        atMs: 0,
        certificate: fingerprint256 && { ...authority.certificate, fingerprint256 },
      });
      const probed = nodes.map(({ address }) => ({ address: `${address.host}:8006`, node: null, error }));
      const draft: TrustedNodes = { nodes: nodes.map(({ address }) => address), ca: undefined };
      removeUnusableNodes(draft, probed, nodes);
      assert.deepEqual(
        draft.nodes.map(({ host }) => host),
        isKept ? [first.host, '10.0.0.2'] : [first.host],
      );
    });

  it('removes the pins of nodes that the trusted CA signed', () => {
    const own = { ...draftNode('10.0.0.9', 8006), fingerprint: 'FP-pve9' };
    const trusted: TrustedNodes = { nodes: [first, own], ca: undefined };
    const addresses = cluster(node('pve1'), node('pve2'), node('pve9', { signedByCluster: false }));
    trustClusterCa(trusted, matchClusterNodes(trusted.nodes, endpoints, addresses), authority.pem);
    assert.deepEqual(trusted, {
      nodes: [draftNode('pve1.example.net', 8006), own, draftNode('10.0.0.2', 8006)],
      ca: authority.pem,
    });
  });

  it('pins each node to the certificate that the cluster reports', () => {
    const trusted: TrustedNodes = { nodes: [first], ca: 'another' };
    trustEachNode(trusted, found);
    assert.deepEqual(
      trusted.nodes.map(({ fingerprint }) => fingerprint),
      ['FP-pve1', 'FP-pve2', 'FP-pve3'],
    );
    assert.equal(trusted.ca, undefined);
  });

  it('offers the CA only if it signed at least one node', () => {
    assert.equal(hasCaSignedNodes(cluster(node('pve1', { signedByCluster: false }))), false);
    assert.equal(hasCaSignedNodes(cluster(node('pve1', { signedByCluster: false }), node('pve2'))), true);
    assert.equal(hasCaSignedNodes({ ...cluster(node('pve1')), ca: null }), false);
  });
});
