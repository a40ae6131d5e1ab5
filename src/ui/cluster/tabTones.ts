import { type Tone, toneRank } from '../../contract/stateView.ts';
import type { Alarm } from '../../domain/alarms/alarm.ts';
import { type AlarmKind, alarmKind, alarmKinds, alarmKindsIn } from '../../domain/alarms/alarmKinds.ts';
import { alarmTone } from '../../domain/alarms/alarmProminence.ts';
import { downGuests } from '../../domain/effective/downGuests.ts';
import { countGuestStates } from '../../domain/effective/effectiveState.ts';
import { failoverProgress, resourceOfGuest } from '../../domain/effective/failoverProgress.ts';
import { outagesWithoutQuorum } from '../../domain/effective/quorumLoss.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isProblemTone } from '../../domain/states/states.ts';
import { usesHa } from '../../domain/summary/fleetShape.ts';
import { cephCards } from '../haStatus/cephCard.ts';
import { countNodesWithoutQuorum } from '../quorum/nodesWithoutQuorum.ts';
import type { ClusterTab } from './clusterPageKey.ts';
import type { ClusterView } from './clusterTabView.ts';

/** Determines the severity marker on each tab of the cluster page. */

/** The alarm kinds that belong to each tab. */
const alarmKindsByTab: Readonly<Record<ClusterTab, readonly AlarmKind[]>> = {
  nodes: alarmKindsIn('nodes'),
  guests: alarmKindsIn('guests'),
  ha: alarmKindsIn('ha'),
  storage: alarmKindsIn('storage', 'ceph', 'replication'),
  backups: alarmKindsIn('backups'),
  tasks: [],
};

/**
 * Returns the severity marker of each tab. A node outage raises a single alarm, so its effects on guests and Ceph are
 * added to the Guests, HA and Storage tabs here.
 */
export function clusterTabTones(model: FleetModel, { entry }: ClusterView): Partial<Record<string, Tone>> {
  const alarms = model.alarms.forCluster(entry.id);
  const tones = tabTones(alarms, alarmKindsByTab);
  const mark = (tab: ClusterTab, tone: Tone): void => {
    if (isProblemTone(tone) && toneRank[tone] > toneRank[tones[tab] ?? 'neutral']) tones[tab] = tone;
  };
  for (const { state } of cephCards(model, entry.id)) mark('storage', state.tone);
  for (const alarm of alarms)
    if (alarmKind(alarm.kind).hasGuestsDown === true && alarm.guests.length > 0)
      mark('guests', alarmTone(alarm));
  if (countGuestStates(model, entry.id).frozen > 0) mark('guests', 'fail');
  for (const { tone } of outagesWithoutQuorum(model, entry.id).values()) mark('guests', tone);
  const down = downGuests(model, entry.id);
  for (const { guestId, stage } of usesHa(model, entry) ? failoverProgress(model, entry) : [])
    if (stage !== 'running' && resourceOfGuest(model, entry.id, guestId) !== undefined)
      mark('ha', down.get(guestId) ?? 'warn');
  mark('nodes', countNodesWithoutQuorum(model, entry.id)?.worst ?? 'neutral');
  return tones;
}

/** Returns the tone of the most severe problem on each tab that has one. */
export function tabTones(
  alarms: readonly Alarm[],
  kindsByTab: Readonly<Record<string, readonly AlarmKind[]>>,
): Partial<Record<string, Tone>> {
  return Object.fromEntries(
    Object.entries(kindsByTab).flatMap(([tab, kinds]) =>
      alarms
        .filter(({ kind }) => kinds.includes(kind))
        .map(alarmTone)
        .filter(isProblemTone)
        .sort((a, b) => toneRank[b] - toneRank[a])
        .slice(0, 1)
        .map((tone) => [tab, tone]),
    ),
  );
}

/** Returns the alarm kinds that take precedence in a tab's banner. The Guests and HA tabs include outages. */
export function alarmKindsForBanner(tab: ClusterTab): readonly AlarmKind[] {
  // The page opens on this tab, so it must lead with the same alarm as the cluster's row.
  if (tab === 'nodes') return [];
  const outages = alarmKinds.filter(
    (kind) => alarmKind(kind).area === 'nodes' || alarmKind(kind).impairsGuests,
  );
  return [...alarmKindsByTab[tab], ...(tab === 'guests' || tab === 'ha' ? outages : [])];
}
