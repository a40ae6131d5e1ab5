import type { Disposable } from '../../base/lifecycle.ts';
import { guestTitle } from '../../contract/guestName.ts';
import type { ApprovalRequest } from '../../contract/intent/approvalRequest.ts';
import type { PageInput } from '../../contract/pages/page.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ChangesPoller } from '../changes/changesPoller.ts';
import { formatIntentError } from '../changes/intentErrors.ts';
import { withClusterDisplayName } from '../changes/requestGuestLabel.ts';
import { taskOfRequest } from '../changes/taskLogText.ts';
import { demoActors } from '../demo/demoSetup.ts';
import { checkAvailability } from '../operations/availability.ts';
import { BasePage } from '../pages/basePage.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import type { RequestReference } from './approvalRequestRows.ts';
import { worksAlone } from './approvalRules.ts';
import type { ComparisonResult } from './requestComparison.ts';
import { isOpen, type RequestPageInput, requestContent } from './requestContent.ts';

/** Keeps the page of an approval request up to date, and runs its actions. */

/** How long a comparison with the live guest stays valid. */
const comparisonTtlMs = 15_000;
/** Checking volumes reads every guest. */
const volumeComparisonTtlMs = 120_000;

/** Returns the key that identifies the page of a request. */
export function requestPageKey({ connectionId, requestId }: RequestReference): string {
  return `${connectionId}/${requestId}`;
}

/** Opens the page of a request. Returns `null` if the key is invalid. */
export function openRequestPage(
  pageKey: string,
  services: PageServices,
  poller: ChangesPoller,
): PageController | null {
  const [, connectionId, requestId] = /^([a-z0-9-]+)\/(\d{1,15})$/.exec(pageKey) ?? [];
  if (connectionId === undefined || requestId === undefined) return null;
  return new RequestPage({ connectionId, requestId: Number(requestId) }, services, poller);
}

/** Shows the polled request. Compares it with the live guest whenever the request changes or the comparison expires. */
class RequestPage extends BasePage implements PageController {
  readonly pageKey: string;
  readonly #reference: RequestReference;
  readonly #services: PageServices;
  readonly #poller: ChangesPoller;
  #pollSubscription: Disposable | null = null;
  #request: ApprovalRequest | null = null;
  #failure: string | null = null;
  #comparison: ComparisonResult = { kind: 'loading' };
  #comparedVersion = '';
  #comparedAtMs = 0;

