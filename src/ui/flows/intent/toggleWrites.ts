import { joinSentences, plainText } from '../../../base/text.ts';
import { hasPermission } from '../../../contract/access/grants.ts';
import type { Me } from '../../../contract/intent/identity.ts';
import type { PlanReply } from '../../../contract/intent/plan.ts';
import type { IntentSettingsPatch } from '../../../contract/intent/settings.ts';
import { enableWritesPhrase } from '../../../contract/intent/settings.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import { enableWritesConfirmation } from '../../changes/applyConfirmation.ts';
import { formatIntentError } from '../../changes/intentErrors.ts';
import { hostMessages } from '../../host/hostMessages.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { availabilityMessages } from '../../operations/availabilityMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { pickClusterId } from '../pickCluster.ts';
import { callServer } from '../pickServer.ts';
import { intentCommandMessages } from './intentCommandMessages.ts';
import { reviewToken } from './reviewToken.ts';

/** Commands that turn write access to Proxmox on and off. */

/**
 * Checks the token, and turns on the server's master switch and the switch of one cluster after the user has typed the
 * cluster's name. It offers self-approval to a person who works alone. Resolves to whether the user typed the name.
 *
 * @param plan a plan that the same prompt confirms. The caller applies it.
 */
export async function turnOnWrites(
  context: FlowContext,
  argument: unknown,
  plan?: PlanReply,
): Promise<boolean> {
  const { host } = context;
  const chosen = await chooseCluster(context, argument, intentCommandMessages.selectClusterToEnableWrites());
  if (chosen === undefined) return false;
  const { active, entry, name } = chosen;
  const me = await callServer(active, (intent) => intent.me());
  if (!hasPermission(me, 'admin', entry.record.key))
    throw new UserFacingError(
      availabilityMessages.missingPermission({ connection: active.name, role: 'administrator' }),
    );
  const token = await reviewToken(context, entry);
  if (token === 'canceled') return false;
  // The buttons depend on the polled privileges, which are otherwise read only every few minutes.
  if (entry.record.missingPrivileges.length > 0) void active.connection.refresh().catch(() => undefined);
  const isEnabled = me.writes_enabled === true && me.writable_clusters.includes(entry.record.key);
  if (!isEnabled && !(await confirmAndEnable(context, chosen, me, plan))) return false;
  void host.notify(
    'info',
    joinSentences(
      intentCommandMessages.writesEnabled({ cluster: name }),
      token === 'notChecked' ? intentCommandMessages.tokenNotChecked() : null,
    ),
  );
  await context.plans.replanOpen(active.id);
  return !isEnabled;
}

/** Enables write access after the user has typed the cluster's name. Resolves to `false` if the user cancels. */
export async function confirmAndEnable(
  context: FlowContext,
  chosen: SelectedCluster,
  me: Me,
  plan?: PlanReply,
): Promise<boolean> {
  const { active, entry, name } = chosen;
  const isDirect = entry.connection.kind === 'proxmox';
  const confirmation = enableWritesConfirmation(isDirect ? null : active.name, entry.record.name, name, plan);
  const allowsSelfApproval =
    (isDirect || me.works_alone === true) &&
    me.self_approval_allowed !== true &&
    (await pickSelfApproval(context, confirmation.title));
  if (allowsSelfApproval === undefined || !(await context.host.confirm(confirmation))) return false;
  await patchSettings(context, chosen, {
    netbox_to_proxmox_enabled: true,
    netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
    endpoints: [{ cluster: entry.record.key, allow_writes: true }],
    ...(allowsSelfApproval ? { intent_apply_authorization_self_approve_allowed: true } : {}),
  });
  return true;
}

async function pickSelfApproval({ host }: FlowContext, title: string): Promise<boolean | undefined> {
  const items = [
    {
      label: intentCommandMessages.keepApprovals(),
      detail: intentCommandMessages.keepApprovalsDetail(),
      isAllowed: false,
    },
    {
      label: intentCommandMessages.allowSelfApproval(),
      detail: intentCommandMessages.allowSelfApprovalDetail(),
      isAllowed: true,
    },
  ];
  return (await host.pick(items, { title, placeHolder: intentCommandMessages.selectApprovalMode() }))
    ?.isAllowed;
}

/**
 * Turns off writes for one cluster or the whole server. This is the safe direction, so no typed confirmation is
 * required.
 */
export async function turnOffWrites(
  context: FlowContext,

  argument: unknown,
): Promise<void> {
  const chosen = await chooseCluster(context, argument, intentCommandMessages.selectClusterToDisableWrites());
  if (chosen === undefined) return;

  const answer = await context.host.ask(
    intentCommandMessages.disableWritesQuestion({ name: plainText(chosen.active.name, 60) }),
    intentCommandMessages.disableWritesDetail(),
    {
      cluster: intentCommandMessages.onlyCluster({ cluster: chosen.name }),
      server: intentCommandMessages.allClusters(),
    },
  );
  if (answer === undefined) return;
  await patchSettings(
    context,
    chosen,
    answer === 'server'
      ? { netbox_to_proxmox_enabled: false }
      : { endpoints: [{ cluster: chosen.entry.record.key, allow_writes: false }] },
  );
  await context.plans.replanOpen(chosen.active.id);
}

async function chooseCluster(context: FlowContext, argument: unknown, placeholder: string) {
  const { model } = context;
  const id = await pickClusterId(context, argument, placeholder);
  const entry = id === undefined ? undefined : model.clusterEntry(id);
  if (entry === undefined) return undefined;
  const active = context.server(entry.connection.id);
  if (active === undefined)
    throw new UserFacingError(
      hostMessages.connectionDisabled({ name: plainText(entry.connection.name, 60) }),
    );
  return {
    active,
    entry,
    name: plainText(clusterDisplayName(model, entry), 60),
  };
}

type SelectedCluster = NonNullable<Awaited<ReturnType<typeof chooseCluster>>>;

async function patchSettings(
  context: FlowContext,
  { active }: SelectedCluster,
  patch: IntentSettingsPatch,
): Promise<void> {
  try {
    await active.intent.changeSettings(patch);
    // Refresh now, so that the next permission check does not use the old setting.
    await context.poller.refresh();
  } catch (error) {
    throw new UserFacingError(formatIntentError(error, active.name));
  }
}
