import { joinSentences, plainText } from '../../../base/text.ts';
import { type AccessNeed, accessNeeds, type RightsCheck } from '../../../contract/access/clusterAccess.ts';
import { hasPermission } from '../../../contract/access/grants.ts';
import type { Me } from '../../../contract/intent/identity.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import type { ClusterEntry } from '../../../domain/model/fleetRecordLookup.ts';
import { describeMissing } from '../../access/describeCheck.ts';
import { rightsMessages as messages } from '../../access/rightsMessages.ts';
import { hostMessages } from '../../host/hostMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { confirmAndEnable } from '../intent/toggleWrites.ts';
import { callServer } from '../pickServer.ts';
import { replaceOwnKey } from './issueKeys.ts';
import { offerGrant } from './offerGrant.ts';

/** Names every right that an action lacks, and leads the user through getting them. */

/**
 * Resolves to whether the action can continue, or to `null` if the aggregator cannot check it.
 *
 * @param action its title, such as "Shut Down". Without an action, `null` also means that nothing is missing.
 */
export async function obtainAccess(
  context: FlowContext,
  entry: ClusterEntry,
  need: AccessNeed,
  action?: string,
): Promise<boolean | null> {
  const { host, model, poller } = context;
  const active = context.server(entry.connection.id);
  if (active === undefined) return null;
  const read = async () => (await active.intent.access.check(entry.record.key, need))?.[0];
  let check = await read().catch(() => undefined);
  if (check === undefined) return null;
  if (check.state !== 'unavailable') return action === undefined ? null : true;

  const me = await callServer(active, (intent) => intent.me());
  const name = plainText(clusterDisplayName(model, entry), 60);
  const question =
    action === undefined
      ? messages.allowTitle({ cluster: name })
      : messages.refused({ action, cluster: name });
  const obstacle = findObstacle(check, me, entry);
  if (obstacle !== null) {
    const detail = [...describeMissing(check), obstacle].join('\n');
    if (await host.ask(question, detail, { open: messages.openAccess() }))
      await openAccessPage(context, entry);
    return false;
  }
  const label = check.missingPermissions.length > 0 ? messages.continue() : hostMessages.turnOnWrites();
  if (check.grant === null && !(await host.ask(question, describeSteps(check).join('\n'), { enable: label })))
    return false;
  for (let attempt = 0; check.grant !== null; attempt += 1) {
    const lines = [...describeSteps(check), ...(attempt === 0 ? [] : [messages.stillMissing()])];
    if ((await offerGrant(context, entry, { question, lines, grant: check.grant })) === undefined)
      return false;
    check = (await callServer(active, read)) ?? check;
    // The buttons depend on the polled privileges, which are otherwise read only every few minutes.
    if (check.grant === null) await active.connection.refresh().catch(() => undefined);
  }
  if (check.needsWriteAccess && !(await confirmAndEnable(context, { active, entry, name }, me))) return false;
  if (check.missingPermissions.length > 0) await replaceOwnKey(context, active, me);
  await poller.refresh();
  await context.plans.replanOpen(active.id);
  return true;
}

/**
 * Runs {@link obtainAccess} for a button, and resolves to whether rights were granted. If there is nothing to offer, as
 * for a token that is limited to some guests, it opens the Access page.
 */
export async function requestAccess(context: FlowContext, recordId: string, name?: string): Promise<boolean> {
  const entry = context.model.entryOf(recordId);
  if (entry === undefined) return false;
  const need = accessNeeds.find((each) => each === name);
  const isGranted = need === undefined ? null : await obtainAccess(context, entry, need);
  if (isGranted === null) await openAccessPage(context, entry);
  // Open forms plan again.
  context.runFinished.fire();
  return isGranted === true;
}

async function openAccessPage({ host }: FlowContext, { id, connection }: ClusterEntry): Promise<void> {
  const page = await host.openPage('proxbox.access', connection.id);
  await page.handle?.({ kind: 'input', name: 'cluster', value: id });
}

/** Returns who must act instead of the user, if anyone. */
function findObstacle(
  { missingPrivileges, missingPermissions, needsWriteAccess, grant }: RightsCheck,
  me: Me,
  { record }: ClusterEntry,
): string | null {
  if (missingPrivileges.length > 0 && grant === null) return messages.needsProxmoxAdministrator();
  if (missingPermissions.length === 0 && !needsWriteAccess) return null;
  // Only an administrator of all clusters can turn on the master switch.
  const needsMasterSwitch = needsWriteAccess && me.writes_enabled !== true;
  if (!hasPermission(me, 'admin', record.key) || (needsMasterSwitch && me.clusters != null))
    return messages.needsAdministrator();
  return missingPermissions.length > 0 && me.grants !== undefined ? messages.needsGroup() : null;
}

function describeSteps(check: RightsCheck): string[] {
  const steps = joinSentences(
    check.needsWriteAccess ? messages.writesFollow() : null,
    check.missingPermissions.length > 0 ? messages.keyFollows() : null,
  );
  return [...describeMissing(check), ...(steps === '' ? [] : ['', steps])];
}
