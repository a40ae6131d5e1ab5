import { formatNameList } from '../../../base/format.ts';
import { formatDayAndTime } from '../../../base/formatTime.ts';
import { groupBy } from '../../../base/groupBy.ts';
import { joinSentences } from '../../../base/text.ts';
import type { ReplicaFailover } from '../../../contract/model/storage/replicationJob.ts';
import { lostDataAlarmMs } from '../../../contract/model/storage/replicationJobState.ts';
import { nameText } from '../../text/labels.ts';
import { type Alarm, type AlarmDetails, clusterAlarm } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { alarmIdOf } from '../alarmIds.ts';
import { guestsWithVmids } from '../guestNames.ts';
import { replicaFailoverMessages as messages } from './replicaFailoverMessages.ts';
import { describeReplicas } from './replicaText.ts';
import { jobsThatOverwrite, keepNewerDataButtons } from './replicationButtons.ts';

type Description = Pick<
  AlarmDetails,
  'kind' | 'condition' | 'impact' | 'explanation' | 'nextStep' | 'actions'
>;

/** Returns an alarm for each failed node that holds newer data than its former guests, and for each that has lost it. */
export function replicaFailoverAlarms(input: AlarmContext): Alarm[] {
  const { source, entry, due } = input;
  return [...groupBy(entry.record.replication?.failovers ?? [], ({ from }) => from)].flatMap(
    ([from, all]) => {
      const latest = [...new Map(all.map((failover) => [failover.vmid, failover])).values()];
      const open = latest.filter(({ endedAtMs }) => endedAtMs === null);
      const lost = latest.filter(
        ({ newerData, endedAtMs }) =>
          newerData === 'overwritten' &&
          !due.hasReached(source.toLocalTime(entry.connection.id, endedAtMs ?? 0) + lostDataAlarmMs),
      );
      return [
        ...toAlarms(input, from, open, describeNewerData),
        ...toAlarms(input, from, lost, describeLostData),
      ];
    },
  );
}

function toAlarms(
  input: AlarmContext,
  from: string,
  failovers: readonly ReplicaFailover[],
  describe: typeof describeNewerData,
): Alarm[] {
  const guests = guestsWithVmids(
    input,
    failovers.map(({ vmid }) => vmid).sort((a, b) => a - b),
  );
  if (guests.length === 0) return [];
  const description = describe(from, failovers, input);
  return [
    clusterAlarm(input.entry, {
      ...description,
      id: alarmIdOf(description.kind, input.entry.id, from),
      tone: 'warn',
      icon: 'history',
      subject: formatNameList(
        guests.map(({ name }) => name),
        2,
      ),
      explanation: joinSentences(...describeReplicas(input, failovers), description.explanation),
      guests,
      headlineIncludesGuest: true,
    }),
  ];
}

function describeNewerData(
  from: string,
  failovers: readonly ReplicaFailover[],
  input: AlarmContext,
): Description {
  const { source, entry } = input;
  const node = nameText(from);
  const ids = jobsThatOverwrite(input, from).map(({ jobId }) => jobId);
  const risk = source.isOffline(entry.id, from)
    ? messages.overwrittenOnReturn({ node })
    : messages.overwrittenSoon();
  return {
    kind: 'replicaFailover',
    actions: keepNewerDataButtons(input, from),
    condition: messages.failedOver.message({ count: failovers.length }),
    impact: messages.newerDataOn.message({ node }),
    explanation: joinSentences(messages.newerData({ node }), ids.length > 0 ? risk : messages.kept()),
    nextStep: joinSentences(
      ids.length > 0 ? messages.disableJobs({ count: ids.length, jobs: formatNameList(ids, 8) }) : null,
      messages.avoidMigration({ node }),
      messages.copyData({ node }),
    ),
  };
}

function describeLostData(from: string, failovers: readonly ReplicaFailover[]): Description {
  const time = formatDayAndTime(Math.max(...failovers.map(({ failedAtMs }) => failedAtMs)));
  return {
    kind: 'failoverDataLost',
    condition: messages.lostData,
    explanation: messages.overwritten({ node: nameText(from), time }),
    nextStep: messages.checkData(),
  };
}
