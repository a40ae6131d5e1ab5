import { compareNatural } from '../../base/text.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import type { PlacementExplanation } from '../../contract/model/placementExplanation.ts';
import { TiedGuests } from '../ties/tiedGuests.ts';
import { choiceDoubts } from './choiceDoubts.ts';
import { type ClusterPicture, isIgnored } from './clusterPicture.ts';
import { type ConsideredSource, consideredRules } from './consideredRules.ts';
import { ForeseenRound, usableNodes } from './foreseenRound.ts';
import { judgeNodes, type Narrowed, narrow, nodeSource, titleOf } from './judgedNodes.ts';
import { isInMaintenance, isUnderway } from './maintenanceState.ts';
import { isPlacementUnread, unreadInputs } from './missingInputs.ts';
import { failbackUnreported, reportedFailback } from './reportedFailback.ts';
import { loadDoubts } from './reportedLoad.ts';
import { reportedServices } from './reportedServices.ts';
import { whyStuck } from './ruleWords.ts';
import { settle } from './settle.ts';

/**
 * Why an HA resource is where it is: rules and groups with their priorities, what is left of every node, what the manager
 * would do in its next round, and what would make the resource move. What was not reported is named and never guessed.
 */
export function explainPlacement(reported: ClusterPicture, sid: string): PlacementExplanation {
  const picture = {
    ...reported,
    resources: reported.resources.filter(({ configured }) => configured !== false),
  };
  const { cluster } = picture;
  const gaps = unreadInputs(picture);
  const unknowns = [...gaps, ...choiceDoubts(picture)];
  const resource = picture.resources.find((candidate) => candidate.sid === sid);
  const round = new ForeseenRound(reportedServices(picture), usableNodes(picture));
  const narrowed = narrow(round, sid);
  const head = {
    cluster: cluster.key,
    sid,
    name: resource?.name ?? null,
    node: resource?.node ?? null,
    scheduler: cluster.master.scheduler,
    failback: resource === undefined ? null : reportedFailback(resource, picture.groups),
  };
  const sources = resource === undefined ? [] : consideredRules(picture, round, sid);
  const isUnread = isPlacementUnread(picture);
  const isUnclear = round.reported.unclear.has(sid);
  if (resource !== undefined && isIgnored(resource))
    return {
      ...head,
      answer: `${sid} is where somebody put it: HA is set to ignore it.`,
      movement: 'stays',
      outlook: [],
      best: null,
      rules: sources.map(({ shown }) => shown),
      nodes: [],
      isExact: unknowns.length === 0,
      unknowns,
    };
  if (resource === undefined || narrowed === null || isUnclear || isUnread) {
    const why =
      resource === undefined
        ? `HA does not manage ${sid}, as far as reported.`
        : isUnread
          ? `Why ${sid} is there is not known: rules or groups were never read.`
          : isUnclear
            ? `Why ${sid} is there is not known: what a rule or group asks for was not understood.`
            : `Why ${sid} is there is not known: its state or node was not reported.`;
    return {
      ...head,
      answer: why,
      movement: 'unknown',
      outlook: [],
      best: null,
      rules: sources.map(({ shown }) => shown),
      nodes: [],
      isExact: false,
      unknowns,
    };
  }
  const facts: Facts = { picture, round, resource, narrowed, sources };
  const best = bestNode(facts);
  if (best.isUnknown)
    unknowns.push(`Which of ${narrowed.candidates.join(', ')} is the best now is not known.`);
  const { answer, movement, outlook } = movementOf(facts);
  return {
    ...head,
    // What was not read may forbid or demand a move, so nobody can promise one or rule it out.
    ...(gaps.length > 0
      ? { answer: `As far as known: ${answer}`, movement: 'unknown', outlook: [] }
      : { answer, movement, outlook }),
    best: best.node,
    rules: sources.map(({ shown }) => shown),
    nodes: judgeNodes(picture, round, sid, narrowed, sources),
    isExact: unknowns.length === 0,
    unknowns,
  };
}

interface Facts {
  readonly picture: ClusterPicture;
  readonly round: ForeseenRound;
  readonly resource: HaResource;
  readonly narrowed: Narrowed;
  readonly sources: readonly ConsideredSource[];
}

/** Where it would go if it ran nowhere yet. Where load is not reported in full, several candidates leave it open. */
function bestNode({ picture, round, resource: { sid }, narrowed }: Facts): {
  readonly node: string | null;
  readonly isUnknown: boolean;
} {
  const { candidates } = narrowed;
  if (candidates.length > 1 && loadDoubts(picture).length > 0) return { node: null, isUnknown: true };
  const record = round.records[sid];
  if (record === undefined) return { node: null, isUnknown: true };
  // It must not count for the node it is on.
  round.set(sid, { ...record, state: 'request_start' });
  const node = round.select(sid, 'best-score');
  round.set(sid, record);
  return { node, isUnknown: false };
}

