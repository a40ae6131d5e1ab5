import type { Guest } from '../../contract/model/guest.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import type { FatedResource, WhatIf } from '../../contract/model/whatIf.ts';
import { TiedGuests } from '../ties/tiedGuests.ts';
import { type ClusterPicture, isIgnored } from './clusterPicture.ts';
import { sidOf } from './guestIds.ts';
import { leftAlone } from './leftAlone.ts';
import { targetsAfter } from './loadAfter.ts';
import { isToRun } from './maintenanceState.ts';
import { isPlacementUnread, isWishReported, missingInputs } from './missingInputs.ts';
import { placeAll } from './placedAnew.ts';
import { isQuorateSide, quorumAfter } from './quorumAfter.ts';
import { type ReportedServices, reportedServices } from './reportedServices.ts';
import { brokenRules } from './ruleWords.ts';
import { startThere, startUnknowns } from './startThere.ts';
import { fenceS, timelineOf } from './timeline.ts';
import { unclearText } from './unclearRules.ts';
import { quorumLoss, withoutQuorum } from './withoutQuorum.ts';

/**
 * What happens when nodes of a cluster die: whether quorum holds, where HA brings each resource, what stays down. It is
 * what the HA manager would do with what the API reports; whatever is not reported is named and never guessed.
 *
 * @param lost names of nodes. Unknown names are named among the unknowns.
 */
export function whatIf(reported: ClusterPicture, lost: readonly string[]): WhatIf {
  return foreseeLosses(reported)(lost);
}

/** Reads a picture once and answers {@link whatIf} for one loss after the other. */
export function foreseeLosses(reported: ClusterPicture): (lost: readonly string[]) => WhatIf {
  const { cluster } = reported;
  const isSplit = isQuorateSide(reported);
  const picture: ClusterPicture = {
    ...reported,
    cluster: isSplit ? { ...cluster, quorum: { ...cluster.quorum, state: 'quorate' } } : cluster,
    // A resource that is being removed is nobody's to recover any more.
    resources: reported.resources.filter(({ configured }) => configured !== false),
  };
  const ignored = new Set(picture.resources.filter(isIgnored).map(({ sid }) => sid));
  const services = reportedServices(picture);
  const read: Read = {
    picture,
    services,
    ties: new TiedGuests(picture),
    missing: [
      ...(isSplit ? ['The network is split; this is what the side with quorum does.'] : []),
      ...missingInputs(picture),
      ...(picture.resources.length > 0 && picture.cluster.master.state === 'unknown'
        ? ['Which node is the HA master was not reported; when it dies, everything takes a minute longer.']
        : []),
    ],
    whyUnclear: whyUnclear(picture, services),
    unmanaged: picture.guests.filter(
      (guest) =>
        guest.status === 'running' && (guest.haManaged === 'notManaged' || ignored.has(sidOf(guest))),
    ),
    leftAlone: leftAlone(picture),
  };
  return (lost) => foresee(read, lost);
}

interface Read {
  readonly picture: ClusterPicture;
  readonly services: ReportedServices;
  readonly ties: TiedGuests;
  readonly missing: readonly string[];
  /** Why nobody can say where a resource goes; `null` where it can be said. */
  readonly whyUnclear: (sid: string) => string | null;
  /** Running guests that nobody starts again. */
  readonly unmanaged: readonly Guest[];
  /** Why HA starts a running resource nowhere else, by its id. */
  readonly leftAlone: ReadonlyMap<string, string>;
}

