import { joinSentences } from '../../../../../base/text.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import { reasonCodes } from '../../../../../contract/intent/reasonCodes.ts';
import type { OperationOptions } from '../../../../../contract/operate/operations.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import { haSid } from '../../../checks/feasibility/haConsequences.ts';
import { guardLostNode } from '../../../checks/guards/duplicates/lostNodeRules.ts';
import { type ChangeResult, changeResult } from '../../../execution/changeResult.ts';
import { maxInterruptionMs } from '../../../execution/runs/runLease.ts';
import { runFurtherCall } from '../furtherCall.ts';
import { readGuestSubject } from '../guestSubject.ts';
import { type HaResourceSubject, haResources, requestedStateOf } from '../haResourceSubject.ts';
import type { FollowUpContext, Operation, StepBlocker } from '../operation.ts';
import { rejectedResult, unknownResult } from '../operationResults.ts';
import { setHaState } from './haResource.ts';
import { movedGuestMessages as messages } from './movedGuestMessages.ts';
import { start } from './power.ts';

/**
 * Brings back a frozen HA guest whose configuration was moved. HA keeps it on the offline node, and drops every start,
 * until the resource has been `ignored` for one round. All calls are one step, so that a cancellation, a pause or a
 * restart cannot come between ignoring the resource and requesting its state again.
 */

type Options = OperationOptions<'unfreeze'>;

const ignored = { state: 'ignored' } as const;
/** The refusals that can end by themselves. */
const temporaryCodes = ['no_quorum', 'cluster_unreachable'];

export const unfreeze: Operation<HaResourceSubject, Options> = {
  subjectKind: haResources,
  taskTypes: [],
  isIdempotent: true,
  successMessage: () => messages.unfrozen(),
  noOpMessage: () => messages.unfrozen(),
  isRecorded: isIgnored,
  isInDesiredState: (resource, { state }, api, sent) =>
    setHaState.isInDesiredState(resource, sent === null ? { state } : ignored, api, sent),
  blocker: (resource) =>
    resource.haState === 'freeze' || isIgnored(resource)
      ? null
      : {
          code: 'ha_not_frozen',
          message: messages.notFrozen({ guest: guestLabel(resource), state: resource.state }),
        },
  call: (resource, _options, context) => setHaState.call(resource, ignored, context),
  async followUp(released, options, context) {
    if (released.outcome === 'refused' && released.reason !== 'not_sent') return released;
    // After a restart, HA starts the guest.
    const startsItself = options.state === 'started' && released.status === 'succeeded' && context.live;
    const started = startsItself ? await startGuest(options, context) : null;
    const restored = await restoreState(options, context);
    if (restored === null) return released;
    if (started === null || started.status === 'succeeded' || restored.status === 'succeeded')
      return restored;
    return { ...restored, message: joinSentences(...new Set([started.message, restored.message])) };
  },
};

function isIgnored({ entry }: HaResourceSubject): boolean {
  return entry !== null && requestedStateOf(entry) === 'ignored';
}

async function startGuest({ from }: Options, context: FollowUpContext): Promise<ChangeResult | null> {
  // The same refusal, if it lasts, is reported when the state is restored.
  if ((await context.findRefusal('start_moved', { from })) !== null) return null;
  try {
    const guest = await readGuestSubject(context.cluster.api, context.item.vmid ?? 0);
    return guest && (await runFurtherCall(context, guest, start, {}));
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    return rejectedResult(error.message);
  }
}

/** Requests the former state, and waits out a short outage for that. Returns `null` if HA never ignored the resource. */
async function restoreState(options: Options, context: FollowUpContext): Promise<ChangeResult | null> {
  const { clock, taskRunner, item } = context;
  const deadlineMs = clock.monotonicMs() + maxInterruptionMs;
  for (;;) {
    const outcome = await tryRestore(options, context).catch((error: unknown): StepBlocker => {
      if (!(error instanceof HttpFailure)) throw error;
      return { code: 'cluster_unreachable', message: error.message };
    });
    if (outcome === null || !('code' in outcome)) return outcome;
    if (!temporaryCodes.includes(outcome.code) || clock.monotonicMs() > deadlineMs) {
      const sid = haSid(item.kind === 'lxc' ? 'lxc' : 'qemu', item.vmid ?? 0);
      const message = messages.leftIgnored({ reason: outcome.message, sid, state: options.state });
      return changeResult('partial', 'error', message, 'ha_left_ignored');
    }
    await taskRunner.pause(context, 5);
  }
}

async function tryRestore(
  { from, state }: Options,
  context: FollowUpContext,
): Promise<ChangeResult | StepBlocker | null> {
  const { cluster, clock, item } = context;
  const read = () => haResources.read(cluster.api, item);
  const resource = await read();
  if (resource?.entry == null) return unknownResult(messages.resourceGone());
  if (!isIgnored(resource))
    return resource.haState === 'freeze'
      ? null
      : runFurtherCall(context, resource, setHaState, { state }, clock.now());
  const refusal =
    (state === 'started' ? await guardStartByHa(from, context) : null) ??
    (await context.findRefusal('set_ha_state', { state }));
  if (refusal !== null && refusal.code !== reasonCodes.alreadyInState) return refusal;
  const result = await runFurtherCall(context, resource, setHaState, { state });
  const after = result.status === 'succeeded' ? null : await read();
  return after !== null && isIgnored(after)
    ? { code: 'cluster_unreachable', message: result.message }
    : result;
}

/** Requesting `started` starts a stopped guest. A node that has booted since the run began has no copy left. */
async function guardStartByHa(
  node: string,
  { cluster: { api }, item, store, clock }: FollowUpContext,
): Promise<StepBlocker | null> {
  if ((await readGuestSubject(api, item.vmid ?? 0))?.status === 'running') return null;
  const refusal = await guardLostNode(api, node);
  if (refusal?.code !== 'node_online' && refusal?.code !== 'node_responds') return refusal;
  const uptimeSeconds = (await orNull(pveApi.nodeStatus.read(api, { node })))?.uptime;
  const confirmedMs = (await store.runs.find(item.run_uuid))?.run.created_at_ms ?? clock.now();
  return uptimeSeconds != null && uptimeSeconds * 1000 < clock.now() - confirmedMs ? null : refusal;
}
