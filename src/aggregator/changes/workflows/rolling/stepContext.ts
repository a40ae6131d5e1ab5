import type { Message } from '../../../../base/messageCatalog.ts';
import type { AuditJournal } from '../../../store/audit/auditJournal.ts';
import type { ActorLookup, IntentActor } from '../../facts/intentActor.ts';
import { writeBlocker } from '../../facts/intentSettings.ts';
import type { IntentService } from '../intentService.ts';
import type { GateInput } from './gates.ts';
import { type RollingCluster, readLiveState } from './liveState.ts';
import { rollingMessages } from './rollingMessages.ts';
import type { ManualCommand, NodeState, RollingRunState, StepState } from './rollingState.ts';
import type { WaitReason } from './waitReason.ts';

/** The input and result types of the steps of a rolling update. */

/** The permissions that a rolling update requires. */
export const rollingPermissions = ['operate_nodes', 'operate_guests'] as const;

/** The context for one evaluation of a run. */
export interface RunContext {
  readonly uuid: string;
  /** A copy that the evaluation changes. It is stored afterward. */
  readonly state: RollingRunState;
  readonly cluster: RollingCluster;
  readonly intent: Pick<IntentService, 'operate' | 'store' | 'settings'>;
  readonly journal: AuditJournal;
  readonly findActorByKey: ActorLookup;
  /**
   * Stores the state now. It must precede every call to Proxmox, because it rejects if a user has paused or canceled
   * the run in the meantime, or another process has taken it over.
   */
  readonly save: () => Promise<void>;
}

export interface StepContext extends RunContext {
  readonly node: NodeState;
  readonly step: StepState;
}

export type StepResult =
  | WaitReason
  | { readonly kind: 'done' | 'skipped'; readonly message?: Message }
  /** An operation or a reboot is in progress. */
  | { readonly kind: 'working'; readonly message: Message }
  /** The step has changed the plan, so another step may be next. */
  | { readonly kind: 'replanned' }
  | { readonly kind: 'manual'; readonly manual: ManualCommand; readonly message?: Message | null }
  | { readonly kind: 'pause'; readonly message: Message };

/** Evaluates a step once and never waits. It may be evaluated again after any crash. Rejects with `HttpFailure`. */
export type Step = (context: StepContext) => Promise<StepResult>;

/** Reads the cluster for the gates of the current node. Rejects with `HttpFailure`. */
export async function readGateInput({ cluster, state, node }: StepContext): Promise<GateInput> {
  return { cluster, plan: state, node, liveState: await readLiveState(cluster.api) };
}

/** Returns the run's actor, or a `pause` result if its key is no longer authorized or writes are disabled. */
export async function authorize({
  state,
  cluster,
  intent,
  findActorByKey,
}: RunContext): Promise<IntentActor | StepResult> {
  const actor = await findActorByKey(state.key.id, state.key.actor, cluster.key);
  if (actor === null || !rollingPermissions.every((permission) => actor.has(permission)))
    return { kind: 'pause', message: rollingMessages.keyRevoked.message({ actor: state.key.actor }) };
  const blocker = writeBlocker(await intent.settings(), cluster);
  return blocker === null
    ? actor
    : { kind: 'pause', message: rollingMessages.writesDisabled.message({ reason: blocker.message }) };
}