function foresee(read: Read, asked: readonly string[]): WhatIf {
  const { picture, services, ties, missing, unmanaged } = read;
  const gone = new Set(asked);
  const lost = [...gone];
  const strangers = lost.filter((name) => picture.nodes.every((node) => node.name !== name));
  const unknowns = [...strangers.map((name) => `The cluster has no node ${name}.`), ...missing];
  const quorum = quorumAfter(picture, gone);
  if (quorum.holds === null && strangers.length === 0)
    unknowns.push('Votes were not reported in full, so whether quorum holds is not known.');
  const { state: fencing } = picture.cluster.fencing;
  const isDisarmed = fencing === 'disarmed' || fencing === 'disarming';
  const loss = quorum.holds === false ? quorumLoss(picture, gone) : null;
  if (loss !== null && loss.unsure.size > 0)
    unknowns.push(`Whether ${[...loss.unsure].join(', ')} would reset without quorum was not reported.`);
  const placed = quorum.holds === true && !isDisarmed ? placeAll(picture, services, gone) : null;
  const down = new Set([...gone, ...(loss?.resets ?? [])]);
  const fates = (
    placed !== null
      ? startThere({ ...placed, fates: placed.fates.map((fated) => asFarAsReported(fated, read)) }, ties)
      : picture.resources.map((resource) =>
          loss !== null
            ? withoutQuorum(resource, gone, loss)
            : quorum.holds === null
              ? unforeseen(resource)
              : whileDisarmed(resource, gone),
        )
  )
    .map((fated) => stopsWithNode(fated, down, read))
    .filter(({ fate }) => fate !== 'stays');
  unknowns.push(...(placed?.doubts ?? []), ...startUnknowns(fates, ties));
  return {
    cluster: picture.cluster.key,
    lost,
    isExact: unknowns.length === 0,
    unknowns,
    quorum,
    resets: [...(loss?.resets ?? [])].map((node) => ({ node, atS: fenceS })),
    resources: fates,
    staying: picture.resources.length - fates.length,
    unmanaged: unmanaged
      .filter(({ node }) => node !== null && down.has(node))
      .map(({ vmid, name, node, kind }) => ({ vmid, name, node, kind })),
    targets: targetsAfter(picture.nodes, ties.guestOf, down, fates),
    brokenRules: quorum.holds === true ? brokenRules(picture, fates, services.leftOut) : [],
    timeline: timelineOf({
      lost,
      off: picture.nodes.flatMap(({ name, online }) => (gone.has(name) && online === false ? [name] : [])),
      quorum,
      isMasterLost: gone.has(picture.cluster.master.node ?? ''),
      resets: [...(loss?.resets ?? [])],
      isDisarmed,
      fates,
    }),
  };
}

function whyUnclear(picture: ClusterPicture, { unclear }: ReportedServices): (sid: string) => string | null {
  const isUnread = isPlacementUnread(picture);
  const unreported = new Set(picture.resources.filter((one) => !isWishReported(one)).map(({ sid }) => sid));
  return (sid) => {
    if (isUnread) return 'Rules or groups were never read.';
    if (unclear.has(sid)) return unclearText;
    return unreported.has(sid) ? 'Its request state was not reported.' : null;
  };
}

/** A place that hangs on something nobody could read is no place to tell; that there is none is a warning all the same. */
function asFarAsReported(fated: FatedResource, read: Read): FatedResource {
  if (fated.fate === 'stays' || fated.fate === 'stuck') return fated;
  const why = read.whyUnclear(fated.sid);
  return why === null ? fated : { ...fated, fate: 'unknown', to: null, why };
}

/** What HA leaves alone is down with its node, if it ran. */
function stopsWithNode(fated: FatedResource, down: ReadonlySet<string>, read: Read): FatedResource {
  const why =
    fated.fate === 'stays' && down.has(fated.from ?? '') ? read.leftAlone.get(fated.sid) : undefined;
  return why === undefined ? fated : { ...fated, fate: 'down', why };
}

function unforeseen({ sid, name, node }: HaResource): FatedResource {
  return { sid, name, from: node, fate: 'unknown', to: null, why: 'Whether quorum holds is not known.' };
}

function whileDisarmed(resource: HaResource, gone: ReadonlySet<string>): FatedResource {
  const { sid, name, node } = resource;
  if (node === null || !gone.has(node) || isToRun(resource) === false)
    return { sid, name, from: node, fate: 'stays', to: null, why: null };
  const why = 'HA is disarmed: nobody starts it elsewhere before HA is armed again.';
  return { sid, name, from: node, fate: 'waits', to: null, why };
}
