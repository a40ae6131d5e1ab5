import { type Tone, toneRank } from '../../contract/stateView.ts';
import type { Alarm } from '../../domain/alarms/alarm.ts';
import type { AlarmKind } from '../../domain/alarms/alarmKinds.ts';
import { toneOfAlarm } from '../../domain/alarms/alarmProminence.ts';
import { isProblemTone } from '../../domain/states/states.ts';
import type { ClusterTab } from './clusterPageKey.ts';

/** The alarms whose cause each tab shows. */
const clusterTabKinds: Readonly<Record<ClusterTab, readonly AlarmKind[]>> = {
  nodes: ['nodeLost', 'nodeFailing', 'nodeFlapping', 'nodeExhausted', 'nodeSilent', 'plannedOutage'],
  guests: ['guestHalted', 'guestOff'],
  ha: [
    'quorumLost',
    'splitView',
    'deviceLost',
    'resourceError',
    'resourceStuck',
    'haOff',
    'managerSilent',
    'ruleBroken',
  ],
  storage: [
    'storageFull',
    'storageAway',
    'thinMetadataFull',
    'zfsPoolUnhealthy',
    'diskFailing',
    'diskWornOut',
    'cephBlocked',
    'cephError',
    'cephDegraded',
    'cephWarning',
    'replicationFailed',
    'replicationHanging',
    'replicationStale',
    'replicationIncomplete',
    'replicationDisabled',
  ],
  backups: ['backupFailed', 'backupHanging', 'backupMissed', 'backupTooOld'],
  tasks: [],
};

/** Returns the tone of the most severe problem on each tab that has one. */
export function tabTones(
  alarms: readonly Alarm[],
  kindsByTab: Readonly<Record<string, readonly AlarmKind[]>> = clusterTabKinds,
): Partial<Record<string, Tone>> {
  return Object.fromEntries(
    Object.entries(kindsByTab).flatMap(([tab, kinds]) =>
      alarms
        .filter(({ kind }) => kinds.includes(kind))
        .map(toneOfAlarm)
        .filter(isProblemTone)
        .sort((a, b) => toneRank[b] - toneRank[a])
        .slice(0, 1)
        .map((tone) => [tab, tone]),
    ),
  );
}

/** Returns the alarms that a tab's banner prefers. The outage of a node also concerns its guests and HA. */
export function bannerKinds(tab: ClusterTab): readonly AlarmKind[] {
  return [...clusterTabKinds[tab], ...(tab === 'guests' || tab === 'ha' ? clusterTabKinds.nodes : [])];
}
