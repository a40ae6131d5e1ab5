import { recoveryRoutes } from '../../../contract/operate/recoveryRoutes.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import { toFleetId } from '../../../domain/model/fleetIds.ts';
import { hostMessages } from '../../host/hostMessages.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import type { PageController } from '../../pages/pageController.ts';
import { runPageKey } from '../../plans/planPage.ts';
import { RecoveryPage, type RecoverySource } from '../../recovery/recoveryPage.ts';
import { recoveryViewMessages as messages } from '../../recovery/recoveryViewMessages.ts';
import { knownRecordId } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import { pickClusterId } from '../pickCluster.ts';
import { callServer } from '../pickServer.ts';

/** Opens the form that plans the recovery of a cluster's or a node's guests. */
export async function recoverGuests(context: FlowContext, argument: unknown): Promise<void> {
  const { model, host } = context;
  const subject = await pickClusterId(context, argument, messages.selectCluster());
  const lost = model.node(knownRecordId(model, argument) ?? '')?.name ?? '';
  if (subject === undefined) return;
  const isReinstalled = model.staleReason(subject) === null && model.index(subject).ids.guest.size === 0;
  await host.form({
    kind: 'recovery',
    subject,
    presets: { lost, ...(isReinstalled && { former_jobs: 'true' }) },
  });
}

/** Returns the key of the plan page that shows a recovery. */
export function recoveryPageKey(connectionId: string, runUuid: string): string {
  return `recovery:${connectionId}/${runUuid}`;
}

/** Opens the page of a recovery. Returns `null` for any other key. */
export function openRecoveryPage(pageKey: string, context: FlowContext): PageController | null {
  const [, connectionId, runUuid] = /^recovery:([^/]+)\/(.+)$/.exec(pageKey) ?? [];
  if (connectionId === undefined || runUuid === undefined) return null;
  const { model, host } = context;
  const server = () => {
    const found = context.server(connectionId);
    if (found === undefined)
      throw new UserFacingError(hostMessages.connectionDisabled({ name: connectionId }));
    return found;
  };
  const idOf = (key: string): string => toFleetId(connectionId, `cluster:${key}`);
  const source: RecoverySource = {
    read: async () => server().intent.call(recoveryRoutes.progress, { params: { run_uuid: runUuid } }),
    clusterName(key) {
      const entry = model.clusterEntry(idOf(key));
      return entry === undefined ? key : clusterDisplayName(model, entry);
    },
    actions: {
      showSteps: () => host.openPage('proxbox.plan', runPageKey({ connectionId, runUuid })),
      resume: () => callServer(server(), (intent) => intent.resumeRun(runUuid)),
      planAgain: ({ source: key, source_node: node, target }) =>
        host.form({ kind: 'recovery', subject: idOf(key), presets: { lost: node ?? '', target } }),
      deleteCopies: ({ deletion_request_id: requestId }) =>
        host.runCommand('proxbox.deletion.open', { connectionId, requestId }),
    },
  };
  return new RecoveryPage(pageKey, source, context.clock);
}
