import { joinSentences } from '../../../base/text.ts';
import { longTimeoutMs } from '../../../client/apiCaller.ts';
import { isGuestOperation } from '../../../contract/operate/guest/guestOperations.ts';
import type { NewBackupJob } from '../../../contract/operate/newBackupJob.ts';
import {
  type OperationStep,
  operationRoutes,
  toWireStep,
} from '../../../contract/operate/operationRoutes.ts';
import { operations } from '../../../contract/operate/operations.ts';
import { validateRetention } from '../../../contract/operate/retention.ts';
import type { PageAction } from '../../../contract/pages/pageElements.ts';
import { supportsRetention } from '../../../domain/model/writePermissions.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { newJobChange, previewJobChange, proposalOf } from '../../operations/jobChanges.ts';
import { rootCommandLines, rootCommandReview } from '../../operations/rootCommandText.ts';
import { retentionViewMessages } from '../../text/retentionViewMessages.ts';
import { fetchFrom } from '../drafts/prompts.ts';
import type { FlowContext } from '../flowContext.ts';
import { readAccessTo } from './clusterAccess.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';
import { createOptionsPrompt } from './optionPrompts.ts';
import { showNodeCommand } from './showNodeCommand.ts';

/** Asks for the options of an operation, and shows its checked command for `root`. It needs no write access. */
export async function showRootCommand(
  context: FlowContext,
  { operation, ids, options: presets = {} }: Extract<PageAction, { kind: 'rootCommand' }>,
): Promise<void> {
  const { model, host } = context;
  const [id = ''] = ids;
  const entry = model.entryOf(id);
  const node = model.node(id)?.name;
  const [guest, ...others] = ids.flatMap((each) => model.guest(each) ?? []);
  if (entry === undefined || (guest ?? node) === undefined)
    throw new UserFacingError(operationCommandMessages.guestsNotFound());
  const access = readAccessTo(context, entry);
  // As in the form of a new job, its storage and schedule are only proposals.
  const known = { ...(operation !== 'create_backup_job' && presets), as_root: 'true' };
  const answers =
    guest && isGuestOperation(operation)
      ? await fetchFrom(access, () =>
          createOptionsPrompt(
            context,
            operation,
            operations[operation].title,
            known,
          )(access.active, [guest, ...others]),
        )
      : known;
  if (answers === undefined) return;
  const { as_root: _forChoices, ...options } = answers;
  if (
    guest &&
    operation === 'create_backup_job' &&
    supportsRetention(model.permissions(entry.connection.id))
  ) {
    const change = newJobChange(options as NewBackupJob, [guest, ...others]);
    const preview = await fetchFrom(access, (client, cluster) => previewJobChange(client, cluster, change));
    const { retention: value, notes } = proposalOf(preview, true);
    const retention = await host.input({
      title: operations[operation].title,
      prompt: joinSentences(
        retentionViewMessages.hint(),
        ...(notes.length > 0 ? notes : preview.space_notes),
      ),
      value,
      validateInput: validateRetention,
    });
    if (retention === undefined) return;
    Object.assign(options, { retention });
  }
  const steps: OperationStep[] = guest
    ? [guest, ...others].map(({ vmid, name }) => ({ operation, vmid, name, options }))
    : [{ operation, node, options }];
  const reply = await fetchFrom(access, ({ call }, cluster) =>
    call(operationRoutes.rootCommand, {
      body: { cluster, steps: steps.map(toWireStep) },
      timeoutMs: longTimeoutMs,
    }),
  );
  const { command } = reply;
  if (command === null) return void host.notify('warning', rootCommandLines(reply, steps).join(' '));
  await showNodeCommand(
    context,
    { kind: 'nodeCommand', id: model.nodeId(entry.id, reply.node ?? ''), command },
    rootCommandReview(reply, steps, context.clock.now() - model.clockOffsetMs(entry.connection.id)),
  );
}
