import type { ExplainedFinding } from '../../../../contract/operate/findingCatalog.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import type { RunItemRecord } from '../../../store/repositories/runRepository.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import type { ActionSubject } from './actions/guardedAction.ts';
import type { LiveGuest } from './guestSnapshot.ts';

/** The operation that precedes an overwrite. */
export type PrecautionStep = OperationStep & { readonly operation: 'test_restore' | 'backup' };

/** What an execution does first, so that a backup that cannot be read does not cost the guest that it overwrites. */
export interface Precaution {
  /** A test restore or a backup of the guest; `null` if neither is possible, and the finding is a risk. */
  readonly step: PrecautionStep | null;
  readonly finding: ExplainedFinding;
}

/** Plans precautions, and runs each as an ordinary operation. */
export interface Precautions {
  /** Returns `null` if the request needs none. Rejects with a 502 `ChangeRejectedError`. */
  plan(subject: ActionSubject, live: LiveGuest, cluster: IntentCluster): Promise<Precaution | null>;
  /** Starts the run, unless it exists. */
  start(step: OperationStep, cluster: IntentCluster, actor: IntentActor, runUuid: string): Promise<void>;
  /** Returns the step of that run once it has ended. */
  findResult(runUuid: string): Promise<RunItemRecord | undefined>;
}
