import type { Guest } from '../../contract/model/guest.ts';
import type { LoadFigures } from '../haEnvironment.ts';
import { byCodeUnit } from '../haRecords.ts';
import { type ClusterPicture, isIgnored } from './clusterPicture.ts';
import { guestsBySid } from './guestIds.ts';

/**
 * What the load schedulers ask for, as the API reports it: cores and memory of nodes, the size of guests and what they use
 * now. What was not reported is absent; a running service without figures counts as using nothing. Guests are looked at with
 * the first question.
 */
export function loadFigures({ nodes, guests }: ClusterPicture): LoadFigures {
  const guestOf = (sid: string): Guest | undefined => guestsBySid(guests).get(sid);
  return {
    capacityOf: (name) => {
      const node = nodes.find((candidate) => candidate.name === name);
      return { maxcpu: node?.maxCpu ?? null, maxmem: node?.maxMemoryBytes ?? null };
    },
    staticStatsOf: (sid) => {
      const { maxCpu = null, maxMemoryBytes = null } = guestOf(sid) ?? {};
      return maxCpu === null || maxMemoryBytes === null ? {} : { maxcpu: maxCpu, maxmem: maxMemoryBytes };
    },
    dynamicStatsOf: (sid) => {
      const { cpuRatio, maxCpu, memoryBytes } = guestOf(sid) ?? {};
      return { cpu: (cpuRatio ?? 0) * (maxCpu ?? 0), mem: memoryBytes ?? 0 };
    },
    isRunning: (sid, node) => {
      const guest = guestOf(sid);
      return guest?.status === 'running' && guest.node === node;
    },
    err: () => undefined,
    warn: () => undefined,
  };
}

/** Why nodes cannot be compared by load just as HA does it, a sentence each; none: the comparison is HA's own. */
export function loadDoubts(picture: ClusterPicture): string[] {
  const { scheduler } = picture.cluster.master;
  if (picture.resources.length === 0) return [];
  switch (scheduler) {
    case 'basic':
      return [];
    case 'unknown':
      return ['How HA compares nodes was not reported, so they are compared by count of HA resources.'];
    case 'static':
      return [...nodeDoubts(picture), ...guestDoubts(picture)];
    case 'dynamic':
      return [
        'HA compares nodes by what guests use at that moment; the figures of now, which are rounded, stand in for it.',
        ...nodeDoubts(picture),
        ...guestDoubts(picture),
      ];
  }
}

function nodeDoubts({ nodes, cluster }: ClusterPicture): string[] {
  const silent = nodes
    .filter(
      ({ online, maxCpu, maxMemoryBytes }) => online === true && (maxCpu === null || maxMemoryBytes === null),
    )
    .map(({ name }) => name)
    .sort(byCodeUnit);
  if (silent.length === 0) return [];
  const instead =
    cluster.master.scheduler === 'static'
      ? 'nodes are compared by count instead'
      : 'its size is assumed as HA does';
  return [`How many cores and how much memory ${silent.join(', ')} has was not reported, so ${instead}.`];
}

function guestDoubts({ nodes, guests, resources }: ClusterPicture): string[] {
  const known = guestsBySid(guests);
  const cores = new Map(nodes.map(({ name, maxCpu }) => [name, maxCpu]));
  const areCoresAlike = new Set(cores.values()).size <= 1;
  let silent = 0;
  let unlimited = 0;
  for (const resource of resources) {
    if (isIgnored(resource)) continue;
    const guest = known.get(resource.sid);
    if (guest === undefined || guest.maxCpu === null || guest.maxMemoryBytes === null) silent += 1;
    else if (!areCoresAlike && mayBeUnlimited(guest, cores)) unlimited += 1;
  }
  return [
    ...(silent === 0
      ? []
      : [
          `How large ${silent} HA ${silent === 1 ? 'resource is' : 'resources are'} was not reported, so ${silent === 1 ? 'it counts' : 'they count'} as using nothing.`,
        ]),
    ...(unlimited === 0
      ? []
      : [
          `Whether ${unlimited} ${unlimited === 1 ? 'container is' : 'containers are'} limited in cores is not known, because ${unlimited === 1 ? 'it shows' : 'they show'} as many as ${unlimited === 1 ? 'its node' : 'their nodes'} have.`,
        ]),
  ];
}

/**
 * Proxmox shows a container without limit with every core of its node, while the scheduler takes it for every core of the
 * node that it would come to.
 */
function mayBeUnlimited({ kind, node, maxCpu }: Guest, cores: ReadonlyMap<string, number | null>): boolean {
  return kind === 'lxc' && (node === null || maxCpu === (cores.get(node) ?? maxCpu));
}
