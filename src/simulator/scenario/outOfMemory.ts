import { type SimCluster, type SimGuest, sidOf } from '../world/model.ts';
import { type Scenario, until } from './scenario.ts';
import { scenarioMessages } from './scenarioMessages.ts';

/** Scenario: the kernel kills a VM because its node is out of memory. */
export const outOfMemory: Scenario = {
  id: 'out-of-memory',
  title: scenarioMessages.outOfMemoryTitle(),
  description: scenarioMessages.outOfMemoryDescription(),
  isApplicable: (cluster) => victimOf(cluster) !== undefined,
  *run({ cluster, report, runCommand }) {
    const guest = victimOf(cluster);
    if (guest === undefined) return;
    const { vmid, name } = guest;
    try {
      report(scenarioMessages.killedForMemory({ guest: name }));
      runCommand((behavior, nowMs) => behavior.killForMemory(vmid, nowMs));
      yield until(() => guest.startedAtMs !== null, 600);
      report(scenarioMessages.startedAgain({ guest: name }));
    } finally {
      runCommand((behavior, nowMs) => behavior.startStoppedGuest(vmid, nowMs));
    }
  },
};

/** Returns the largest running VM that HA would not restart. */
function victimOf({ guests, store, nodes }: SimCluster): SimGuest | undefined {
  return [...guests.values()]
    .filter((guest) => guest.type === 'qemu' && guest.status === 'running' && guest.lock === null)
    .filter((guest) => !store.resources.has(sidOf(guest)))
    .filter(({ vmid }) => nodes.get(store.guestNodes.get(vmid) ?? '')?.power === 'on')
    .sort((a, b) => b.memoryBytes - a.memoryBytes)[0];
}
