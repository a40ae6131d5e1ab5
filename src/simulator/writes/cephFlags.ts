import { flag, required } from '../parameters.ts';
import { PveError, parameterError } from '../pveError.ts';
import { monitorQuorum } from '../world/ceph.ts';
import type { WriteRoute } from './writeContext.ts';

const knownFlags = [
  ...['nobackfill', 'nodeep-scrub', 'nodown', 'noin', 'noout', 'norebalance', 'norecover', 'noscrub'],
  ...['notieragent', 'noup', 'pause'],
];

/** `PUT /cluster/ceph/flags/{flag}`: sets or clears an OSD flag. It runs on the receiving node, without a task. */
export const cephFlagRoute: WriteRoute = {
  method: 'PUT',
  template: '/cluster/ceph/flags/{flag}',
  rules: { value: required(flag) },
  privileges: [{ path: '/', privileges: ['Sys.Modify'] }],
  handle({ view: { cluster, node }, parameters: { flag: name = '' }, params }) {
    const { ceph } = cluster;
    if (!knownFlags.includes(name))
      throw parameterError({
        flag: `value '${name}' does not have a value in the enumeration '${knownFlags.join(', ')}'`,
      });
    if (ceph === null || !ceph.nodes.includes(node.name))
      throw new PveError(500, 'binary not installed: /usr/bin/ceph-mon\n');
    if (node.isolated || monitorQuorum(cluster, ceph).length === 0) throw new PveError(500, 'got timeout\n');
    ceph.flags = [...ceph.flags.filter((other) => other !== name), ...(params.value === '1' ? [name] : [])];
  },
};
