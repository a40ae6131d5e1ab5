import type { LoadFigures } from '../haEnvironment.ts';
import { byCodeUnit, type ServiceConfig, type ServiceRecord } from '../haRecords.ts';
import { readRules, rulesOfGroups } from '../rules/affinityRules.ts';
import { findBadRules } from '../rules/checkRules.ts';
import { type CompiledRules, compileFeasible } from '../rules/compileRules.ts';
import { type ClusterPicture, configOf, isRefused, recordOf, sectionsOf } from './clusterPicture.ts';
import { reportedFailback } from './reportedFailback.ts';
import { loadFigures } from './reportedLoad.ts';
import { tiedTo, unclearRules } from './unclearRules.ts';

/** What every question about a picture begins with, whichever nodes are there: read once for all of them. */
export interface ReportedServices {
  /** Services whose state and node were reported, in the order in which the manager processes them. */
  readonly sids: readonly string[];
  readonly records: Readonly<Record<string, ServiceRecord>>;
  readonly configs: Readonly<Record<string, ServiceConfig>>;
  readonly rules: CompiledRules;
  /** Ids of rules that HA leaves out, as Proxmox says or because they contradict each other; a group's is that of its rule. */
  readonly leftOut: ReadonlySet<string>;
  /** Resources whose place hangs on a rule or group that is not understood. */
  readonly unclear: ReadonlySet<string>;
  /** Services that a rule names, or that are kept with or from one it names. */
  readonly bound: ReadonlySet<string>;
  /** Services of which nobody reported whether they go to a better node by themselves; they are taken as if they did. */
  readonly failbackUnreported: ReadonlySet<string>;
  /** Services of which nobody reported on how many other nodes HA tries to start them. */
  readonly relocationsUnreported: ReadonlySet<string>;
  readonly scheduler: ClusterPicture['cluster']['master']['scheduler'];
  readonly figures: LoadFigures;
}

export function reportedServices(picture: ClusterPicture): ReportedServices {
  const { scheduler } = picture.cluster.master;
  const figures = loadFigures(picture);
  const records: Record<string, ServiceRecord> = {};
  const configs: Record<string, ServiceConfig> = {};
  const failbackUnreported = new Set<string>();
  const relocationsUnreported = new Set<string>();
  for (const resource of picture.resources) {
    const { sid } = resource;
    const failback = reportedFailback(resource, picture.groups);
    if (failback === null) failbackUnreported.add(sid);
    if (resource.maxRelocate === null) relocationsUnreported.add(sid);
    configs[sid] = { ...configOf(resource), failback: failback ?? true };
    const record = recordOf(resource);
    if (record === null) continue;
    const isRunning =
      scheduler !== 'basic' && record.state === 'started' && figures.isRunning(sid, record.node ?? '');
    records[sid] = isRunning ? { ...record, running: 1 } : record;
  }
  const sections = sectionsOf(picture);
  const refused = new Set(picture.rules.filter(isRefused).map(({ name }) => name));
  const all = [...readRules(sections.rules), ...rulesOfGroups(sections.groups, configs)];
  const counted = all.filter(({ id }) => !refused.has(id));
  const bad = findBadRules(counted, picture.nodes.length);
  const rules = compileFeasible(
    counted.filter((rule) => !bad.has(rule)),
    picture.nodes.map(({ name }) => name),
  );
  return {
    sids: Object.keys(records).sort(byCodeUnit),
    records,
    configs,
    rules,
    leftOut: new Set([...refused, ...[...bad].map(({ id }) => id)]),
    unclear: tiedTo(
      unclearRules(picture).flatMap(({ sids }) => sids),
      all,
    ),
    bound: new Set([...rules.nodes.keys(), ...rules.together.keys(), ...rules.apart.keys()]),
    failbackUnreported,
    relocationsUnreported,
    scheduler,
    figures,
  };
}