  constructor(reference: RequestReference, services: PageServices, poller: ChangesPoller) {
    super();
    this.pageKey = requestPageKey(reference);
    this.#reference = reference;
    this.#services = services;
    this.#poller = poller;
    this.disposables.add(
      poller.onDidChange(() => {
        // A hidden page refreshes when it becomes visible again.
        if (this.#pollSubscription !== null) void this.#refresh();
      }),
    );
    void this.#refresh();
  }

  build(nowMs: number): PageContent {
    const { connectionId, requestId } = this.#reference;
    const snapshot = this.#poller.snapshot(connectionId);
    const { model } = this.#services;
    return requestContent({
      requestId,
      request: this.#request === null ? null : withClusterDisplayName(model, connectionId, this.#request),
      comparison: this.#comparison,
      me: snapshot?.me ?? null,
      isOnlyUser: worksAlone(model, connectionId),
      otherDemoActor: this.#otherDemoActor(),
      failure: snapshot?.failure ?? this.#failure,
      clockOffsetMs: model.clockOffsetMs(connectionId),
      nowMs,
      ...this.#guestLinks(),
    });
  }

  #otherDemoActor(): string | undefined {
    const { connectionId } = this.#reference;
    if (this.#services.model.connection(connectionId)?.kind !== 'demo') return undefined;
    return demoActors.find((actor) => actor !== this.#poller.snapshot(connectionId)?.me?.actor);
  }

  #guestLinks(): Pick<RequestPageInput, 'guest' | 'runningGuestId' | 'breadcrumb' | 'offlineNode'> {
    const { model } = this.#services;
    const entry = model
      .clusters()
      .find(
        ({ connection, record }) =>
          connection.id === this.#reference.connectionId && record.key === this.#request?.cluster,
      );
    if (entry === undefined || this.#request === null) return {};
    const id = model.guestId(entry.id, this.#request.vmid);
    const guest = model.guest(id);
    const node = guest?.node ?? null;
    return {
      ...(guest === undefined
        ? {}
        : {
            guest: {
              id,
              haComment: model.resource(model.resourceIdOf(id) ?? '')?.comment ?? null,
              backupDisabledReason: checkAvailability(model, 'backup', [id])?.text ?? null,
            },
          }),
      offlineNode: model.isOffline(entry.id, node) ? node : null,
      runningGuestId: guest?.status === 'running' ? id : null,
      breadcrumb: [
        { label: clusterDisplayName(model, entry), action: { kind: 'open', id: entry.id } },
        ...(guest === undefined ? [] : [{ label: guestTitle(guest), action: { kind: 'open', id } as const }]),
      ],
    };
  }

  async handle({ name }: PageInput): Promise<void> {
    const { run } = this.#services;
    switch (name) {
      case 'approve':
      case 'reject':
      case 'execute':
      case 'compare':
        await run(`proxbox.deletion.${name}`, this.#reference);
        return;
      case 'switchAndApprove':
        await run('proxbox.demo.switchIdentity', this.#otherDemoActor());
        return run('proxbox.deletion.approve', this.#reference);
      case 'allowSelfApproval':
        return run('proxbox.intent.changeRules', { selfApprovalOn: this.#reference.connectionId });
      case 'openTaskLog': {
        const task =
          this.#request === null ? null : taskOfRequest(this.#reference.connectionId, this.#request);
        if (task !== null) await run('proxbox.intent.openTaskLog', task);
      }
    }
  }

  setVisible(isVisible: boolean): void {
    this.#pollSubscription?.dispose();
    this.#pollSubscription = isVisible ? this.#poller.watch() : null;
    if (isVisible) void this.#refresh();
  }

  override dispose(): void {
    this.#pollSubscription?.dispose();
    super.dispose();
  }

  /** Gets the request from the poller, or from the server if it is too old to be in the poller's list. */
  async #refresh(): Promise<void> {
    const { connectionId, requestId } = this.#reference;
    const connection = this.#poller.connection(connectionId);
    try {
      const request =
        this.#poller.request(connectionId, requestId) ??
        (await connection?.intent.approvalRequest(requestId));
      this.#failure = null;
      if (request !== undefined) this.#setRequest(request);
    } catch (error) {
      this.#failure = formatIntentError(error, connection?.name ?? connectionId);
    }
    this.changed.fire();
  }

  #setRequest(request: ApprovalRequest): void {
    this.#request = request;
    const version = `${request.state}/${request.updated_at}`;
    const nowMs = this.#services.clock.now();
    const ttlMs = request.volumes === undefined ? comparisonTtlMs : volumeComparisonTtlMs;
    if (version === this.#comparedVersion && !(isOpen(request) && nowMs - this.#comparedAtMs >= ttlMs))
      return;
    this.#comparedVersion = version;
    this.#comparedAtMs = nowMs;
    void this.#compare(version);
  }

  async #compare(version: string): Promise<void> {
    const { connectionId, requestId } = this.#reference;
    const connection = this.#poller.connection(connectionId);
    if (connection === undefined) return;
    const result = await connection.intent.compareRequest(requestId).then(
      (comparison): ComparisonResult => ({ kind: 'read', comparison }),
      (error: unknown): ComparisonResult => ({
        kind: 'failed',
        message: formatIntentError(error, connection.name),
      }),
    );
    if (version !== this.#comparedVersion) return;
    this.#comparison = result;
    this.changed.fire();
  }
}