type Movement = Pick<PlacementExplanation, 'answer' | 'movement' | 'outlook'>;

function movementOf(facts: Facts): Movement {
  const { picture, resource } = facts;
  const { sid, node, crmState } = resource;
  const here = node ?? 'its node';
  const rests = (answer: string, ...outlook: string[]): Movement => ({ answer, movement: 'stays', outlook });
  if (isUnderway(resource))
    return {
      answer: `${sid} is moving from ${here} to ${resource.target ?? 'another node'} now.`,
      movement: 'moves',
      outlook: [],
    };
  switch (crmState) {
    case 'error':
      return rests(
        `${sid} is on ${here} because HA gave up on it there.`,
        'HA leaves it alone until somebody disables it and starts it again.',
      );
    case 'freeze':
      return rests(
        `${sid} is frozen on ${here}, so HA leaves it there.`,
        'HA takes it up again when the node is back or HA is armed.',
      );
    case 'stopped':
    case 'request_stop':
      return rests(`${sid} is on ${here} because it was there when it was stopped.`, whileStopped(resource));
    case 'fence':
      return {
        answer: `${here} is lost, so ${sid} waits until that node is certainly off.`,
        movement: 'later',
        outlook: [],
      };
    case 'recovery':
      return recovering(facts);
    default:
  }
  if (resource.requestState !== 'started' && resource.requestState !== 'enabled')
    return resource.requestState === null
      ? { answer: `The request state of ${sid} was not reported.`, movement: 'unknown', outlook: [] }
      : rests(`The request state of ${sid} is ${resource.requestState}, so HA does not move it.`);
  const reason = whyHere(facts);
  const standstill = whyNothingMoves(picture);
  if (standstill !== null)
    return { answer: reason, movement: standstill.movement, outlook: [standstill.text] };
  const { round: settled } = settle(picture);
  const target = settled.records[sid]?.node ?? null;
  const outlook = target === node ? whatWouldMoveIt(facts) : [];
  if ((target !== node || outlook.length > 0) && hangsOnFailback(facts))
    return { answer: reason, movement: 'unknown', outlook: [failbackUnreported] };
  if (target !== null && target !== node) {
    const { can, why } = new TiedGuests(picture).move(sid, target);
    if (can === false) return rests(reason, `HA wants it on ${target}, but it cannot move there: ${why}.`);
    return {
      answer: reason,
      movement: 'moves',
      outlook: [
        `HA moves it to ${byLoad(facts, settled) ?? target} in its next round, in about 10 s.`,
        ...(can === null ? [`Whether it can move there is not known: ${why}.`] : []),
      ],
    };
  }
  return { answer: reason, movement: outlook.length > 0 ? 'later' : 'stays', outlook };
}

/** What becomes of the place of a stopped resource: one that is disabled is not even recovered (HA manager, `state`). */
function whileStopped({ requestState }: HaResource): string {
  switch (requestState) {
    case 'disabled':
      return 'HA does not place what is disabled, not even if its node dies.';
    case 'started':
    case 'enabled':
      return 'HA is about to start it, and its rules decide then whether it stays there.';
    default:
      return 'HA does not place what is stopped; it is placed anew only if its node dies.';
  }
}

/** Whether only failback decides if it leaves the node it is on, and nobody reported whether that is on. */
function hangsOnFailback({ picture, round, resource, narrowed }: Facts): boolean {
  const here = resource.node ?? '';
  return (
    reportedFailback(resource, picture.groups) === null &&
    round.usable.includes(here) &&
    narrowed.choice.allowed.includes(here)
  );
}

/** Where load is not reported in full, nobody outside can tell which of several nodes HA takes; `null` where it is known. */
function byLoad({ picture, resource }: Facts, round: ForeseenRound): string | null {
  if (loadDoubts(picture).length === 0) return null;
  const candidates = narrow(round, resource.sid)?.candidates ?? [];
  return candidates.length > 1 ? `one of ${candidates.join(', ')}` : null;
}

function recovering({ picture, round, resource: { sid, node }, narrowed }: Facts): Movement {
  return narrowed.candidates.length === 0
    ? {
        answer: `${sid} finds no node. ${whyStuck(picture, sid, round)}`,
        movement: 'later',
        outlook: ['HA tries again in every round, about every 10 s.'],
      }
    : {
        answer: `${node ?? 'Its node'} failed, and HA places ${sid} anew now.`,
        movement: 'moves',
        outlook: [],
      };
}

