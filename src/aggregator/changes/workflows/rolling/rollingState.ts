import type { Message } from '../../../../base/messageCatalog.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import type { RiskKind } from '../../../../contract/operate/risks.ts';
import {
  type PlannedGuest,
  type RollingMode,
  type RollingStepKind,
  rollingStepKinds,
} from '../../../../contract/rolling/rollingPreview.ts';
import type { Leftover, RollingGuest } from '../../../../contract/rolling/rollingUpdate.ts';

/**
 * The stored state of a rolling update. It is one JSON document, so that each transition is one compare-and-set. Later
 * versions must be able to continue from it. Times are epoch milliseconds.
 *
 * A step never blocks. It reads the live cluster, and is evaluated again at the next poll or after a crash. A
 * compare-and-set of the document precedes every call, so a pause, a cancellation or a takeover prevents the next
 * one. Resuming never overrides unknown health, an offline node, a loss of quorum or blocked Ceph I/O.
 */

export interface StepState {
  readonly kind: RollingStepKind;
  isManual: boolean;
  state: 'pending' | 'active' | 'done' | 'skipped';
  message: Message | null;
  startedMs: number | null;
  endedMs: number | null;
  /** The client process that has started the step's command. The command may outlive that process. */
  executorId?: string | undefined;
}

export interface GuestState extends PlannedGuest {
  readonly kind: 'qemu' | 'lxc';
  state: Exclude<RollingGuest['state'], 'unknown'>;
  operation_run_uuid: string | null;
}

/** A guest on any node that is shut down before a guest that serves its storage, and started after it. */
export interface UserState extends Pick<GuestState, 'vmid' | 'kind' | 'name'> {
  readonly server: number;
  /** Whether the run has requested its shutdown, and has not seen it running again since its server returned. */
  isStopped: boolean;
}

export interface NodeState {
  readonly name: string;
  steps: StepState[];
  guests: GuestState[];
  /** In the order of their shutdowns. Only set with `stop_users`. */
  users?: UserState[];
  /** Whether the run has enabled maintenance mode or asked a user to, and has not seen it disabled since. */
  isMaintenanceRequested: boolean;
  /** The reboot request, which is stored before it is sent. */
  reboot: {
    readonly requestedMs: number;
    readonly uptimeSeconds: number;
    /** `notSent`: Proxmox did not accept the request. `overdue`: the reboot timed out, which paused the run. */
    status: 'requested' | 'notSent' | 'overdue' | 'done';
  } | null;
}

/** A command that the run is waiting for. */
export interface ManualCommand {
  readonly command: string;
  readonly instruction: Message;
}

/** The plan that the user reviewed in the preview. */
export interface RollingPlan {
  readonly mode: RollingMode;
  readonly alwaysReboot: boolean;
  readonly acceptsRisks: boolean;
  readonly stopsUsers?: boolean;
  readonly usesCeph: boolean;
  /** The nodes that are intentionally off. All others must be online. */
  readonly offNodes: readonly string[];
  readonly nodes: readonly NodeState[];
  /** The keys of the problems, such as alarms, that a user has accepted. They no longer pause the run. */
  accepted: string[];
}

/** The guests of one node that have one status. Grouping keeps the document of a large cluster small. */
export interface GuestGroup {
  readonly node: string;
  readonly status: string;
  readonly vmids: number[];
}

export interface RollingRunState extends RollingPlan {
  /** All guests at the start of the run. Release 0.3.0 did not store them. */
  readonly initialGuests?: readonly GuestGroup[];
  /** Who started the run. */
  readonly actor: string;
  /** The API key that authorizes the run. It belongs to the user who started or last resumed it. */
  key: { readonly id: string; readonly actor: string };
  readonly allowedShutdowns: readonly number[];
  /** The risks that its start has named, which each of its operations accepts. */
  readonly acceptedRisks?: readonly RiskKind[];
  /** `requested`: the flag may have been set. `set`: the run has set it. `null`: the run must not clear it. */
  noout: 'requested' | 'set' | null;
  /** Each operation is a run of its own. Its ID is this prefix and the number of operations before it. */
  readonly operationPrefix: string;
  operationCount: number;
  /** The operation in progress, which is stored before it is started. `vmid` is `null` if it acts on the node. */
  operation: { readonly node: string; readonly vmid: number | null } | null;
  /** The number of consecutive operations that were not sent for a temporary reason. */
  retries: number;
  wait: {
    readonly reason: Message | null;
    readonly manual: ManualCommand | null;
    readonly sinceMs: number;
    /** When the grace period before a pause started, or `null` if the run may wait indefinitely. */
    readonly graceStartedMs: number | null;
  } | null;
  /** Set while the run is paused. Resuming adds the keys in `accepts` to `accepted`. */
  pause: { readonly reason: Message; readonly accepts: readonly string[]; readonly sinceMs: number } | null;
  /** A user's request for the current step that the worker has not processed yet. */
  request: { readonly action: 'confirm' | 'skip'; readonly actor: string } | null;
  isCancelRequested: boolean;
  result: 'succeeded' | 'cancelled' | null;
  warnings: Message[];
  leftovers: Leftover[];
}

