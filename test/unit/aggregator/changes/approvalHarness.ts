import assert from 'node:assert/strict';
import { ChangeRejectedError } from '../../../../src/aggregator/changes/facts/changeRejectedError.ts';
import type { IntentSettings } from '../../../../src/aggregator/changes/facts/intentSettings.ts';
import { IntentService } from '../../../../src/aggregator/changes/workflows/intentService.ts';
import { isGuestRequest } from '../../../../src/aggregator/store/repositories/approvalRequestRepository.ts';
import { nullLogger } from '../../../../src/base/logger.ts';
import type { RiskKind } from '../../../../src/contract/operate/risks.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { actorNamed, FakeCluster, settingsWith } from './fakeCluster.ts';
import { MemoryJournal, MemoryStore } from './memoryStore.ts';

/** A fixture for tests of approval requests. */

/** UPID of the task that destroys guest 105. */
export const destroyUpid = 'UPID:pve1:0001:0002:69200000:qmdestroy:105:root@pam:';
export const target = { vmid: 105, node: 'pve1', kind: 'qemu' } as const;
export const request = { ...target, reason: 'decommissioned', runUuid: null };

/** An actor who may request a deletion. */
export const mira = actorNamed('mira', ['view', 'intent_delete_vm']);
/** An actor who may approve a request. */
export const tom = actorNamed('tom', ['view', 'authorize_deletion_request']);

/** A fake cluster, a store and an audit log, shared by the processes of a test. Configuration writes take effect. */
export class ApprovalHarness {
  readonly cluster = new FakeCluster();
  readonly store = new MemoryStore();
  readonly journal = new MemoryJournal();
  clock = new FakeClock();
  settings: IntentSettings = settingsWith();
  /** Whether the keys of the actors who started an execution are still valid. */
  isExecutorKeyValid = true;
  readonly service: IntentService;

  constructor() {
    const { cluster } = this;
    cluster.onWrite = async ({ path, params }) => {
      const previous = cluster.responses.get(path) as Record<string, unknown>;
      const { digest: _digest, delete: deleted, ...values } = params;
      const { [String(deleted ?? '')]: _gone, ...retained } = previous;
      cluster.set(path, { ...retained, ...values });
      return null;
    };
    this.setTaskStatus({ status: 'running' });
    cluster.set(`/nodes/pve1/tasks/${encodeURIComponent(destroyUpid)}/log`, []);
    cluster.allowDeletions();
    cluster.setNodeClock('pve1', this.clock);
    this.service = this.process('one');
  }

  process(owner: string, syncClock = () => Promise.resolve()): IntentService {
    return new IntentService({
      clusters: [this.cluster],
      store: this.store,
      journal: this.journal,
      settings: () => Promise.resolve(this.settings),
      hasAnyPermission: async (_actor, _permissions, _cluster, approver) =>
        approver !== undefined || this.isExecutorKeyValid,
      clock: this.clock,
      syncClock,
      logger: nullLogger,
      owner,
    });
  }

  setTaskStatus(status: object | Error): void {
    this.cluster.set(`/nodes/pve1/tasks/${encodeURIComponent(destroyUpid)}/status`, status);
  }

  /** Sets the active and the complete task list of pve1. */
  setTasks(active: readonly object[], all: readonly object[] = active): void {
    this.cluster.set('/nodes/pve1/tasks?vmid=105&source=active', active);
    this.cluster.set('/nodes/pve1/tasks', all);
  }

  /** Creates request 1 for guest 105 as mira, and approves it as tom. */
  async createApprovedRequest(acceptRisks: RiskKind[] = []): Promise<void> {
    await this.service.approvals.request(this.cluster, mira, request);
    await this.service.approvals.approve(1, tom, { ...target, accept_risks: acceptRisks });
  }

  async record(id = 1) {
    const record = await this.store.approvalRequests.find(id);
    assert.ok(record && isGuestRequest(record));
    return record;
  }
}

/** Asserts that a call is rejected with this status and reason, and returns the error. */
export async function assertRejected(
  work: Promise<unknown>,
  status: number,
  reason: string,
): Promise<ChangeRejectedError> {
  try {
    await work;
  } catch (error) {
    assert.ok(error instanceof ChangeRejectedError, String(error));
    assert.deepEqual([error.status, error.reason], [status, reason], error.detail);
    return error;
  }
  throw new assert.AssertionError({ message: `expected ${reason}` });
}
