import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import { pveApi } from '../../pve/api/pveApi.ts';
import { parseClusterStatus } from '../../pve/clusterStatus.ts';
import type { PveReader } from '../../pve/pveClient.ts';

/*
 * The aggregator stays with one address while that works. After a quorum split or a Corosync failure the nodes disagree,
 * so a recording also asks each address for its own view.
 */

const intervalMs = 10_000;

/** What an address is asked whenever its view of the members has changed. */
const viewReaders = [
  pveApi.version,
  pveApi.nodes,
  pveApi.resources,
  pveApi.haStatus,
  pveApi.configNodes,
  pveApi.qdevice,
];

/** Summarizes a reply of `/cluster/status`. The nodes of one partition have the same summary. */
export function membershipOf(status: unknown): string {
  return parseClusterStatus(status)
    .rows.map(({ name, online, quorate }) => `${name} ${online ?? quorate}`)
    .sort()
    .join();
}

/** Polls the view of one address, until that rejects the credential. */
export function pollMemberView(reader: PveReader, clock: Clock): Disposable {
  let membership: string | null = null;
  let isStopped = false;
  const poll = async (): Promise<void> => {
    const previous = membership;
    try {
      membership = membershipOf(await reader.get(pveApi.clusterStatus.template));
      if (membership !== previous)
        await Promise.allSettled(viewReaders.map(({ template }) => reader.get(template)));
    } catch (error) {
      membership = null;
      isStopped ||= error instanceof HttpFailure && error.code === 'unauthorized';
    }
    if (!isStopped) timer = clock.setTimeout(() => void poll(), intervalMs);
  };
  let timer = clock.setTimeout(() => void poll(), 0);
  return {
    dispose() {
      isStopped = true;
      timer.dispose();
    },
  };
}
