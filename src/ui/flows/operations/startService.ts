import { plainText } from '../../../base/text.ts';
import { isStartableService } from '../../../contract/operate/startableServices.ts';
import { nameText } from '../../../domain/text/labels.ts';
import { operationLabels } from '../../../domain/text/operationLabels.ts';
import { presetOptionsOf } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import { confirmOnCluster } from './clusterAccess.ts';
import { chooseNode } from './nodeOperations.ts';
import { operationCommandMessages as messages } from './operationCommandMessages.ts';
import { preflightSteps } from './preflight.ts';
import { startAndTrackRun } from './trackRun.ts';

/** Starts the service or OSD that an alarm's button names, after a confirmation. */
export async function startService(context: FlowContext, argument: unknown): Promise<void> {
  const { title, progressTitle } = operationLabels.start_service;
  const service = presetOptionsOf(argument)?.service ?? '';
  if (!isStartableService(service)) return;
  const chosen = await chooseNode(
    context,
    argument,
    messages.selectNode({ operation: title }),
    title,
    'start_service',
  );
  if (chosen === undefined) return;
  const { node, connection, cluster, clusterId } = chosen;
  const steps = [{ operation: 'start_service', node, options: { service } }] as const;
  const [check] = await preflightSteps(chosen, title, steps);
  const dialog = {
    title: messages.startServiceTitle({ service, node: nameText(node) }),
    lines: (check?.notes ?? []).map((note) => plainText(note, 600)),
  };
  if ((await confirmOnCluster(context, clusterId, dialog, { start: title })) === undefined) return;
  await startAndTrackRun(context, {
    connection,
    cluster,
    steps,
    progressTitle,
    targetLabel: messages.nodeLabel({ node }),
    isCancellable: false,
  });
}