/** Returns the first unfinished step, or `null` if there is none. */
export function currentStep({ nodes }: RollingPlan): { node: NodeState; step: StepState } | null {
  for (const node of nodes) {
    const step = node.steps.find(({ state }) => state === 'pending' || state === 'active');
    if (step !== undefined) return { node, step };
  }
  return null;
}

/** Returns the mode of a run and the number of its current node. */
export function progressOf(plan: RollingPlan): { mode: string; position: number; total: number } {
  const current = currentStep(plan);
  const total = plan.nodes.length;
  return {
    mode: plan.mode,
    position: current === null ? total : plan.nodes.indexOf(current.node) + 1,
    total,
  };
}

/** Returns the node that must not receive guests, from the start of its drain until it has recovered, or `null`. */
export function updatingNode(plan: RollingPlan): string | null {
  const current = currentStep(plan);
  if (current === null || current.step.kind === 'check') return null;
  return rollingStepKinds.indexOf(current.step.kind) > rollingStepKinds.indexOf('recover')
    ? null
    : current.node.name;
}

/** Returns whether a node has a step of this kind. */
export function hasStep({ steps }: NodeState, kind: RollingStepKind): boolean {
  return steps.some((step) => step.kind === kind);
}

/** Leaves `noout` to a user, who is asked to set it before the first remaining node and to clear it after the last. */
export function makeNooutManual({ nodes, noout }: Pick<RollingRunState, 'nodes' | 'noout'>): void {
  const remaining = nodes
    .flatMap(({ steps }) => steps)
    .filter(({ kind, state }) => kind.endsWith('_noout') && (state === 'pending' || state === 'active'));
  const needless = remaining.slice(noout === 'set' ? 0 : 1, -1);
  for (const step of remaining) step.isManual = true;
  for (const node of nodes) node.steps = node.steps.filter((step) => !needless.includes(step));
}

/** Records whether a user has to perform a node's remaining steps that switch maintenance mode. */
export function markMaintenanceSteps({ steps }: NodeState, isManual: boolean): void {
  for (const step of steps)
    if (step.kind.endsWith('_maintenance') && step.state !== 'done') step.isManual = isManual;
}

/** Returns the node whose reboot is the operation in progress, if there is one. */
export function rebootingNode({ operation, nodes }: RollingRunState): NodeState | undefined {
  return nodes.find(
    ({ name, reboot }) =>
      name === operation?.node && operation.vmid === null && reboot?.status === 'requested',
  );
}

/** Returns the step that sets `noout` for a node's reboot, which may belong to an earlier node. */
export function nooutStepFor({ nodes }: RollingPlan, node: NodeState): StepState | undefined {
  const steps = nodes.flatMap((other) => other.steps);
  const rebootIndex = steps.findIndex((step) => step.kind === 'reboot' && node.steps.includes(step));
  const latest = steps.slice(0, rebootIndex).findLast(({ kind }) => kind.endsWith('_noout'));
  return latest?.kind === 'set_noout' ? latest : undefined;
}

/** Returns whether a user may skip a step. Skipping any other step could harm guests or block the next node. */
export function isSkippable({ kind, state }: StepState): boolean {
  return state === 'active' && (kind === 'update' || kind === 'return_guests');
}

/** Adds steps to a node in their fixed order, or makes them pending again. */
export function scheduleSteps(node: NodeState, ...kinds: readonly RollingStepKind[]): void {
  for (const kind of kinds) {
    const existing = node.steps.find((step) => step.kind === kind);
    const isManual = kind === 'update' || kind === 'enter_maintenance' || kind === 'leave_maintenance';
    if (existing !== undefined)
      Object.assign(existing, { state: 'pending', message: null, endedMs: null, executorId: undefined });
    else node.steps.push({ kind, isManual, state: 'pending', message: null, startedMs: null, endedMs: null });
  }
  node.steps.sort((a, b) => rollingStepKinds.indexOf(a.kind) - rollingStepKinds.indexOf(b.kind));
}

/** Returns the message parameters that identify a guest. `guest` is a label such as `VM 101 (web-1)`. */
export function guestParams(guest: Pick<GuestState, 'vmid' | 'kind' | 'name'>): {
  readonly guest: string;
  readonly vmid: number;
} {
  return { vmid: guest.vmid, guest: guestLabel(guest) };
}

/** Returns a new copy of a run's stored state. */
export function parseRunState(record: { readonly state_json: string }): RollingRunState {
  return JSON.parse(record.state_json) as RollingRunState;
}
