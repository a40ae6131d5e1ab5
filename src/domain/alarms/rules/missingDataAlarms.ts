import { formatNameList } from '../../../base/format.ts';
import type { Message } from '../../../base/messageCatalog.ts';
import { joinSentences, toSentence } from '../../../base/text.ts';
import type { Section, SectionName } from '../../../contract/model/cluster.ts';
import type { UnlistedObjects } from '../../../contract/model/unlistedObjects.ts';
import { explainHiddenData } from '../../../ha/checks/missingPrivileges.ts';
import { describeMissingSections } from '../../model/missingSections.ts';
import { isStarting } from '../../model/nodeRejoin.ts';
import { briefFailureMs } from '../../states/freshnessStates.ts';
import { nameText } from '../../text/labels.ts';
import { type Alarm, type AlarmDetails, type AlarmGuest, clusterAlarm } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { refreshButton } from '../bannerBuilders.ts';
import { toAlarmGuests } from '../guestNames.ts';
import { connectivityAlarmMessages as messages } from './connectivityAlarmMessages.ts';
import { expectedGuests } from './expectedGuests.ts';
import { isOnRemovedNode } from './removedNodeAlarms.ts';

/** The alarm rules for data that cannot be read although the cluster responds. */

/** How long data may be unavailable before that raises an alarm. */
const unavailableDelayMs = 60_000;

/** A guest that is replaced under the same VMID looks hidden for one poll. */
const hiddenDelayMs = 10_000;
/** The lists that report nodes and HA resources. */
const haSections = ['status', 'haStatus', 'haResources'] as const;
/** The lists that predictions and the quorum margin need. */
const configurationSections = ['haRules', 'haGroups', 'configNodes', 'qdevice', 'managerStatus'] as const;

/** Returns the alarms for data that cannot be read although the cluster responds. */
export function missingDataAlarms(input: AlarmContext): Alarm[] {
  return [haStatusAlarm(input), guestStatusAlarm(input), accessAlarm(input), taskListAlarm(input)].filter(
    (alarm) => alarm !== null,
  );
}

/** Returns when a section started failing to load, on the local clock; `null` if it is not failing. */
function failingSinceMs({ source, entry }: AlarmContext, { state, error }: Section): number | null {
  const sinceMs = state === 'failed' ? (error?.sinceMs ?? null) : null;
  return sinceMs === null ? null : source.toLocalTime(entry.connection.id, sinceMs);
}

/**
 * Returns the alarm for missing data about nodes, HA resources and their configuration. A single failed poll is
 * ignored.
 */
function haStatusAlarm(input: AlarmContext): Alarm | null {
  const { source, entry, hasOfflineNodes, due } = input;
  const { record } = entry;
  // If neither list has responded since a poll failed, the cluster is about to be reported as unreachable.
  const { status, haStatus } = record.sections;
  if (Math.max(status.readAtMs ?? 0, haStatus.readAtMs ?? 0) < (record.freshness.error?.sinceMs ?? 0))
    return null;
  const hasFailedFor = (name: SectionName, durationMs: number): boolean | null => {
    const sinceMs = failingSinceMs(input, record.sections[name]);
    return sinceMs === null ? null : due.hasReached(sinceMs + durationMs);
  };
  const missing = describeMissingSections(record, [
    ...haSections.filter((name) => hasFailedFor(name, briefFailureMs) !== false),
    ...configurationSections.filter((name) => hasFailedFor(name, unavailableDelayMs) === true),
  ]);
  const index = source.index(entry.id);
  // Resources on an offline node are unknown for that reason, and the node has its own alarm.
  const unknown = hasOfflineNodes ? 0 : index.tallies.ha.count('unknown');
  if (missing.length === 0 && unknown === 0) return null;
  const guestIds = [...index.ids.ha].flatMap((id) => {
    const vmid = source.resource(id)?.vmid ?? null;
    const isAffected = missing.length > 0 || source.health(id)?.state.tone === 'unknown';
    return vmid !== null && isAffected ? source.guestId(entry.id, vmid) : [];
  });
  return clusterAlarm(entry, {
    kind: 'haStatusIncomplete',
    tone: 'unknown',
    icon: 'question',
    condition: messages.haIncomplete,
    impact: unknown === 0 ? null : messages.haResourcesUnknown.message({ count: unknown }),
    explanation: missing.length === 0 ? messages.haResourcesUnknownExplanation() : missing.join(' '),
    nextStep: messages.haIncompleteNextStep(),
    guests: toAlarmGuests(source, guestIds),
    actions: [refreshButton],
  });
}

