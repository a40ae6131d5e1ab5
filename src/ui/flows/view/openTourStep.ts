import type { ClusterEntry } from '../../../domain/fleet/fleetModel.ts';
import { isOpen } from '../../approvals/requestContent.ts';
import { needsMyApproval } from '../../changes/approvalRequestStates.ts';
import { findTourCluster } from '../../demo/demoTour.ts';
import { demoTourMessages } from '../../demo/demoTourMessages.ts';
import { newIntentDefaults, newIntentText } from '../../documents/newIntent.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { Draft, withDrafts } from '../drafts/draft.ts';
import type { FlowContext } from '../flowContext.ts';

/** A VM with HA, snapshots and backups. */
const tourVmid = 103;

/** Opens a step of the demo's tour without prompts: `failure`, `guest`, `plan` or `request`. */
export async function openTourStep(context: FlowContext, step: unknown): Promise<void> {
  const { host, model } = context;
  const entry = findTourCluster(model);
  if (entry === undefined) throw new UserFacingError(demoTourMessages.notRunning());
  if (step === 'failure') await host.runCommand('proxbox.demo.stageFailure');
  if (step === 'guest') await host.runCommand('proxbox.guest.open', model.guestId(entry.id, tourVmid));
  if (step === 'plan') await previewPlan(context, entry);
  if (step === 'request') await reviewRequest(context, entry.connection.id);
}

async function previewPlan(context: FlowContext, entry: ClusterEntry): Promise<void> {
  const { host } = context;
  const text = newIntentText(newIntentDefaults(entry.record.key, entry), { areExamplesEnabled: true });
  const key = await host.intentDocuments?.create(text, entry.connection.id);
  if (key !== undefined) return host.runCommand('proxbox.intent.plan', key);
  const draft = new Draft(context, entry, demoTourMessages.planTitle());
  draft.document.session.setText(text);
  await withDrafts([draft], () => host.runCommand('proxbox.intent.plan', draft.document.key));
}

async function reviewRequest({ host, poller }: FlowContext, connectionId: string): Promise<void> {
  await poller.refresh();
  const requests = poller.snapshot(connectionId)?.requests ?? [];
  const request = requests.find(needsMyApproval) ?? requests.find(isOpen);
  if (request === undefined) await host.openPage('proxbox.approvalList', '');
  else await host.runCommand('proxbox.deletion.open', { connectionId, requestId: request.id });
}
