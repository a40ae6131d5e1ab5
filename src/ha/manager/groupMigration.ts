import { type HaEnvironment, StoreError } from '../haEnvironment.ts';
import { hasActiveServices, type ManagerRecord, type ServiceConfig, sortedKeys } from '../haRecords.ts';
import { groupRuleId, groupsToRules } from '../rules/affinityRules.ts';
import { parseBoolean, type Section } from '../rules/sections.ts';

/** The HA manager's migration of groups to rules. */

const roundsBeforeFirstTry = 3;
const roundsBetweenTries = 6;
const minVersion = [9, 0, 0] as const;
/** The first 9.0.0 pre-release that supports rules instead of groups. */
const minPreRelease = 16;

/** Turns HA groups into rules once every node of the cluster can read rules (Proxmox VE 9). */
export class GroupMigration {
  #rounds = roundsBeforeFirstTry;

  /** Runs one round. If not all nodes are ready, it logs two errors and retries later. */
  step(env: HaEnvironment, record: ManagerRecord): void {
    const groups = env.readGroups();
    if (groups.length === 0) return;
    this.#rounds -= 1;
    if (this.#rounds > 0) return;
    this.#rounds = roundsBetweenTries;
    if (isReady(env, record)) migrate(env, groups);
    else {
      env.logError();
      env.logError();
    }
  }
}

/** Applies each group's failback setting to its members. */
export function applyGroupFailback(
  services: Record<string, ServiceConfig>,
  groups: readonly Section[],
): void {
  for (const [sid, config] of Object.entries(services))
    if (config.group !== null) services[sid] = { ...config, failback: groupFailback(config.group, groups) };
}

function groupFailback(group: string, groups: readonly Section[]): boolean {
  return !parseBoolean(groups.find(({ id }) => id === group)?.properties.nofailback);
}

function isReady(env: HaEnvironment, record: ManagerRecord): boolean {
  if (!env.isQuorate()) return false;
  try {
    return sortedKeys(record.node_status).every((node) => {
      if (record.node_status[node] !== 'online') return false;
      const { state, mode } = env.readLrm(node);
      if (state === undefined || mode !== 'active') return false;
      const isIdle = state === 'wait_for_agent_lock' && !hasActiveServices(record.service_status, node);
      return (state === 'active' || isIdle) && canReadRules(env.nodeVersion(node));
    });
  } catch (error) {
    if (error instanceof StoreError) return false;
    throw error;
  }
}

/**
 * Returns whether a pve-manager version, such as `9.0.0~16`, supports rules. A node without a version counts as too
 * old.
 */
export function canReadRules(version: string | null): boolean {
  const [, major, minor, patch, preRelease] =
    /^(\d+)\.(\d+)[.-](\d+)(?:~(\d+))?/.exec(version ?? '9.0.0~2') ?? [];
  if (major === undefined || minor === undefined || patch === undefined) return false;
  const parts = [Number(major), Number(minor), Number(patch)];
  for (const [index, required] of minVersion.entries()) {
    const part = parts[index] ?? 0;
    if (part !== required) return part > required;
  }
  return preRelease === undefined || Number(preRelease) >= minPreRelease;
}

/** Returns the group's comment, or the default comment that Proxmox generates. */
function commentOf(ruleId: string, groups: readonly Section[]): string {
  const group = groups.find(({ id }) => groupRuleId(id) === ruleId);
  return group?.properties.comment ?? `Generated from HA group '${group?.id ?? ''}'.`;
}

function migrate(env: HaEnvironment, groups: readonly Section[]): void {
  const services = env.readServices();
  const rules = groupsToRules(groups, services).map(
    ({ id, resources, nodes, isStrict }): Section => ({
      type: 'node-affinity',
      id,
      properties: {
        resources: [...resources].join(','),
        nodes: [...nodes].map(([node, priority]) => `${node}:${priority}`).join(','),
        ...(isStrict ? { strict: '1' } : {}),
        comment: commentOf(id, groups),
      },
    }),
  );
  env.writeRules([...env.readRules(), ...rules]);
  for (const sid of sortedKeys(services)) {
    const group = services[sid]?.group ?? null;
    if (group === null) continue;
    const failback = groupFailback(group, groups);
    env.removeServiceGroup(sid);
    if (!failback) env.setServiceFailback(sid, false);
  }
  env.dropGroups();
}
