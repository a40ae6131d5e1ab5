import type { HaResource } from '../../contract/model/placement.ts';
import type { FatedResource } from '../../contract/model/whatIf.ts';
import { byCodeUnit, type ServiceRecord } from '../haRecords.ts';
import { type ClusterPicture, isIgnored } from './clusterPicture.ts';
import { ForeseenRound, usableNodes } from './foreseenRound.ts';
import { isToRun } from './maintenanceState.ts';
import { failbackUnreported } from './reportedFailback.ts';
import type { ReportedServices } from './reportedServices.ts';
import { whyStuck } from './ruleWords.ts';
import { playRounds } from './settle.ts';

/** Where the manager puts everything, with the round at the end. */
export interface PlacedAnew {
  /** In order of their ids; whatever is left out stays where it runs. */
  readonly fates: readonly FatedResource[];
  readonly round: ForeseenRound;
  /** What decides about places but depends on how long things take, a sentence each. */
  readonly doubts: readonly string[];
}

/**
 * Plays what the manager does when nodes die: until they are surely off, everything else follows its rules without them; then
 * what was on them is placed anew, with what still waits on nodes that were lost before.
 *
 * @param services what the picture reports of them.
 * @param lost names of the nodes that die.
 */
export function placeAll(
  reported: ClusterPicture,
  services: ReportedServices,
  lost: ReadonlySet<string>,
): PlacedAnew {
  const picture: ClusterPicture = {
    ...reported,
    nodes: reported.nodes.map((node) => (lost.has(node.name) ? { ...node, online: false } : node)),
  };
  const round = new ForeseenRound(services, usableNodes(picture));
  const restsFirst = playRounds(round, picture);
  const hasMoved = round.restless.some((sid) => round.records[sid]?.node !== services.records[sid]?.node);
  const waiting = recovered(picture, round);
  const fenced = waiting.filter(({ record }) => record.state !== 'recovery');
  for (const { sid, record } of waiting) round.set(sid, { ...record, state: 'recovery' });
  const restsThen = playRounds(round, picture);
  const placed = new Set(waiting.map(({ sid }) => sid));
  const restless = new Set(round.restless);
  const isMasterLost = lost.has(picture.cluster.master.node ?? '');
  const doubt = (isSo: boolean, text: string): string[] => (isSo ? [text] : []);
  return {
    round,
    fates: picture.resources
      .filter(({ sid }) => restless.has(sid) || services.records[sid] === undefined)
      .sort((a, b) => byCodeUnit(a.sid, b.sid))
      .map((resource) => fateOf(resource, { picture, round, lost, isPlacedAnew: placed.has(resource.sid) })),
    doubts: [
      ...doubt(
        !restsFirst || !restsThen,
        'Rules make resources move without end, so where they rest is not known.',
      ),
      ...doubt(
        hasMoved && waiting.length > 0,
        'What follows its rules may still be on its way when the rest is placed, which can change where it goes.',
      ),
      // A new master waits for all of them together.
      ...doubt(
        !isMasterLost && new Set(fenced.map(({ record }) => record.node)).size > 1,
        'Nodes that die together are fenced some seconds apart, which can change where resources go.',
      ),
    ],
  };
}

/** What on dead nodes the manager takes over: all but what it leaves alone in that state. */
function recovered(
  { nodes }: ClusterPicture,
  round: ForeseenRound,
): { readonly sid: string; readonly record: ServiceRecord }[] {
  const dead = new Map(
    nodes.filter(({ online }) => online === false).map(({ name, haState }) => [name, haState]),
  );
  return round.restless.flatMap((sid) => {
    const reported = round.records[sid];
    if (reported?.node === undefined || !dead.has(reported.node)) return [];
    const { target: _, ...record } = reported;
    const { state, node } = record;
    const isLeftAlone =
      state === 'error' ||
      state === 'freeze' ||
      // What is stopped on a node that was sent into maintenance waits for it.
      (state === 'stopped' &&
        (round.configs[sid]?.state === 'disabled' || dead.get(node ?? '') === 'maintenance'));
    return isLeftAlone ? [] : [{ sid, record }];
  });
}

interface After {
  readonly picture: ClusterPicture;
  readonly round: ForeseenRound;
  readonly lost: ReadonlySet<string>;
  readonly isPlacedAnew: boolean;
}

function fateOf(resource: HaResource, { picture, round, lost, isPlacedAnew }: After): FatedResource {
  const { sid, name, node } = resource;
  const head = { sid, name, from: node, to: null };
  const record = round.records[sid];
  if (record === undefined)
    return isIgnored(resource)
      ? { ...head, fate: 'stays', why: null }
      : { ...head, fate: 'unknown', why: 'Its state was not reported.' };
  const isLost = node !== null && lost.has(node);
  if (record.state === 'recovery') {
    if (!isLost) return { ...head, fate: 'stays', why: 'It waits for a new node already.' };
    if (isToRun(resource) === false)
      return { ...head, fate: 'stays', why: 'It is off, and no other node takes it over.' };
    return { ...head, fate: 'stuck', why: whyStuck(picture, sid, round) };
  }
  if (isPlacedAnew) {
    const isStarted = round.configs[sid]?.state === 'started';
    const to = record.node ?? null;
    return isStarted
      ? { ...head, fate: 'recovers', to, why: null }
      : { ...head, fate: 'takenOver', to, why: 'Its request state is not started, so it stays off there.' };
  }
  if (isLost) return { ...head, fate: 'stays', why: `HA leaves it alone: it is ${record.state}.` };
  if (record.node === node) return { ...head, fate: 'stays', why: null };
  const isLeaving = picture.nodes.some(({ name: at, haState }) => at === node && haState === 'maintenance');
  if (!isLeaving && round.reported.failbackUnreported.has(sid))
    return { ...head, fate: 'unknown', why: failbackUnreported };
  const why = isLeaving ? 'It leaves a node in maintenance.' : 'Its rules prefer that node then.';
  return { ...head, fate: 'moves', to: record.node ?? null, why };
}
