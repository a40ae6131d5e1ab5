import { systemClock } from '../../../base/clock.ts';
import type { Finding } from '../../../contract/operate/finding.ts';
import { withPreview } from '../../../ui/changes/applyConfirmation.ts';
import { readServerProtection } from '../../../ui/flows/protection.ts';
import { clusterConfirmation } from '../../../ui/operations/operationConfirmation.ts';
import { toPreview } from '../../../ui/preview/toPreview.ts';
import { confirm } from '../../confirm.ts';
import type { ServerConnection } from '../../serverConnection.ts';
import type { CommonOptions } from './operatorCommand.ts';

/**
 * Returns only if the user has confirmed an action. A protected cluster needs its name.
 *
 * @param findings what a terminal shows as the action's preview.
 * @param details sentences for the preview's details. If they are given, `lines` go there too.
 * @throws CommandError
 */
export async function confirmOnCluster(
  server: ServerConnection,
  cluster: string,
  action: string,
  lines: readonly string[],
  options: CommonOptions,
  findings?: readonly Finding[],
  details?: readonly string[],
): Promise<void> {
  const level = await readServerProtection(server, cluster);
  const question = clusterConfirmation({ action, lines, button: action }, cluster, level);
  const preview =
    findings && toPreview(findings, { nowMs: systemClock.now(), notes: details && [...details, ...lines] });
  await confirm(
    preview ? withPreview(question, { preview, remarks: details ? [] : lines, button: action }) : question,
    options,
  );
}
