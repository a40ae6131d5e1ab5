import type { ClusterSpec } from '../clusterSpec.ts';
import type { GuestSpec } from '../guestSpec.ts';
import type { HaGroup, HaRule } from '../model.ts';
import { backupServer } from './commonSpecs.ts';

/**
 * Removes the deliberate faults of a cluster, so that it raises no alarm and tolerates the failure of any node. Its
 * nodes and guests stay the same.
 */
export function withoutFaults(spec: ClusterSpec): ClusterSpec {
  const shared = spec.storages.find(({ shared, content }) => shared === true && content.includes('images'));
  const repair = ({ lock: _lock, ...guest }: GuestSpec): GuestSpec => ({
    ...guest,
    ...(guest.status === 'paused' ? { status: 'running' } : {}),
    ...(guest.ha?.state === 'started' && shared !== undefined ? { storage: shared.storage } : {}),
  });
  return {
    ...spec,
    hasCleanBackups: true,
    storages: withBackupServer(spec),
    guests: spec.guests.map(repair),
    groups: (spec.groups ?? []).map(unpinGroup),
    rules: (spec.rules ?? [])
      .filter((rule) => rule.type === 'node-affinity' || rule.resources.length > 1)
      .map(unpinRule),
  };
}

/** Adds a backup server if the cluster has none, because only a backup server keeps the backups of the simulated job. */
function withBackupServer({ name, storages }: ClusterSpec): ClusterSpec['storages'] {
  if (storages.some(({ type }) => type === backupServer.type)) return storages;
  return [
    ...storages,
    { ...backupServer, configuration: { ...backupServer.configuration, datastore: name } },
  ];
}

/** Turns a restriction to one node into a preference. */
function unpinGroup(group: HaGroup): HaGroup {
  const { restricted: _restricted, ...preferred } = group;
  return group.nodes.size === 1 ? preferred : group;
}

/** Turns a restriction to one node into a preference. */
function unpinRule(rule: HaRule): HaRule {
  if (rule.type !== 'node-affinity' || rule.nodes.size > 1) return rule;
  const { strict: _strict, ...preferred } = rule;
  return preferred;
}
