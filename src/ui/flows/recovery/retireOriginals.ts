import { longTimeoutMs } from '../../../client/apiCaller.ts';
import { recoveryRoutes as routes } from '../../../contract/operate/recoveryRoutes.ts';
import { rightsMessages } from '../../access/rightsMessages.ts';
import { runPageKey } from '../../plans/planPage.ts';
import { originalLines, vmidsToRetire } from '../../recovery/recoveryText.ts';
import { recoveryViewMessages as messages } from '../../recovery/recoveryViewMessages.ts';
import { requestAccess } from '../access/obtainAccess.ts';
import { fetchFrom } from '../drafts/prompts.ts';
import type { FlowContext } from '../flowContext.ts';
import { checkClusterAccess, confirmOnCluster } from '../operations/clusterAccess.ts';

/** Stops the guests of a cluster that were recovered elsewhere, and keeps them from starting again. */
export async function retireOriginals(context: FlowContext, clusterId: string): Promise<void> {
  const { host } = context;
  const title = messages.retire();
  const access = await checkClusterAccess(context, clusterId, title, 'operate_guests');
  if (access === null) return;
  const request = { params: { cluster: access.cluster }, timeoutMs: longTimeoutMs };
  const found = await fetchFrom(access, ({ call }) => call(routes.originals, request));
  const lines = [found.summary, ...originalLines(found)];
  const vmids = vmidsToRetire(found);
  if (vmids.length === 0) return void host.notify('info', lines.join(' '));
  if (found.missing_rights !== undefined) {
    const choice = await host.ask(
      title,
      [found.missing_rights.text, ...found.missing_rights.commands].join('\n'),
      { grant: rightsMessages.getAccess(), accept: messages.retireAnyway() },
    );
    if (choice === undefined) return;
    if (choice === 'grant')
      return (await requestAccess(context, clusterId, 'recovery'))
        ? retireOriginals(context, clusterId)
        : undefined;
  }
  if ((await confirmOnCluster(context, clusterId, { title, lines }, { retire: title })) === undefined) return;
  const runUuid = context.newUuid();
  await fetchFrom(access, ({ call }) =>
    call(routes.retire, { ...request, body: { run_uuid: runUuid, vmids } }),
  );
  await host.openPage('proxbox.plan', runPageKey({ connectionId: access.connection.id, runUuid }));
}
