import { plainText } from '../../base/text.ts';
import { withNameFirst } from '../../contract/guestName.ts';
import type { Alarm } from '../../domain/alarms/alarm.ts';
import { shortAlarmLabel } from '../../domain/alarms/alarmKinds.ts';
import { alarmMessages } from '../../domain/alarms/alarmMessages.ts';
import { quorumLossMessages } from '../../domain/effective/displayedStateMessages.ts';
import { countGuestOutage } from '../../domain/effective/guestOutage.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { type ClusterContext, hasCurrentQuorum } from '../../domain/model/clusterContext.ts';
import { alarmSourceName, headlineWithCluster } from '../../domain/notifications/clusterHeadline.ts';
import { isClustered } from '../../domain/summary/fleetShape.ts';
import { statusBarMessages as messages } from './statusBarMessages.ts';

/** Words the parts of the status bar's text, and fits them into one short line. */

/** The length that the text has at most with usual names. */
export const maxStatusLength = 44;
const minProblemLength = 16;

/** The wordings of one part, from the preferred one to the shortest. An empty one omits the part. */
export type Wordings = readonly string[];

/** A cluster and its current states. */
export interface ShownCluster {
  readonly entry: ClusterEntry;
  readonly context: ClusterContext;
}

/** Names a cluster with its votes: "prod 2/3", or "prod ?/3" if they are stale. A standalone node has none. */
export function votesPart(model: FleetModel, { entry, context }: ShownCluster): string {
  const name = clusterDisplayName(model, entry);
  const { votes, expectedVotes, state } = entry.record.quorum;
  if (!isClustered(entry) || state === 'standalone') return name;
  const isCurrent = hasCurrentQuorum(context);
  if (isCurrent && state === 'quorate' && (votes === null || expectedVotes === null))
    return messages.quorateWithoutVotes({ name });
  return messages.votes({ name, votes: (isCurrent ? votes : null) ?? '?', expected: expectedVotes ?? '?' });
}

/** Counts the guests that are down in a whole cluster, or says that their status is unknown. */
export function guestsPart(model: FleetModel, clusterId: string): Wordings {
  const { down, mayBeDown, isComplete } = countGuestOutage(model, clusterId);
  if (down > 0)
    return [
      (isComplete && mayBeDown === 0 ? quorumLossMessages.downCount : messages.minimumDown)({ count: down }),
    ];
  if (!isComplete) return [messages.guestsUnknown(), messages.guestsUnknownShort()];
  return mayBeDown === 0
    ? ['']
    : [quorumLossMessages.mayBeDownCount({ count: mayBeDown }), messages.guestsUnknownShort()];
}

/**
 * Names the condition of an alarm without its age and impact.
 *
 * @param count how many alarms were merged into it.
 * @param lead the cluster that the line begins with.
 */
export function problemPart(model: FleetModel, alarm: Alarm, count: number, lead?: ClusterEntry): Wordings {
  const { subject, condition, kind, params } = alarm;
  const short = shortAlarmLabel(kind, { ...params, count });
  const full = withNameFirst(
    subject === null ? condition : alarmMessages.withSubject({ subject, condition }),
  );
  // Its condition repeats the votes.
  if (kind === 'quorumLost') return [short];
  if (alarm.clusterId !== null) return [full, short];
  const named = headlineWithCluster(model, alarm, full);
  return lead?.connection.id === alarm.connectionId
    ? [named, full, short]
    : [named, alarmMessages.withCluster({ cluster: alarmSourceName(model, alarm), headline: short })];
}

/** Counts the alarms that the line does not name. */
export function otherAlarmsPart(count: number): Wordings {
  return count <= 0 ? [''] : [messages.otherAlarms({ count }), messages.otherAlarmsShort({ count })];
}

/** Joins the parts. Later parts are shortened first, and the problem is cut off only if no wording fits. */
export function fitLine(lead: string, problem: Wordings, ...rest: readonly Wordings[]): string {
  const join = (parts: readonly string[]): string => parts.filter((part) => part !== '').join(' · ');
  const endings = rest.reduce<string[]>(
    (lines, wordings) => lines.flatMap((line) => wordings.map((wording) => join([line, wording]))),
    [''],
  );
  const fitting = problem
    .flatMap((wording) => endings.map((ending) => join([lead, wording, ending])))
    .find(({ length }) => length <= maxStatusLength);
  if (fitting !== undefined) return fitting;
  const ending = endings.at(-1) ?? '';
  const [shortest = ''] = [...problem].sort((a, b) => a.length - b.length);
  const room = maxStatusLength - join([lead, ending]).length - ' · '.length;
  return join([lead, plainText(shortest, Math.max(minProblemLength, room)), ending]);
}
