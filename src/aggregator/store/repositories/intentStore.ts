import type { StoreChanges } from '../changes/storeChanges.ts';
import type { ApprovalRequestStore } from './approvalRequestRepository.ts';
import type { LeaseRepository } from './leaseRepository.ts';
import type { PlanStore } from './planRepository.ts';
import type { RestoreTestStore } from './restoreTestRepository.ts';
import type { RunStore } from './runRepository.ts';

/**
 * The stored plans, runs and approval requests. Times are in epoch milliseconds. Several processes can share the
 * store: work that must happen once is claimed with compare-and-set and held with an expiring lease.
 */
export interface IntentStore {
  readonly changes?: StoreChanges;
  readonly plans: PlanStore;
  readonly runs: RunStore;
  readonly leases: LeaseRepository;
  readonly approvalRequests: ApprovalRequestStore;
  readonly restoreTests: RestoreTestStore;
}