function whyNothingMoves({ cluster }: ClusterPicture): {
  readonly movement: 'stays' | 'unknown';
  readonly text: string;
} | null {
  const { quorum, fencing } = cluster;
  if (quorum.state === 'notQuorate') return { movement: 'stays', text: 'Without quorum HA moves nothing.' };
  if (quorum.state !== 'quorate')
    return {
      movement: 'unknown',
      text: 'Whether the cluster is quorate is not known, so nobody can say what HA does.',
    };
  if (fencing.state === 'disarmed' || fencing.state === 'disarming')
    return { movement: 'stays', text: 'HA is disarmed and moves nothing before it is armed again.' };
  return null;
}

/** The sentence that answers: what of the rules, or what else, keeps it on its node. */
function whyHere({ picture, round, resource, narrowed, sources }: Facts): string {
  const { sid } = resource;
  const here = resource.node ?? '';
  const { choice, affinity, candidates } = narrowed;
  const node = picture.nodes.find(({ name }) => name === here);
  const source = nodeSource(sources);
  const named =
    source === undefined ? 'its rule' : titleOf(source).replace(/^./, (first) => first.toLowerCase());
  if (node === undefined || !round.usable.includes(here)) {
    if (node !== undefined && isInMaintenance(node) === true && node.online === true)
      return candidates.length === 0
        ? `${sid} is still on ${here}, which is in maintenance, because it finds no other node. ${whyStuck(picture, sid, round)}`
        : `${sid} is still on ${here}, which is in maintenance.`;
    return `${sid} was on ${here} when that node was last usable.`;
  }
  if (candidates.includes(here)) {
    if (candidates.length > 1)
      return `${sid} is on ${here} because it already runs there; ${listed(candidates)} would all do, and HA does not move it for load alone.`;
    if (round.usable.length === 1) return `${sid} is on ${here} because no other node can be used.`;
    const near = [...(round.rules.together.get(sid) ?? [])].filter(
      (other) => round.usage.used(other).current === here,
    );
    if (near.length > 0 && choice.preferred.length > 1)
      return `${sid} is on ${here} because it is kept together with ${near.join(', ')}.`;
    if (choice.allowed.length === 1)
      return `${sid} is on ${here} because ${named} allows no other node that can be used.`;
    if (choice.preferred.length === 1) return `${sid} is on ${here} because ${named} prefers that node.`;
    return `${sid} is on ${here} because it is kept apart from what runs on the other nodes.`;
  }
  if (candidates.length === 0)
    return `${sid} is on ${here} against its rules, because no node fits. ${whyStuck(picture, sid, round)}`;
  if (!choice.allowed.includes(here)) return `${sid} is on ${here} against ${named}.`;
  if (affinity.separate.has(here))
    return `${sid} is on ${here} against a rule that keeps it apart from what runs there.`;
  return reportedFailback(resource, picture.groups) === false
    ? `${sid} stays on ${here} because failback is off, although ${listed(candidates)} would be better.`
    : `${sid} is on ${here} although ${listed(candidates)} would be better.`;
}

/** Which node, once it can be used again, would draw the resource to it; tried with the manager's own rounds. */
function whatWouldMoveIt(facts: Facts): string[] {
  const { picture, round, resource, narrowed } = facts;
  const { sid, node: here } = resource;
  const outlook: string[] = [];
  for (const node of [...picture.nodes].sort((a, b) => compareNatural(a.name, b.name))) {
    if (round.usable.includes(node.name) || node.name === here) continue;
    const { round: then } = settle(withNode(picture, node.name));
    if (then.records[sid]?.node !== node.name || byLoad(facts, then) !== null) continue;
    outlook.push(
      isInMaintenance(node) === true
        ? `It goes to ${node.name} when that node leaves maintenance.`
        : `It goes to ${node.name} when that node is online again.`,
    );
  }
  if (
    here !== null &&
    reportedFailback(resource, picture.groups) === false &&
    !narrowed.candidates.includes(here)
  )
    outlook.push('It moves only by hand, or when its node fails or goes into maintenance.');
  return outlook;
}

/** The picture with one more node in service. */
function withNode(picture: ClusterPicture, name: string): ClusterPicture {
  return {
    ...picture,
    nodes: picture.nodes.map((node) =>
      node.name === name ? { ...node, online: true, haState: 'online' } : node,
    ),
  };
}

function listed(names: readonly string[]): string {
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}
