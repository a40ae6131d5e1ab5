import { plainText } from '../../../base/text.ts';
import { type OperationOn, operations } from '../../../contract/operate/operations.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { disarmLines, disarmModes } from '../../operations/haImpact.ts';
import { knownRecordId } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import { checkClusterAccess, confirmOnCluster } from './clusterAccess.ts';
import { haCommandMessages } from './haCommandMessages.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';
import { preflightSteps } from './preflight.ts';
import { startAndTrackRun } from './trackRun.ts';

/** Commands that arm and disarm HA on a cluster. */

/** Returns the cluster of the row that a command was invoked on, or prompts for one. */
export async function chooseCluster(
  context: FlowContext,
  argument: unknown,
  title: string,
): Promise<string | undefined> {
  const { model } = context;
  const commandTarget = model.clusterIdOf(knownRecordId(model, argument) ?? '');
  if (commandTarget !== undefined) return commandTarget;
  const entries = model.clusters().filter(({ record }) => record.mode === 'cluster');
  const [only, ...others] = entries;
  if (only === undefined) throw new UserFacingError(haCommandMessages.noHaCluster());
  if (others.length === 0) return only.id;
  const chosen = await context.host.pick(
    entries.map((entry) => ({ label: plainText(clusterDisplayName(model, entry), 60), id: entry.id })),
    { placeHolder: operationCommandMessages.selectCluster({ operation: title }) },
  );
  return chosen?.id;
}

/** Arms HA on a cluster, or disarms it after warning that its guests will be unprotected. */
export async function runHaStackOperation(
  context: FlowContext,
  operation: OperationOn<'cluster'>,
  argument: unknown,
): Promise<void> {
  const { title, progressTitle } = operations[operation];
  const { model } = context;
  const clusterId = await chooseCluster(context, argument, title);
  const entry = clusterId === undefined ? undefined : model.clusterEntry(clusterId);
  if (clusterId === undefined || entry === undefined) return;
  const name = plainText(clusterDisplayName(model, entry), 60);
  const { fencing } = entry.record;
  if (fencing.state === 'unsupported')
    throw new UserFacingError(haCommandMessages.disarmUnsupported({ cluster: name }));
  const access = await checkClusterAccess(context, clusterId, title, operation);
  if (access === null) return;
  const { connection, cluster } = access;
  let options = {};
  if (operation === 'disarm_ha') {
    await preflightSteps(access, title, [{ operation }]);
    const mode = await confirmOnCluster(
      context,
      clusterId,
      { title: haCommandMessages.disarmTitle({ cluster: name }), lines: disarmLines(model, clusterId) },
      Object.fromEntries(Object.entries(disarmModes).map(([id, { button }]) => [id, button])),
    );

    if (mode === undefined) return;
    options = { mode };
  }
  await startAndTrackRun(context, {
    connection,
    cluster,
    steps: [{ operation, options }],
    progressTitle,
    targetLabel: haCommandMessages.stackLabel({ cluster: name }),
    isCancellable: false,
  });
}
