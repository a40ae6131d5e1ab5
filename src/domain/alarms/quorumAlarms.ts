import { firstNames, plural } from '../../base/format.ts';
import { compareNatural } from '../../base/text.ts';
import type { Quorum } from '../../contract/model/cluster.ts';
import type { ActionButton } from '../../contract/panels.ts';
import { restartsElsewhere } from '../states/haResourceStates.ts';
import { marginText } from '../states/quorumStates.ts';
import { isProblemTone } from '../states/states.ts';
import { nameText, resourceLabel } from '../text/labels.ts';
import { verbButton } from '../text/verbButton.ts';
import { type Alarm, type AlarmGuest, clusterAlarm, saidBy } from './alarm.ts';
import type { ClusterScene } from './clusterScene.ts';
import { byNumber, namesOf } from './guestNames.ts';
import { lossSentence } from './lossWords.ts';
import { lostGuests } from './lostGuests.ts';

/** Quorum that is lost, or seen differently from different nodes. It is reported however old the rest of the picture is. */
export function quorumAlarms(scene: ClusterScene): Alarm[] {
  if (!scene.context.badQuorumIsCurrent) return [];
  return [scene.entry.record.quorum.state === 'split' ? splitAlarm(scene) : lossAlarm(scene)];
}

function splitAlarm(scene: ClusterScene): Alarm {
  const { source, entry, context } = scene;
  const side = (isQuorate: boolean): string[] => [
    ...new Set(
      entry.record.quorum.views
        .filter(({ quorate }) => quorate === isQuorate)
        .map(({ node, endpoint }) => node ?? endpoint),
    ),
  ];
  const [minority, majority] = [side(false), side(true)];
  // Only nodes with an address have a view. The quorate side knows who else is missing.
  const missing =
    context.lastKnown === null ? source.lostNodes(entry.id).filter((node) => !minority.includes(node)) : [];
  const unseen = missing.length === 0 ? '' : ` Out of sight too: ${nodesText(missing)}.`;
  const guests = guestsOn(scene, [...minority, ...missing]);
  const common = { ...saidBy(context.quorum), kind: 'splitView', what: 'network split' } as const;
  if (minority.length === 0 || majority.length === 0) return clusterAlarm(entry, common);
  return clusterAlarm(entry, {
    ...common,
    cost: `${guests.length === 0 ? nodesText(minority) : plural(guests.length, 'guest')} cut off`,
    meaning: `${nodesText(minority)} ${minority.length === 1 ? 'is' : 'are'} up without quorum; the side of ${nodesText(majority)} has it.${unseen}${resetText(scene, minority)}${recoveryText(scene, [...guardedNodes(scene, minority), ...missing])}`,
    guests,
  });
}

/** What the quorate side does about the guests of these nodes; empty until it counts them as lost. */
function recoveryText(scene: ClusterScene, nodes: readonly string[]): string {
  if (scene.context.lastKnown !== null) return '';
  const lost = lostGuests(scene, nodes);
  return lost.down.length + lost.moved.all === 0 ? '' : ` ${lossSentence(lost, scene.nowMs)}`;
}

function lossAlarm(scene: ClusterScene): Alarm {
  const { source, entry, context } = scene;
  const { quorum } = entry.record;
  const lost = source.lostNodes(entry.id);
  const present = [...source.index(entry.id).ids.node]
    .flatMap((id) => source.node(id)?.name ?? [])
    .filter((name) => !lost.includes(name));
  const atRisk = [
    ...haGuests(source, entry.id),
    ...guestsOn(scene, [...lost, ...guardedNodes(scene, present)]),
  ];
  const guests = [...new Map(atRisk.map((guest) => [guest.id, guest])).values()].sort(byNumber);
  const unseenGuests = guestsOn(scene, lost).length;
  const unseen =
    lost.length === 0
      ? ''
      : ` Out of sight: ${nodesText(lost)}${unseenGuests === 0 ? '' : `, with ${plural(unseenGuests, 'guest')} that may be down already`}.`;
  const refused = refusedSides(quorum);
  return clusterAlarm(entry, {
    ...saidBy(context.quorum),
    ...(refused === null ? {} : { nextStep: refused.nextStep }),
    kind: 'quorumLost',
    what: context.quorum.label,
    cost: guests.length === 0 ? 'no changes possible' : `${plural(guests.length, 'guest')} at risk`,
    meaning: `${nameText(quorum.answeringNode ?? 'The answering node')} sees no majority: nothing can be changed or started.${unseen}${resetText(scene, present)}${refused?.doubt ?? ''}`,
    guests,
    actions: lost.length === 0 ? [] : [wakeButton(lost.map((name) => source.nodeId(entry.id, name)))],
  });
}

