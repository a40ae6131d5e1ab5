import { isIsolated } from '../states/nodeStates.ts';
import { commandButtons } from '../text/operationButtons.ts';
import type { Alarm } from './alarm.ts';
import type { AlarmContext } from './alarmContext.ts';
import { alarmKind } from './alarmKinds.ts';

/** Adds the command that an alarm's kind declares, unless the alarm has a command of its own. */
export function withDiagnosis(input: AlarmContext, alarm: Alarm): Alarm {
  const { diagnosis } = alarmKind(alarm.kind).remedy;
  if (diagnosis === undefined || alarm.actions.some(({ action }) => action.kind === 'nodeCommand'))
    return alarm;
  const nodeId = shellNodeOf(input, alarm);
  return nodeId === null
    ? alarm
    : { ...alarm, actions: [...alarm.actions, ...commandButtons(nodeId, diagnosis)] };
}

/**
 * Returns the ID of the node on which to look into a problem: that of its subject, or else any that is online. Returns
 * `null` if that node is down, or the user has no access to nodes.
 *
 * @param nodes the only nodes that have the problem, if its subject does not say that.
 */
export function shellNodeOf(
  { source, entry }: Pick<AlarmContext, 'source' | 'entry'>,
  { kind, recordId, guests }: Pick<Alarm, 'kind' | 'recordId' | 'guests'>,
  nodes: readonly string[] = [],
): string | null {
  const isUp = (id: string): boolean => source.node(id)?.online === true || isIsolated(source.node(id));
  const idsOf = (names: readonly (string | null | undefined)[]): string[] =>
    names.flatMap((name) => (name == null ? [] : source.nodeId(entry.id, name)));
  const storage = source.storage(recordId);
  const silent = kind === 'storageFull' ? [] : (storage?.unresponsiveNodes ?? []);
  const own = idsOf([
    ...nodes,
    source.node(recordId)?.name ?? source.guest(recordId)?.node,
    ...(silent.length > 0 ? silent : (storage?.nodes ?? [])),
    kind === 'masterUnresponsive' ? entry.record.master.node : null,
  ]);
  if (own.length > 0) return own.find(isUp) ?? null;
  const ofGuests = idsOf(guests.slice(0, 1).map(({ id }) => source.guest(id)?.node));
  return [...ofGuests, ...[...source.index(entry.id).ids.node].sort()].find(isUp) ?? null;
}
