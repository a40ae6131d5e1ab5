import { joinSentences, plainText } from '../../../base/text.ts';
import { isUnsupportedRoute } from '../../../client/apiCaller.ts';
import type { IntentClient } from '../../../client/intentClient.ts';
import type {
  ApprovalRequest,
  ApprovalRequestInput,
  RequestPreview,
} from '../../../contract/intent/approvalRequest.ts';
import { isOpen } from '../../approvals/requestContent.ts';
import { requestPageKey } from '../../approvals/requestPage.ts';
import { canSelfApprove } from '../../changes/approvalRequestStates.ts';
import { formatGuestLabel } from '../../changes/planText.ts';
import { requestGuestLabel, withClusterDisplayName } from '../../changes/requestGuestLabel.ts';
import { hostMessages } from '../../host/hostMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import type { Server } from '../flowServices.ts';
import { offerSelfApproval } from '../intent/changeApprovalRules.ts';
import type { ClusterAccess } from '../operations/clusterAccess.ts';
import { callServer } from '../pickServer.ts';
import { approvalCommandMessages as messages } from './approvalCommandMessages.ts';
import { confirmAndExecute } from './confirmAndExecute.ts';

const maxReasonLength = 255;

/** A request that has not been created yet. */
interface RequestDraft {
  /** What the requester must read before giving a reason. */
  readonly warning?: string;
  hasSameSubject(other: ApprovalRequest): boolean;
  /** Asks for the remaining choices. Resolves to `undefined` if the user cancels. */
  complete?(): Promise<RequestDraft | undefined>;
  preview(): Promise<RequestPreview | null>;
  create(intent: IntentClient, reason?: string): Promise<ApprovalRequest>;
}

/** Starts an action on a guest; see {@link submitDraft}. */
export function submitRequest(
  context: FlowContext,
  access: ClusterAccess,
  input: ApprovalRequestInput,
  title: string,
): Promise<boolean> {
  const isDeletion = (input.action ?? 'destroy') === 'destroy';
  return submitDraft(context, access, title, {
    ...toDraft(context, access.active, input),
    ...(isDeletion && { complete: () => askAboutReplicas(context, access.active, input) }),
  });
}

function toDraft(context: FlowContext, server: Server, input: ApprovalRequestInput): RequestDraft {
  return {
    hasSameSubject: ({ vmid }) => vmid === input.vmid,
    preview: () => readPreview(context, server, input),
    create: (intent, reason = input.reason) => intent.requestApproval({ ...input, reason }),
  };
}

async function askAboutReplicas(
  context: FlowContext,
  server: Server,
  input: ApprovalRequestInput,
): Promise<RequestDraft | undefined> {
  const preview = await readPreview(context, server, input);
  if (preview?.replicas !== undefined) {
    const nodes = preview.replicas.map(({ target }) => plainText(target, 63)).join(', ');
    const choice = await context.host.ask(
      messages.replicaQuestion({ guest: formatGuestLabel(preview) }),
      messages.replicaDetail({ nodes }),
      { delete: messages.deleteReplicas(), keep: messages.keepReplicas() },
    );
    if (choice === undefined) return undefined;
    if (choice === 'keep') return toDraft(context, server, { ...input, keep_replicas: true });
  }
  return { ...toDraft(context, server, input), preview: async () => preview };
}

/**
 * Starts an action that needs approval. A user who may approve their own requests confirms and executes it at once.
 * For other users, it creates a request and opens its page. Resolves to `false` if the user cancels.
 *
 * @param title the title of the prompt for a reason.
 */
export async function submitDraft(
  context: FlowContext,
  access: ClusterAccess,
  title: string,
  initial: RequestDraft,
): Promise<boolean> {
  const { active, cluster } = access;
  const [me] = await Promise.all([callServer(active, (intent) => intent.me()), context.poller.refresh()]);
  const open = context.poller
    .snapshot(active.id)
    ?.requests.find(
      (request) =>
        request.cluster === cluster &&
        initial.hasSameSubject(request) &&
        (isOpen(request) || request.state === 'executing'),
    );
  if (open !== undefined) {
    await showRequest(context, active, open, messages.alreadyRequested);
    return true;
  }
  const isDirect = context.model.connection(active.id)?.kind === 'proxmox';
  const isAtOnce = canSelfApprove(me, cluster) || (await offerSelfApproval(context, active));
  // On a server, the request can wait for a second person who has no key yet.
  if (isDirect && !isAtOnce) return false;
  const draft = initial.complete === undefined ? initial : await initial.complete();
  if (draft === undefined) return false;
  const preview = isAtOnce ? await draft.preview() : null;
  if (preview !== null) return confirmAndExecute(context, access, draft.create, preview);

  const text = await context.host.input({
    title,
    prompt: joinSentences(draft.warning ?? null, messages.reasonPrompt()),
    validateInput: (value) =>
      value.trim().length <= maxReasonLength ? null : hostMessages.maxLength({ max: maxReasonLength }),
  });
  if (text === undefined) return false;
  const reason = text.trim() || undefined;
  const request = await callServer(active, (intent) => draft.create(intent, reason));
  // The page takes its title from the polled request.
  await context.poller.refresh();
  await showRequest(context, active, request, messages.requested);
  return true;
}

/** Resolves to `null` for an aggregator before 0.4.0, which has no previews. */
function readPreview(
  { host }: FlowContext,
  server: Server,
  input: ApprovalRequestInput,
): Promise<RequestPreview | null> {
  return host.progress(messages.checking(), () =>
    callServer(server, (intent) =>
      intent.previewRequest(input).catch((error: unknown) => {
        if (isUnsupportedRoute(error)) return null;
        throw error;
      }),
    ),
  );
}

async function showRequest(
  { host, model }: FlowContext,
  { id: connectionId }: Server,
  request: ApprovalRequest,
  describe: (params: { guest: string }) => string,
): Promise<void> {
  void host.notify(
    'info',
    describe({ guest: requestGuestLabel(withClusterDisplayName(model, connectionId, request)) }),
  );
  await host.openPage('proxbox.deletion', requestPageKey({ connectionId, requestId: request.id }));
}
