import { randomUUID } from 'node:crypto';
import { groupBy } from '../../../../base/groupBy.ts';
import { minuteMs } from '../../../../base/units.ts';
import { allClusters } from '../../../../contract/access/clusterLimit.ts';
import type { FleetRecords } from '../../../../contract/model/fleet.ts';
import type { FleetCollector } from '../../../collect/collector.ts';
import { clusterProblem } from '../../../collect/details/knownBackups.ts';
import type { KeepOffOrder, RecoveredGuest } from '../../../store/repositories/recoveryRepository.ts';
import type { Store } from '../../../store/store.ts';
import { CopyReader } from '../../checks/guards/duplicates/copyReader.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { automaticActorName, internalActor } from '../../facts/intentActor.ts';
import { writeBlocker } from '../../facts/intentSettings.ts';
import type { IntentService } from '../intentService.ts';
import { planRetirement } from './retireOriginals.ts';

/** How long an order holds once the host of the original responds. A host starts its guests one after another. */
const orderLifetimeMs = 10 * minuteMs;
/** A host that has just booted may reject a change, or start a guest whose Start at boot has just been turned off. */
const maxRuns = 4;
const retryMs = 10_000;
const concurrency = 10;

export interface OriginalShutdownServiceOptions {
  readonly intent: IntentService;
  readonly store: Pick<Store, 'recoveries' | 'runs'>;
  readonly collector: Pick<FleetCollector, 'records'>;
}

type OrderedOriginal = RecoveredGuest & { readonly keepOff: KeepOffOrder };

/**
 * Turns off the originals of recovered guests when their host returns, as the confirmation of their recovery has ordered.
 * It acts only on those that the alarm `originalReturned` names, and whose copy is running.
 */
export class OriginalShutdownService {
  readonly #options: OriginalShutdownServiceOptions;

  constructor(options: OriginalShutdownServiceOptions) {
    this.#options = options;
  }

  /** Starts the shutdowns that are due in a cluster. Rejects if Proxmox or the store fails, or the run is refused. */
  async check(cluster: IntentCluster): Promise<void> {
    const { intent, collector, store } = this.#options;
    const originals = (await cluster.api.storedEvidence?.cached?.originals()) ?? [];
    const records = collector.records(cluster.key);
    if (records === null) return;
    const ordered = originals.filter(hasOpenOrder);
    const reachable = ordered.filter(({ vmid }) => canBeChanged(records, vmid));
    for (const original of ordered.filter((each) => !reachable.includes(each))) await this.#suspend(original);
    if (reachable.length === 0) return;
    const isReadOnly = writeBlocker(await intent.settings(), cluster) !== null;
    const due: OrderedOriginal[] = [];
    for (const original of reachable) {
      const { keepOff, recovery } = original;
      const verdict = isReadOnly ? 'end' : await this.#decide(original, records);
      const isFirstResponse = keepOff.respondedAtMs === undefined && !recovery.isRunning;
      const order: KeepOffOrder = {
        ...keepOff,
        ...(isFirstResponse && { respondedAtMs: intent.clock.now() }),
        ...(verdict === 'end' && { hasEnded: true }),
      };
      if (isFirstResponse || verdict === 'end')
        await store.recoveries.changeOrders(recovery.runUuid, [[original, order]]);
      if (verdict === 'act') due.push({ ...original, keepOff: order });
    }
    for (const [uuid, group] of groupBy(due, ({ recovery }) => recovery.runUuid))
      await this.#turnOff(cluster, uuid, group);
  }

  /** The time and the attempts of an order start anew if its host fails again, or a backup locks its guest. */
  async #suspend(original: OrderedOriginal): Promise<void> {
    const { intent, store } = this.#options;
    const { respondedAtMs, runUuids } = original.keepOff;
    if (respondedAtMs === undefined || intent.clock.now() - respondedAtMs >= orderLifetimeMs) return;
    await store.recoveries.changeOrders(original.recovery.runUuid, [
      [original, { runUuids: runUuids.slice(-1) }],
    ]);
  }

  async #decide({ vmid, keepOff }: OrderedOriginal, records: FleetRecords): Promise<'act' | 'wait' | 'end'> {
    const { intent, store } = this.#options;
    const nowMs = intent.clock.now();
    const { respondedAtMs = nowMs, runUuids } = keepOff;
    if (nowMs - respondedAtMs >= orderLifetimeMs) return 'end';
    const checks = records.clusters[0]?.checks;
    const isActive = checks?.returnedOriginals?.includes(vmid) === true;
    const lastUuid = runUuids.at(-1);
    const last = lastUuid === undefined ? null : await store.runs.find(lastUuid);
    if (last !== null) {
      const wasStopped = last.items.some(
        (item) => item.vmid === vmid && item.op !== 'set_boot' && item.status === 'succeeded',
      );
      // Whoever starts it after that means to.
      if (wasStopped) return 'end';
      if (nowMs - (last.run.ended_at_ms ?? nowMs) < retryMs) return 'wait';
    } else if (!isActive && checks?.originalsStayingOff?.includes(vmid)) return 'end';
    if (runUuids.length >= maxRuns) return 'end';
    return isActive && !checks?.originalsWithUnknownCopy?.includes(vmid) ? 'act' : 'wait';
  }

  async #turnOff(
    cluster: IntentCluster,
    recoveryUuid: string,
    due: readonly OrderedOriginal[],
  ): Promise<void> {
    const { intent, store } = this.#options;
    const copies = new CopyReader(cluster.api.copySources);
    const { steps } = await planRetirement(cluster, due, copies, allClusters, { isUnattended: true });
    if (steps.length === 0) return;
    const runUuid = randomUUID();
    const changes = due
      .filter((original) => steps.some(({ vmid }) => vmid === original.vmid))
      .map((original) => {
        const { respondedAtMs = intent.clock.now(), runUuids } = original.keepOff;
        const order: KeepOffOrder = { respondedAtMs, runUuids: [...runUuids, runUuid] };
        return [original, order] as const;
      });
    // Another aggregator may have been faster.
    if (!(await store.recoveries.changeOrders(recoveryUuid, changes))) return;
    const actor = internalActor(automaticActorName, `recovery/${recoveryUuid}`, cluster.key, {
      isUrgent: true,
    });
    await intent.operate.start(cluster, actor, { runUuid, steps, concurrency });
  }
}

function hasOpenOrder(original: RecoveredGuest): original is OrderedOriginal {
  return original.keepOff !== undefined && original.keepOff.hasEnded !== true;
}

/** Without quorum, a host starts no guest and accepts no change. A cluster that lacks the original has no need for its order. */
function canBeChanged(records: FleetRecords, vmid: number): boolean {
  if (clusterProblem(records) !== null || records.clusters[0]?.quorum.state === 'notQuorate') return false;
  const guest = records.guests.find((other) => other.vmid === vmid);
  if (guest === undefined) return true;
  return (
    guest.lock !== 'backup' &&
    records.nodes.some(({ name, online }) => name === guest.node && online === true)
  );
}
