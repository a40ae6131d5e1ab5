import type { ServiceRecord } from '../haRecords.ts';
import type { ClusterPicture } from './clusterPicture.ts';
import { ForeseenRound, usableNodes } from './foreseenRound.ts';
import { reportedServices } from './reportedServices.ts';

/** Rounds after which moves that chase each other are given up; a drain takes two to four. */
const mostRounds = 20;

/** Where everything comes to rest. */
export interface Settled {
  /** The round at the end, with every service where it came to rest. */
  readonly round: ForeseenRound;
  /** False when rules made services move without end. */
  readonly isAtRest: boolean;
}

/** Plays the manager's rounds after a node was put in maintenance. */
export function drain(picture: ClusterPicture, node: string): Settled {
  return settle({
    ...picture,
    nodes: picture.nodes.map((member) =>
      member.name === node && member.online === true ? { ...member, haState: 'maintenance' } : member,
    ),
  });
}

/** Plays the manager's rounds on a picture until nothing moves. */
export function settle(picture: ClusterPicture): Settled {
  const round = new ForeseenRound(reportedServices(picture), usableNodes(picture));
  return { round, isAtRest: playRounds(round, picture) };
}

/**
 * Plays the manager's rounds until nothing moves: in order of their ids, services leave nodes in maintenance for the node
 * that placement gives them, those elsewhere go where rules want them, and those in recovery are placed anew; what a local
 * manager works on is done by the next round. A started service remembers the node in maintenance that it left. What needs
 * a fence first is left where it is.
 *
 * @returns whether everything came to rest.
 */
export function playRounds(round: ForeseenRound, { nodes }: Pick<ClusterPicture, 'nodes'>): boolean {
  const alive = nodes.filter(({ online }) => online === true);
  const members: Members = {
    alive: new Set(alive.map(({ name }) => name)),
    leaving: new Set(alive.filter(({ haState }) => haState === 'maintenance').map(({ name }) => name)),
  };
  const { restless } = round;
  // One that is about to start is started where it is first.
  for (const sid of restless) {
    const record = round.records[sid];
    if (record?.state === 'request_start') round.set(sid, { ...record, state: 'started' });
  }
  for (let count = 0; count < mostRounds; count += 1) {
    const done = new Set(restless.filter((sid) => isWorkedOn(round.records[sid], members)));
    let isChanged = false;
    for (let again = true; again; isChanged ||= again) {
      again = false;
      for (const sid of restless) if (step(round, sid, members, done)) again = true;
    }
    if (!isChanged) return true;
  }
  return false;
}

/** Names of nodes that are there, and of those that are in maintenance. */
interface Members {
  readonly alive: ReadonlySet<string>;
  readonly leaving: ReadonlySet<string>;
}

/** Whether the local manager of its node moves or stops a service. */
function isWorkedOn(record: ServiceRecord | undefined, { alive }: Members): boolean {
  if (record?.node === undefined || !alive.has(record.node)) return false;
  return record.target !== undefined || record.state === 'request_stop';
}

/** One service in one pass, as the manager processes it. */
function step(round: ForeseenRound, sid: string, members: Members, done: Set<string>): boolean {
  const record = round.records[sid];
  if (record?.node === undefined) return false;
  if (isWorkedOn(record, members)) {
    if (!done.delete(sid)) return false;
    round.set(sid, afterWork(record, members));
    return true;
  }
  const isWanted = round.configs[sid]?.state === 'started';
  if (record.state === 'recovery') {
    const node = round.select(sid, 'best-score');
    if (node === null) return false;
    // It is not running there yet, which counts where HA looks at what runs.
    const { running: _, ...rest } = record;
    round.set(sid, { ...rest, node, state: isWanted ? 'started' : 'request_stop' });
    return true;
  }
  return record.state === 'started' && isWanted && moves(round, sid, record, members);
}

/** A move to a node that is gone ends where it began. */
function afterWork({ target, ...record }: ServiceRecord, { alive }: Members): ServiceRecord {
  if (target === undefined) return { ...record, state: 'stopped' };
  return { ...record, state: 'started', ...(alive.has(target) ? { node: target } : {}) };
}

/** Sends a running service to the node that placement gives it, if that is another. */
function moves(round: ForeseenRound, sid: string, record: ServiceRecord, { leaving }: Members): boolean {
  const { node = '' } = record;
  const isLeaving = leaving.has(node);
  if (!isLeaving && (round.isUnbound(sid, record) || !round.usable.includes(node))) return false;
  const present: ServiceRecord = isLeaving ? { ...record, maintenance_node: node } : record;
  round.set(sid, present);
  const target = round.select(sid, 'none');
  if (target === null || target === node) return false;
  const { maintenance_node: home, ...rest } = present;
  const forgets = home === target || home !== node;
  round.set(sid, {
    ...rest,
    ...(home === undefined || forgets ? {} : { maintenance_node: home }),
    state: 'migrate',
    target,
  });
  return true;
}