function nodesText(names: readonly string[]): string {
  return firstNames(
    [...names].sort(compareNatural).map((name) => nameText(name)),
    6,
  );
}

/** Guests on these nodes, unless they are known to be off. */
function guestsOn({ source, entry }: ClusterScene, nodes: readonly string[]): AlarmGuest[] {
  const ids = nodes.flatMap((node) => [...source.index(entry.id).guestsOn(node)]);
  return ids
    .flatMap((id) => {
      const guest = source.guest(id);
      return guest === undefined || guest.template || guest.status === 'stopped'
        ? []
        : [{ id, label: namesOf(guest).label }];
    })
    .sort(byNumber);
}

/** Those of the nodes that a watchdog resets without quorum: where the manager or an LRM is at work. */
function guardedNodes({ source, entry }: ClusterScene, nodes: readonly string[]): string[] {
  if (entry.record.fencing.state === 'disarmed') return [];
  const { master } = entry.record;
  return nodes.filter((node) => {
    const lrm = source.node(source.nodeId(entry.id, node))?.lrm;
    if (master.node === node && master.state === 'active') return true;
    return lrm?.watchdog === 'active' || lrm?.state === 'active' || source.index(entry.id).busyOn(node) !== 0;
  });
}

/** What becomes of these nodes without quorum. A reset stops the guests without HA too. */
function resetText(scene: ClusterScene, nodes: readonly string[]): string {
  if (scene.entry.record.fencing.state === 'disarmed') return '';
  const guarded = guardedNodes(scene, nodes);
  const count = guestsOn(scene, guarded).length;
  return count === 0
    ? ' Nodes with HA guests reset themselves after about 60 s without quorum.'
    : ` After about 60 s the watchdog resets ${nodesText(guarded)}, which stops ${plural(count, 'guest')}.`;
}

const refusedCertificate: ReadonlySet<string> = new Set(['tlsUntrusted', 'tlsFingerprintMismatch']);

/**
 * Nodes that answer and are not believed, or do not believe us: theirs may be the majority, and then the cluster runs on without
 * the node that was asked. `null` when there are none.
 */
function refusedSides({ views }: Quorum): { readonly doubt: string; readonly nextStep: string } | null {
  const nodesWhere = (isSo: (code: string) => boolean): string[] =>
    views.flatMap(({ node, endpoint, quorate, error }) =>
      quorate === null && error !== null && isSo(error.code) ? [nameText(node ?? endpoint)] : [],
    );
  const byUs = nodesWhere((code) => refusedCertificate.has(code));
  const byThem = nodesWhere((code) => code === 'unauthorized');
  if (byUs.length + byThem.length === 0) return null;
  const names = [...byUs, ...byThem].join(', ');
  return {
    doubt: ` Not asked: ${names}, where ${byUs.length > 0 ? 'the certificate' : 'the token'} is refused; the majority may be there.`,
    nextStep: `${byUs.length > 0 ? 'Review the certificate' : 'Enter a valid token'} for ${names} first: the cluster may run on there.`,
  };
}

/** Nodes that are off bring their votes back; one that runs takes no notice. */
function wakeButton(ids: readonly string[]): ActionButton {
  return {
    ...verbButton('wake_node', ids),
    label: ids.length === 1 ? 'Wake Node' : `Wake ${ids.length} Nodes`,
  };
}

/** HA resources that are to run: their nodes reset themselves without quorum, and nobody starts them elsewhere. */
function haGuests(source: ClusterScene['source'], clusterId: string): AlarmGuest[] {
  return [...source.index(clusterId).ids.ha].flatMap((id) => {
    const resource = source.resource(id);
    if (resource === undefined || resource.vmid === null || !restartsElsewhere(resource)) return [];
    return [{ id: source.guestId(clusterId, resource.vmid), label: resourceLabel(resource) }];
  });
}

/** Votes that are missing while quorum holds. */
export function voteAlarms({ entry, context, hasLostNodes }: ClusterScene): Alarm[] {
  const { quorum, device } = context;
  const { margin, state, votes, expectedVotes } = entry.record.quorum;
  const alarms: Alarm[] = [];
  if (isProblemTone(device.tone))
    alarms.push(
      clusterAlarm(entry, {
        ...saidBy(device),
        kind: 'deviceLost',
        what: 'quorum device lost',
        cost: marginText(margin),
      }),
    );
  // What took the votes says so itself.
  if (state === 'quorate' && quorum.tone === 'warn' && alarms.length === 0 && !hasLostNodes)
    alarms.push(
      clusterAlarm(entry, {
        ...saidBy(quorum),
        kind: 'marginGone',
        what: 'can lose no more votes',
        cost: votes === null || expectedVotes === null ? null : `${votes} of ${expectedVotes} present`,
      }),
    );
  return alarms;
}
