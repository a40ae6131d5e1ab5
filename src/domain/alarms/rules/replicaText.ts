import { formatNameList } from '../../../base/format.ts';
import { formatDayAndTime } from '../../../base/formatTime.ts';
import { groupBy } from '../../../base/groupBy.ts';
import { joinSentences } from '../../../base/text.ts';
import type { ReplicaFailover } from '../../../contract/model/storage/replicationJob.ts';
import { nextChangeMs } from '../../../contract/model/storage/replicationJobState.ts';
import type { ResourceOutcome } from '../../../contract/model/whatIf.ts';
import { nameText } from '../../text/labels.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { guestsWithVmids, vmidOf } from '../guestNames.ts';
import { replicaFailoverMessages as messages } from './replicaFailoverMessages.ts';

/** Describes the replicas that guests start from, and the disks that a failover has left behind. */

type Context = Pick<AlarmContext, 'source' | 'entry'>;
type UsedReplica = Pick<ReplicaFailover, 'vmid' | 'replicaAtMs' | 'isExact'>;

const maxListed = 3;
const formats = {
  past: { exact: messages.usesReplica, earliest: messages.usesReplicaOrLater },
  future: { exact: messages.willUseReplica, earliest: messages.willUseReplicaOrLater },
};

/** States the times of replicas, oldest first. */
export function describeReplicas(
  context: Context,
  replicas: readonly UsedReplica[],
  tense: keyof typeof formats = 'past',
): string[] {
  const byTime = [
    ...groupBy(
      replicas.toSorted((a, b) => (a.replicaAtMs ?? 0) - (b.replicaAtMs ?? 0)),
      ({ replicaAtMs }) => (replicaAtMs === null ? null : formatDayAndTime(replicaAtMs)),
    ),
  ];
  const sentences = byTime.slice(0, maxListed).map(([time, group]) => {
    const guests = guestsWithVmids(
      context,
      group.map(({ vmid }) => vmid),
    );
    const names = formatNameList(
      guests.map(({ name }) => name),
      maxListed,
    );
    if (time === null) return messages.usesUnknownReplica({ names });
    return formats[tense][group.every(({ isExact }) => isExact) ? 'exact' : 'earliest']({ names, time });
  });
  const count = byTime.slice(maxListed).flatMap(([, group]) => group).length;
  return count === 0 ? sentences : [...sentences, messages.moreReplicas({ count })];
}

/** Describes the replicas that the guests of offline nodes have started from, or will start from. */
export function describeOutageReplicas(
  context: Context,
  nodes: readonly string[],
  outcomes: readonly ResourceOutcome[],
): string[] {
  const { source, entry } = context;
  const { jobs = [], failovers = [] } = entry.record.replication ?? {};
  const past = failovers.filter(({ from, endedAtMs }) => nodes.includes(from) && endedAtMs === null);
  const future = outcomes.flatMap(({ sid, to, dataLossSeconds }) => {
    const job =
      dataLossSeconds == null
        ? undefined
        : jobs.find(({ vmid, target }) => vmid === vmidOf(sid) && target === to);
    if (job?.lastSyncMs == null) return [];
    const node = source.guest(source.guestId(entry.id, job.vmid))?.node ?? '';
    const failedAtMs = source.node(source.nodeId(entry.id, node))?.offlineSinceMs ?? Number.POSITIVE_INFINITY;
    const changeMs = nextChangeMs(job);
    return {
      vmid: job.vmid,
      replicaAtMs: job.lastSyncMs,
      isExact: changeMs === null || changeMs > failedAtMs,
    };
  });
  const isAtRisk = future.length > 0 || past.some(({ newerData }) => newerData === 'atRisk');
  return [
    ...describeReplicas(context, past),
    ...describeReplicas(context, future, 'future'),
    ...(isAtRisk ? [messages.disableBeforeReturn()] : []),
  ];
}

/** Says where the disks of these guests are, or returns `null` if all are on their guest's node. */
export function describeStrandedDisks(
  { source, entry }: Context,
  guestIds: readonly string[],
): { readonly explanation: string; readonly nextStep: string } | null {
  const stranded =
    entry.record.replication?.strandedVolumes.filter(({ vmid }) =>
      guestIds.includes(source.guestId(entry.id, vmid)),
    ) ?? [];
  if (stranded.length === 0) return null;
  const listNodes = (nodes: readonly string[]): string =>
    [...new Set(nodes)].map((node) => nameText(node)).join(', ');
  const sentences = stranded.slice(0, maxListed).map(({ vmid, volume, nodes }) => {
    const guest = source.guest(source.guestId(entry.id, vmid));
    return messages.stranded({
      volume: nameText(volume),
      name: nameText(guest?.name ?? String(vmid)),
      count: nodes.length,
      nodes: listNodes(nodes),
      node: nameText(guest?.node ?? ''),
    });
  });
  return {
    explanation: joinSentences(...sentences),
    nextStep: messages.strandedNextStep({ nodes: listNodes(stranded.flatMap(({ nodes }) => nodes)) }),
  };
}