/** Returns the alarm for a guest list that cannot be read, is incomplete, or has no status for some guests. */
function guestStatusAlarm(input: AlarmContext): Alarm | null {
  const { source, entry, nowMs, due } = input;
  const section = entry.record.sections.resources;
  const alarm = (guests: readonly AlarmGuest[], details: Partial<AlarmDetails>): Alarm =>
    clusterAlarm(entry, {
      kind: 'statusUnavailable',
      tone: 'unknown',
      icon: 'question',
      condition: messages.guestStatusIncomplete,
      impact: guests.length === 0 ? null : messages.guestsUnknown.message({ count: guests.length }),
      explanation: '',
      nextStep: messages.statusUnavailableNextStep(),
      delayMs: unavailableDelayMs,
      guests,
      actions: [refreshButton],
      ...details,
    });
  if (section.state === 'failed') {
    const sinceMs = failingSinceMs(input, section) ?? nowMs;
    return alarm(expectedGuests(input), {
      tone: 'fail',
      condition: messages.statusUnavailable,
      explanation: withReadError(messages.statusUnavailableExplanation(), section.error?.message),
      sinceMs,
      delayMs: due.hasReached(sinceMs + unavailableDelayMs) ? 0 : unavailableDelayMs,
    });
  }
  const { tallies } = source.index(entry.id);
  // Limiting a token to some guests can be intentional, so the alarm is raised only if it sees no guests at all.
  // If it has seen some before, `accessReduced` reports them.
  const hidden =
    tallies.guest.total === 0 && !entry.record.unlisted?.vmids.length
      ? explainHiddenData(entry.record, 'guests')
      : null;
  if (hidden !== null) return alarm([], { explanation: hidden, nextStep: messages.grantPrivilege() });
  const unknown = tallies.guest.count('unknown') === 0 ? [] : guestsWithoutStatus(input);
  if (unknown.length > 0 && entry.record.onlyMyGuests) {
    const nodes = new Set(unknown.flatMap(({ id }) => source.guest(id)?.node ?? []));
    return alarm(unknown, {
      explanation: messages.guestsWithoutStatusExplanation(),
      nextStep: messages.askAboutNodes({ nodes: formatNameList([...nodes].map(nameText), 4) }),
    });
  }
  if (unknown.length > 0) return alarm(unknown, { explanation: messages.guestsWithoutStatusExplanation() });
  if (section.droppedRows === 0) return null;
  return alarm([], { explanation: describeMissingSections(entry.record, ['resources']).join(' ') });
}

/** Returns the alarm for guests and storages that have vanished without being deleted. */
function accessAlarm({ source, entry }: AlarmContext): Alarm | null {
  const { unlisted, sections } = entry.record;
  // Malformed rows have their own alarm.
  if (unlisted === undefined || (!unlisted.isHidden && sections.resources.droppedRows > 0)) return null;
  const { storages, isHidden } = unlisted;
  // An ordinary deletion must not worsen an alarm that is already raised.
  const pending = new Set(unlisted.pendingVmids);
  const vmids = unlisted.vmids.filter((vmid) => !pending.has(vmid));
  return clusterAlarm(entry, {
    kind: 'accessReduced',
    tone: 'unknown',
    icon: 'eye-closed',
    condition: unlistedCondition({ ...unlisted, vmids }),
    delayMs: isHidden ? hiddenDelayMs : unavailableDelayMs,
    explanation: joinSentences(
      messages.unlistedExplanation({
        names: formatNameList([...storages.map(nameText), ...vmids.map(String)], 8),
      }),
      vmids.length === 0 ? null : explainHiddenData(entry.record, 'guests'),
      storages.length === 0 ? null : explainHiddenData(entry.record, 'storages'),
    ),
    nextStep: messages.unlistedNextStep(),
    guests: vmids.map((vmid) => ({
      id: source.guestId(entry.id, vmid),
      label: String(vmid),
      name: String(vmid),
    })),
    actions: [refreshButton],
  });
}

/** Returns a headline that counts the guests and storages that are no longer listed. */
export function unlistedCondition(unlisted: UnlistedObjects): Message {
  const guests = unlisted.vmids.length;
  const storages = unlisted.storages.length;
  if (storages === 0) return messages.guestsUnlisted.message({ guests });
  return guests === 0
    ? messages.storagesUnlisted.message({ storages })
    : messages.guestsAndStoragesUnlisted.message({ guests, storages });
}

/** Returns the guests whose status is unknown, except those already covered by an alarm for their node. */
function guestsWithoutStatus(input: AlarmContext): AlarmGuest[] {
  const { source, entry, nowMs } = input;
  const index = source.index(entry.id);
  const uncovered = [...index.abnormalGuests].filter((id) => {
    if (index.health(id)?.state.tone !== 'unknown') return false;
    const guest = source.guest(id);
    // A guest that is being created, cloned or restored has a lock and no status yet.
    if (guest === undefined || guest.lock !== null) return false;
    if (isOnRemovedNode(input, guest)) return false;
    const nodeId = source.nodeId(entry.id, guest.node ?? '');
    if (source.outageOf(nodeId) !== undefined || isStarting(source.recentRejoin(nodeId), nowMs)) return false;
    return !index.conditions.staleNodes.includes(guest.node ?? '');
  });
  const ids = new Set(uncovered);
  return ids.size === 0 ? [] : expectedGuests(input).filter(({ id }) => ids.has(id));
}

/** Returns the alarm for an unreadable task list, without which crashed guests and failed backups go unnoticed. */
function taskListAlarm({ source, entry, due }: AlarmContext): Alarm | null {
  const { taskListError: error, unexplainedStops } = entry.record;
  if (error === null || error.sinceMs === null) return null;
  const sinceMs = source.toLocalTime(entry.connection.id, error.sinceMs);
  const guests = toAlarmGuests(
    source,
    unexplainedStops.map((vmid) => source.guestId(entry.id, vmid)),
  );
  return clusterAlarm(entry, {
    kind: 'tasksUnavailable',
    tone: 'unknown',
    icon: 'question',
    condition: messages.tasksUnavailable,
    sinceMs,
    delayMs: due.hasReached(sinceMs + unavailableDelayMs) ? 0 : unavailableDelayMs,
    impact: guests.length === 0 ? null : messages.unexplainedStops.message({ count: guests.length }),
    explanation: withReadError(messages.tasksUnavailableExplanation(), error.message),
    nextStep: messages.statusUnavailableNextStep(),
    guests,
    actions: [refreshButton],
  });
}

function withReadError(explanation: string, error: string | undefined): string {
  return error ? `${explanation} ${toSentence(messages.readError({ error }))}` : explanation;
}
