import type { HaRule } from '../../../src/contract/model/placement.ts';
import { compareCodeUnits } from '../../../src/ha/haRecords.ts';
import type { ClusterSnapshot } from '../../../src/ha/prediction/clusterSnapshot.ts';
import { buildCluster, buildMaster, buildNode } from '../../support/fleetBuilders.ts';
import { runScenario } from '../../support/haSimulation/clusterSim.ts';
import { readScenario } from '../../support/haSimulation/scenario.ts';
import { gib, guest, rule, service, snapshotWith } from './snapshotBuilders.ts';

/** A small, seeded cluster with rules, available as an engine scenario and as a snapshot. */
export interface RandomCluster {
  readonly nodes: readonly string[];
  readonly sids: readonly string[];
  /** The initial node of each service. The first node becomes the master. */
  readonly initialNodes: ReadonlyMap<string, string>;
  /** Returns each service's node after the engine has run these commands. */
  play(commands: readonly (readonly string[])[]): Map<string, string | null>;
  /** Returns a snapshot with the services on the given nodes. */
  snapshot(nodeBySid: ReadonlyMap<string, string | null>): ClusterSnapshot;
  /** Returns a random integer below the limit. */
  pick(limit: number): number;
}

/** Whether node affinity rules have priorities, and which scheduler HA uses. */
export interface RandomClusterOptions {
  readonly priorities?: boolean;
  readonly scheduler?: 'basic' | 'static' | 'dynamic';
}

export function randomCluster(
  seed: number,
  { priorities = false, scheduler = 'basic' }: RandomClusterOptions = {},
): RandomCluster {
  // Hashed, because consecutive seeds would start with similar values.
  let state = Math.imul(seed, 2_654_435_761) >>> 0;
  const random = (): number => {
    state = (state * 1_664_525 + 1_013_904_223) % 4_294_967_296;
    return state / 4_294_967_296;
  };
  const pick = (limit: number): number => Math.floor(random() * limit);
  const nodes = Array.from({ length: 3 + pick(3) }, (_, index) => `node${index + 1}`);
  const sids = Array.from({ length: 4 + pick(6) }, (_, index) => `vm:${101 + index}`);
  const some = (count: number): string[] =>
    [...sids]
      .sort(() => random() - 0.5)
      .slice(0, count)
      .sort(compareCodeUnits);
  const rules: HaRule[] = [];
  if (pick(2) === 0) rules.push(rule('apart', { affinity: 'negative', resources: some(2 + pick(2)) }));
  if (pick(2) === 0) rules.push(rule('near', { affinity: 'positive', resources: some(2) }));
  if (pick(2) === 0)
    rules.push(
      rule('home', {
        kind: 'nodeAffinity',
        nodes: nodes.slice(0, 1 + pick(2)).map((name) => ({ name, priority: priorities ? pick(3) : 0 })),
        resources: some(2),
        strict: pick(2) === 0,
      }),
    );
  const initialNodes = new Map(sids.map((sid) => [sid, nodes[pick(nodes.length)] ?? '']));
  // Drawn last, so that the scheduler does not affect the rest of the cluster.
  const sizes = new Map(
    nodes.map((name) => [name, { cpu: 8 * (1 + pick(4)), mem: 32 * gib * (1 + pick(3)) }]),
  );
  const guestSizes = new Map(sids.map((sid) => [sid, { cpu: 1 + pick(8), mem: gib * (1 + pick(24)) }]));
  const loads = new Map(
    [...guestSizes].map(([sid, { cpu, mem }]) => [
      sid,
      { cpu: (cpu * pick(9)) / 8, mem: (mem * pick(9)) / 8 },
    ]),
  );
  const metrics = ({ cpu, mem }: { cpu: number; mem: number }) => ({ maxcpu: cpu, maxmem: mem });
  const scenario = {
    datacenter: { crs: { ha: scheduler } },
    hardware_status: Object.fromEntries(
      [...sizes].map(([name, size]) => [name, { power: 'off', network: 'off', ...metrics(size) }]),
    ),
    dynamic_service_stats: Object.fromEntries(loads),
    static_service_stats: Object.fromEntries([...guestSizes].map(([sid, share]) => [sid, metrics(share)])),
    manager_status: {},
    service_config: Object.fromEntries(
      [...initialNodes].map(([sid, node]) => [sid, { node, state: 'started' }]),
    ),
    rules: rules.map(({ name, kind, affinity, resources, nodes: ruleNodes, strict }) =>
      kind === 'nodeAffinity'
        ? {
            type: 'node-affinity',
            id: name,
            resources: resources.join(','),
            nodes: ruleNodes.map(({ name: node, priority }) => `${node}:${priority}`).join(','),
            strict: strict === true ? '1' : '0',
          }
        : { type: 'resource-affinity', id: name, resources: resources.join(','), affinity },
    ),
  };
  return {
    nodes,
    sids,
    initialNodes,
    pick,
    play: (commands) => placementAfter({ ...scenario, cmdlist: commands }),
    snapshot: (nodeBySid) =>
      snapshotWith({
        cluster: buildCluster('prod', {
          master: buildMaster({ scheduler, node: nodes[0] ?? null }),
          quorum: { votes: nodes.length, neededVotes: Math.floor(nodes.length / 2) + 1 },
        }),
        nodes: nodes.map((name) =>
          buildNode(name, {
            haState: 'online',
            votes: 1,
            maxCpu: sizes.get(name)?.cpu ?? null,
            maxMemoryBytes: sizes.get(name)?.mem ?? null,
          }),
        ),
        rules,
        resources: sids.map((sid) => service(Number(sid.slice(3)), nodeBySid.get(sid) ?? '')),
        guests: sids.map((sid) =>
          guest(Number(sid.slice(3)), nodeBySid.get(sid) ?? '', {
            maxCpu: guestSizes.get(sid)?.cpu ?? null,
            cpuRatio: (loads.get(sid)?.cpu ?? 0) / (guestSizes.get(sid)?.cpu ?? 1),
            memoryBytes: loads.get(sid)?.mem ?? null,
            maxMemoryBytes: guestSizes.get(sid)?.mem ?? null,
          }),
        ),
      }),
  };
}

/** Returns each service's node at the end of a scenario, or `null` if it is waiting for one. */
function placementAfter(scenario: object): Map<string, string | null> {
  const nodeBySid = new Map<string, string | null>();
  for (const { event, sid, to, node } of runScenario(readScenario(scenario))) {
    if (event !== 'service-state') continue;
    if (to === 'recovery') nodeBySid.set(String(sid), null);
    else if (node !== undefined) nodeBySid.set(String(sid), String(node));
  }
  return nodeBySid;
}
