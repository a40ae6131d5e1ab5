import { PveError } from '../pveError.ts';
import type { ClusterView } from '../world/clusterView.ts';
import { isServiceStopped } from '../world/connectivity.ts';
import { hasUids, uidFrom } from '../world/guestUid.ts';
import { versionInfo } from '../world/packages.ts';
import { qdeviceVotes } from '../world/quorum.ts';
import { get, type Route, reply } from './route.ts';

const audit = ['/', 'Sys.Audit'] as const;

/** Routes for the version and cluster membership: `/version`, `/cluster/status` and `/cluster/config/…`. */
export const clusterStatusRoutes: readonly Route[] = [
  get('/version', null, ({ view }) => reply(versionInfo(view.node.packages, view.cluster.release))),
  get('/cluster/status', audit, ({ view, random }) => reply(random.shuffle(statusRows(view)))),
  get('/cluster/config/nodes', audit, ({ view, random }) => {
    if (view.cluster.standalone) return reply([]);
    return reply(random.shuffle([...view.cluster.nodes.values()].map((node) => corosyncNode(node))));
  }),
  get('/cluster/config/qdevice', audit, ({ view }) => reply(qdevice(view))),
  get('/cluster/config/totem', audit, ({ view }) => reply(view.cluster.standalone ? null : totem(view))),
  get('/cluster/config/join', audit, ({ view, query }) => {
    if (view.cluster.standalone) throw new PveError(424, 'node is not in a cluster, no join info available!');
    return reply({
      config_digest: '2f6d4a1e0c9b8a7768594a3b2c1d0e0f11223344',
      preferred_node: query.get('node') ?? view.node.name,
      totem: totem(view),
      nodelist: [...view.cluster.nodes.values()].map((node) => {
        const { node: _, ...section } = corosyncNode(node);
        return { ...section, pve_addr: node.ip, pve_fp: node.fingerprint };
      }),
    });
  }),
];

function statusRows(view: ClusterView): Record<string, unknown>[] {
  const { cluster } = view;
  const rows: Record<string, unknown>[] = view.nodes.map((node) => ({
    type: 'node',
    id: `node/${node.name}`,
    name: node.name,
    nodeid: view.hasMemberList ? node.nodeId : 0,
    ...((node === view.node || !view.hasBootedAlone) && { ip: node.ip }),
    local: node === view.node ? 1 : 0,
    online: view.isOnline(node) ? 1 : 0,
    level: '',
  }));
  if (view.hasMemberList) {
    rows.unshift({
      type: 'cluster',
      id: 'cluster',
      name: cluster.name,
      nodes: cluster.nodes.size,
      version: cluster.configVersion,
      quorate: (view.node.frozenMembers?.quorate ?? view.quorate) ? 1 : 0,
    });
  }
  const [first] = rows;
  if (first !== undefined && hasUids(cluster))
    first['cluster-id'] = uidFrom(`${cluster.name}/${cluster.caCertificatePem}/${cluster.reinstalledAtMs}`);
  return rows;
}

/** Returns a node's section of the Corosync configuration, in which every value is a string. */
function corosyncNode(node: {
  name: string;
  nodeId: number;
  votes: number;
  ip: string;
}): Record<string, string> {
  return {
    node: node.name,
    name: node.name,
    nodeid: String(node.nodeId),
    quorum_votes: String(node.votes),
    ring0_addr: node.ip,
  };
}

function totem(view: ClusterView): Record<string, unknown> {
  return {
    cluster_name: view.cluster.name,
    config_version: String(view.cluster.configVersion),
    interface: { 0: { linknumber: '0' } },
    ip_version: 'ipv4-6',
    link_mode: 'passive',
    secauth: 'on',
    version: '2',
  };
}

function qdevice(view: ClusterView): Record<string, string> {
  const { cluster } = view;
  if (cluster.qdevice === 'none' || cluster.isQdeviceHidden || isServiceStopped(view.node, 'corosync'))
    return {};
  const isConnected = cluster.qdevice === 'connected' && view.node.member;
  const timestamp = new Date(Math.floor(view.nowMs / 10_000) * 10_000).toISOString().slice(0, 19);
  return {
    Model: 'Net',
    Algorithm: qdeviceVotes(cluster.nodes.size) === 1 ? 'Fifty-Fifty split' : 'LMS',
    State: isConnected ? 'Connected' : 'Connect failed',
    'QNetd host': '192.0.2.90:5403',
    'Tie-breaker': 'Node with lowest node ID',
    'Last poll call': isConnected ? `${timestamp} (cast vote)` : timestamp,
  };
}
