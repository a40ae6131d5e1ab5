import * as z from 'zod';
import type { Subject } from '../subject.ts';
import type { ReplicationPoller } from './replicationPoller.ts';

export const savedReplicationSchema = z.object({
  lastSyncs: z
    .array(z.object({ vmid: z.number(), target: z.string(), lastSyncMs: z.number() }))
    .readonly()
    .catch([]),
});

/** Returns the subject for a cluster's replication jobs. They are polled with the guests' local resources. */
export function replicationSubject(
  poller: ReplicationPoller,
): Subject<z.infer<typeof savedReplicationSchema>> {
  return {
    invalidate: () => poller.refresh(),
    save: () => ({ lastSyncs: poller.lastSyncs }),
    restore: ({ lastSyncs }) => poller.restore(lastSyncs),
  };
}
