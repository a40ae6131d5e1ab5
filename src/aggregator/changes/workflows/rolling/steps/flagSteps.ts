import { redactText } from '../../../../../base/redact.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { mayHaveStartedTask, mayHaveTakenEffect } from '../../../../../pve/writeOutcome.ts';
import { isCephNotInstalled } from '../../../../collect/ceph/cephRequests.ts';
import { formatProxmoxError } from '../../operations/proxmoxErrorText.ts';
import { sendOperationCall } from '../../operations/sendOperationCall.ts';
import { isNooutSet, readCephStatus } from '../cephGate.ts';
import { readLiveState } from '../liveState.ts';
import { gateMessages, rollingMessages as messages } from '../rollingMessages.ts';
import { makeNooutManual } from '../rollingState.ts';
import { nooutCommand } from '../shellCommands.ts';
import { authorize, type Step, type StepContext, type StepResult } from '../stepContext.ts';
import { pauseIfPersistent, type WaitReason } from '../waitReason.ts';

/** The steps that set and clear Ceph's `noout` flag. A flag that was set outside the run is not cleared. */

export const setNoout: Step = async (context) => {
  const { state } = context;
  const isSet = await readFlag(context);
  if (typeof isSet !== 'boolean') return isSet;
  if (isSet && state.noout === null)
    return { kind: 'skipped', message: messages.nooutSetExternally.message() };
  const result = isSet ? null : await changeFlag(context, true);
  if (result !== null) return result;
  state.noout = 'set';
  return { kind: 'done' };
};

export const clearNoout: Step = async (context) => {
  const { state } = context;
  if (state.noout === null) return { kind: 'skipped', message: messages.nooutSetExternally.message() };
  const isSet = await readFlag(context);
  if (typeof isSet !== 'boolean') return isSet;
  const result = isSet ? await changeFlag(context, false) : null;
  if (result !== null) return result;
  state.noout = null;
  return { kind: 'done' };
};

async function readFlag({ cluster }: StepContext): Promise<boolean | WaitReason> {
  const status = await readCephStatus(cluster, (await readLiveState(cluster.api)).facts);
  return 'value' in status
    ? isNooutSet(status) === true
    : pauseIfPersistent(gateMessages.cephUnknown.message({ error: status.error }));
}

/** Sends the call, or asks a user to change the flag. Returns `null` once Proxmox has confirmed the change. */
async function changeFlag(context: StepContext, value: boolean): Promise<StepResult | null> {
  const { uuid, state, cluster, journal, step } = context;
  const actor = await authorize(context);
  if ('kind' in actor) return actor;
  const before = state.noout;
  if (value) state.noout = 'requested';
  if (step.isManual) {
    const instruction = (value ? messages.setNoout : messages.clearNoout).message();
    return { kind: 'manual', manual: { command: nooutCommand(value ? 'set' : 'unset'), instruction } };
  }
  await context.save();
  const entry = await journal.begin({
    actor: actor.actor,
    keyId: actor.keyId,
    action: `rolling_update_${step.kind}`,
    cluster: cluster.key,
    target: 'ceph/noout',
    details: { rolling_update: uuid },
  });
  try {
    const params = { value: value ? 1 : 0 };
    await sendOperationCall(cluster, { method: 'PUT', path: '/cluster/ceph/flags/noout', params });
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    // Proxmox does not forward this call, so it fails if the node that receives it has no Ceph.
    const requiresManualStep = error.code === 'forbidden' || isCephNotInstalled(error.message);
    const isUnknown = !requiresManualStep && (mayHaveTakenEffect(error) || mayHaveStartedTask(error));
    await journal.complete(entry, {
      result: isUnknown ? 'outcome_unknown' : 'failed',
      message: error.message,
    });
    if (!isUnknown) state.noout = before;
    if (requiresManualStep) {
      makeNooutManual(state);
      return { kind: 'replanned' };
    }
    return {
      kind: 'pause',
      message: messages.flagFailed.message({ error: redactText(formatProxmoxError(error.message)) }),
    };
  }
  await journal.complete(entry, { result: 'succeeded' });
  return null;
}
