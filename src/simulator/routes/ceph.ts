import { PveError } from '../pveError.ts';
import { isOsdUp, monitorQuorum } from '../world/ceph.ts';
import type { SimCeph } from '../world/cephModel.ts';
import type { SimCluster } from '../world/model.ts';
import { cephStatus, monitorAddress } from './cephStatus.ts';
import { get, type Route, reply } from './route.ts';

/** Routes for Ceph's status and layout. */

const permanentFlags = ['sortbitwise', 'recovery_deletes', 'purged_snapdirs', 'pglog_hardlimit'];

/** The Ceph daemons that a call needs. Without them, the call times out after 5 seconds. */
type Requirement = 'nothing' | 'monitors' | 'manager';

function cephRoute(
  template: string,
  requirement: Requirement,
  handle: (cluster: SimCluster, ceph: SimCeph) => unknown,
): Route {
  return get(template, null, ({ view: { cluster, node }, hasPrivilege }) => {
    if (!hasPrivilege('/', 'Sys.Audit') && !hasPrivilege('/', 'Datastore.Audit'))
      throw new PveError(403, 'Permission check failed (/, Sys.Audit|Datastore.Audit)\n');
    const { ceph, timings } = cluster;
    if (ceph === null || !ceph.nodes.includes(node.name))
      throw new PveError(500, 'binary not installed: /usr/bin/ceph-mon\n');
    const hasMonitors = !node.isolated && monitorQuorum(cluster, ceph).length > 0;
    if ((requirement !== 'nothing' && !hasMonitors) || (requirement === 'manager' && ceph.areManagersStopped))
      throw new PveError(500, 'got timeout\n', { delayMs: 5 * timings.secondMs });
    return reply(handle(cluster, ceph));
  });
}

export const cephRoutes: readonly Route[] = [
  cephRoute('/cluster/ceph/status', 'monitors', cephStatus),
  cephRoute('/cluster/ceph/metadata', 'monitors', daemonMetadata),
  cephRoute('/nodes/{node}/ceph/status', 'monitors', cephStatus),
  cephRoute('/nodes/{node}/ceph/osd', 'manager', osdTree),
  cephRoute('/nodes/{node}/ceph/crush', 'monitors', (_, ceph) => crushMap(ceph)),
  cephRoute('/nodes/{node}/ceph/pool', 'monitors', (_, { pools }) =>
    pools.map(({ id, name, size, minSize, pgCount, application }) => ({
      pool: id,
      pool_name: name,
      type: 'replicated',
      size,
      min_size: minSize,
      pg_num: pgCount,
      crush_rule: 0,
      crush_rule_name: 'replicated_rule',
      application_metadata: { [application]: {} },
    })),
  ),
  cephRoute('/nodes/{node}/ceph/mon', 'nothing', (cluster, ceph) => {
    const quorum = monitorQuorum(cluster, ceph);
    return ceph.monitors.map((name, rank) => ({
      name,
      host: name,
      addr: monitorAddress(cluster, name),
      ...(quorum.length === 0 ? { state: 'unknown' } : { rank, state: 'stopped' }),
      ...(quorum.includes(name) ? { quorum: 1, state: 'running' } : {}),
    }));
  }),
];

function daemonMetadata({ nodes }: SimCluster, ceph: SimCeph): unknown {
  const commitOf = (version: string): string => version.replaceAll('.', '').padEnd(40, 'c');
  const daemon = (hostname: string) => {
    const version = nodes.get(hostname)?.packages.ceph.running ?? '';
    return {
      hostname,
      ceph_version_short: version,
      ceph_version: `ceph version ${version} (${commitOf(version)}) squid (stable)`,
    };
  };
  const builds = ceph.nodes.map((node) => {
    const str = nodes.get(node)?.packages.ceph.installed ?? '';
    return [node, { version: { str, parts: str.split('.') }, buildcommit: commitOf(str) }];
  });
  const mon = Object.fromEntries(ceph.monitors.map((name) => [`${name}@${name}`, { name, ...daemon(name) }]));
  return {
    node: Object.fromEntries(builds),
    mon,
    mgr: mon,
    mds: {},
    osd: ceph.osds.map(({ id, node }) => ({ id, ...daemon(node) })),
  };
}

function osdTree(cluster: SimCluster, ceph: SimCeph): unknown {
  const hosts = ceph.nodes.map((node, index) => ({
    id: -2 - index,
    name: node,
    type: 'host',
    leaf: 0,
    children: ceph.osds
      .filter((osd) => osd.node === node)
      .map((osd) => ({
        id: osd.id,
        name: `osd.${osd.id}`,
        type: 'osd',
        leaf: 1,
        host: node,
        status: isOsdUp(cluster, osd) ? 'up' : 'down',
        in: Number(!osd.isOut),
        reweight: Number(!osd.isOut),
        crush_weight: 6.99,
        device_class: 'nvme',
      })),
  }));
  return {
    flags: [...ceph.flags, ...permanentFlags].join(','),
    root: { leaf: 0, children: [{ id: -1, name: 'default', type: 'root', leaf: 0, children: hosts }] },
  };
}

function crushMap({ nodes, osds }: SimCeph): string {
  const block = (title: string, lines: readonly string[]): string =>
    [`${title} {`, ...lines.map((line) => `\t${line}`), '}'].join('\n');
  const bucket = (title: string, id: number, items: readonly string[]): string =>
    block(title, [`id ${id}`, 'alg straw2', ...items.map((item) => `item ${item}`)]);
  return [
    '# begin crush map',
    ...osds.map(({ id }) => `device ${id} osd.${id} class nvme`),
    ...['type 0 osd', 'type 1 host', 'type 11 root'],
    ...nodes.map((node, index) =>
      bucket(
        `host ${node}`,
        -2 - index,
        osds.filter((osd) => osd.node === node).map(({ id }) => `osd.${id}`),
      ),
    ),
    bucket('root default', -1, nodes),
    block('rule replicated_rule', [
      'id 0',
      'type replicated',
      'step take default',
      'step chooseleaf firstn 0 type host',
      'step emit',
    ]),
    '# end crush map\n',
  ].join('\n');
}
