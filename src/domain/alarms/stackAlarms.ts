import { plural } from '../../base/format.ts';
import { isInMaintenance } from '../../ha/prediction/maintenanceState.ts';
import type { ClusterEntry } from '../model/connectedRecords.ts';
import { isNodeLost } from '../states/nodeStates.ts';
import { isProblemTone } from '../states/states.ts';
import { nameText } from '../text/labels.ts';
import { drainButton, verbButton } from '../text/verbButton.ts';
import { type Alarm, clusterAlarm, saidBy } from './alarm.ts';
import type { ClusterScene } from './clusterScene.ts';

/** An HA stack that guards nothing, and a manager that does not act. */
export function stackAlarms({ source, entry, context }: ClusterScene): Alarm[] {
  const { fencing, master } = context;
  const alarms: Alarm[] = [];
  const resources = source.index(entry.id).tallies.ha.total;
  if (isProblemTone(fencing.tone))
    alarms.push(
      clusterAlarm(entry, {
        ...saidBy(fencing),
        kind: 'haOff',
        ...(isDisarmed(entry)
          ? { meaning: 'Guests keep running. If one crashes or its node fails, HA does not restart it.' }
          : {}),
        what: `HA ${fencing.label.split(' · ')[0] ?? ''}`,
        sinceMs: fencing.sinceMs,
        cost: resources === 0 ? null : `no failover for ${plural(resources, 'guest')}`,
        actions: isDisarmed(entry) ? [verbButton('arm_ha', [entry.id])] : [],
      }),
    );
  const { node } = entry.record.master;
  const isLost = node !== null && source.isLost(entry.id, node);
  if (isProblemTone(master.tone) && !isLost)
    alarms.push(
      clusterAlarm(entry, {
        ...saidBy(master),
        kind: master.tone === 'fail' ? 'managerSilent' : 'nodeTrouble',
        what: `HA ${master.label}`,
        sinceMs: master.sinceMs,
        cost: master.tone === 'fail' ? 'HA does not act' : null,
      }),
    );
  return alarms;
}

function isDisarmed({ record: { fencing } }: ClusterEntry): boolean {
  return fencing.state === 'disarmed' || fencing.state === 'disarming';
}

/** Members that are there and not well: about to reset, not seen by HA, in a drain that is stuck, without figures. */
export function memberAlarms({ source, entry }: ClusterScene): Alarm[] {
  const index = source.index(entry.id);
  return [...index.ids.node].flatMap((id) => {
    const node = source.node(id);
    const state = source.judgement(id)?.state;
    if (node === undefined || state === undefined || isNodeLost(node) === true) return [];
    if (!isProblemTone(state.tone) && state.tone !== 'unknown') return [];
    const kind =
      state.tone === 'fail' ? 'nodeFailing' : state.tone === 'unknown' ? 'nodeSilent' : 'nodeTrouble';
    const guests = index.guestsOn(node.name).size;
    return [
      clusterAlarm(entry, {
        ...saidBy(state),
        kind,
        about: id,
        subject: nameText(node.name),
        what: state.label.split(' · ').join(', '),
        sinceMs: state.sinceMs,
        cost: kind === 'nodeTrouble' || guests === 0 ? null : `${plural(guests, 'guest')} on it`,
        actions: [
          { label: 'Reveal Node', action: { kind: 'reveal', id } },
          // What HA cannot move is moved by a drain, or shut down.
          ...(isInMaintenance(node) === true ? [drainButton(id)] : []),
        ],
      }),
    ];
  });
}
