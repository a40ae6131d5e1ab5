import { joinSentences } from '../../base/text.ts';
import type { RollingClient } from '../../client/rollingClient.ts';
import { hasPermission } from '../../contract/access/grants.ts';
import type { PageInput } from '../../contract/pages/page.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import type { RollingUpdate } from '../../contract/rolling/rollingUpdate.ts';
import { clusterNameByKey } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';
import { lastKnownState } from '../../domain/states/states.ts';
import { actorName } from '../../domain/text/actorName.ts';
import { rollingTitle } from '../../domain/text/rollingLabels.ts';
import { alarmBanners } from '../banners/alarmBanners.ts';
import { checkWriteAccess } from '../operations/operationChecks.ts';
import { BasePage } from '../pages/basePage.ts';
import { pageButton, text } from '../pages/blocks.ts';
import { staleDataText, warningNotice } from '../pages/dataNotices.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { PagePoller } from '../pages/pagePoller.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { progressBlocks } from './progressBlocks.ts';
import { expandInput } from './rollingBlocks.ts';
import { formatRollingError } from './rollingErrors.ts';
import { type RunAddress, runPageKey } from './rollingPageKey.ts';
import { rollingPageMessages as messages } from './rollingPageMessages.ts';
import { currentStepText, progressText, rollingUpdateState, stepKey } from './rollingStates.ts';
import type { RollingUpdateHost } from './rollingUpdateHost.ts';

const activeIntervalMs = 2_000;
const endedIntervalMs = 60_000;

type PolledRun = { readonly run: RollingUpdate; readonly atMs: number };

/** The page that shows the progress of a rolling update and lets the user control it. */
export class ProgressPage extends BasePage implements PageController {
  readonly pageKey: string;
  readonly #address: RunAddress;
  readonly #services: PageServices;
  readonly #host: RollingUpdateHost;
  readonly #poller: PagePoller<PolledRun>;
  readonly #expanded = new Map<string, boolean>();
  /** Why the last read failed. */
  #failure: string | null = null;

  constructor(address: RunAddress, services: PageServices, host: RollingUpdateHost) {
    super();
    this.pageKey = runPageKey(address);
    this.#address = address;
    this.#services = services;
    this.#host = host;
    this.#poller = this.disposables.add(
      new PagePoller({
        clock: services.clock,
        read: () => this.#read(),
        intervalMs: (polled) => (polled?.run.ended_at == null ? activeIntervalMs : endedIntervalMs),
        onChange: () => this.changed.fire(),
      }),
    );
  }

  build(): PageContent {
    const { model } = this.#services;
    const polled = this.#poller.value;
    const isStale = this.#poller.error !== null;
    const notice = warningNotice(messages.loadFailed(), this.#failure, staleDataText(polled?.atMs ?? null));
    if (polled === null) {
      const blocks = [{ id: 'notice', ...(isStale ? notice : text([{ muted: commonMessages.checking() }])) }];
      const title = messages.title();
      return { tab: title, title, subtitle: '', state: '', buttons: [], banners: [], summary: '', blocks };
    }
    const { run } = polled;
    const { connectionId } = this.#address;
    const entry = this.#entryOf(run);
    const cluster = clusterNameByKey(model, connectionId, run.cluster);
    const title = rollingTitle(run.mode, cluster);
    const state =
      isStale && run.ended_at === null ? lastKnownState(rollingUpdateState(run)) : rollingUpdateState(run);
    const controlRejection = this.#controlRejection(run);
    const scope = {
      model,
      clusterId: entry?.id,
      expanded: this.#expanded,
      clockOffsetMs: model.clockOffsetMs(connectionId),
      controlRejection,
      hasSsh: this.#host.hasTerminal && entry?.connection.kind !== 'demo',
      isStale,
    };
    return {
      tab: title,
      breadcrumb: entry === undefined ? [] : [{ label: cluster, action: { kind: 'open', id: entry.id } }],
      title,
      subtitle: '',
      state: [
        { state },
        '\u2003',
        progressText(run),
        '\u2003',
        { muted: messages.startedBy({ actor: actorName(run.actor) }) },
      ],
      buttons: controlButtons(run, controlRejection),
      banners: entry === undefined ? [] : alarmBanners(model, [entry]),
      summary: joinSentences(`${state.label}.`, currentStepText(run)),
      blocks: [...(isStale ? [{ id: 'notice', ...notice }] : []), ...progressBlocks(scope, run)],
    };
  }

  async handle({ name, value }: PageInput): Promise<void> {
    const run = this.#poller.value?.run;
    if (run === undefined) return;
    const { run_uuid: id, current, manual_step: manualStep } = run;
    const clusterId = this.#entryOf(run)?.id;
    const cluster = clusterNameByKey(this.#services.model, this.#address.connectionId, run.cluster);
    switch (name) {
      case expandInput:
        this.#expanded.set(value.slice(1), value.startsWith('+'));
        return this.changed.fire();
      case 'updates':
        return this.#services.run('proxbox.showUpdates', clusterId);
      case 'ssh':
      case 'console':
        if (manualStep === null || clusterId === undefined) return;
        return this.#host.openShell({
          clusterId,
          node: manualStep.node,
          command: manualStep.command,
          via: name,
        });
      case 'pause':
      case 'resume':
      case 'cancel':
        if (
          name === 'resume' &&
          this.#accessRejection(run)?.reason === 'writesOff' &&
          !(await this.#host.checkAccess(clusterId ?? ''))
        )
          return;
        if (name === 'cancel' && !(await this.#host.confirm(name, run, cluster))) return;
        return this.#send((client) => client.control(id, name));
      case 'confirm':
      case 'skip': {
        if (current === null || current.step === 'unknown' || stepKey(current) !== value) return;
        const step = { node: current.node, step: current.step };
        if (name === 'skip' && !(await this.#host.confirm(name, run, cluster))) return;
        return this.#send((client) => client.completeStep(id, name, step));
      }
    }
  }

  setVisible(isVisible: boolean): void {
    this.#poller.setVisible(isVisible);
  }

  #entryOf({ cluster }: RollingUpdate): ClusterEntry | undefined {
    return this.#services.model
      .clusters()
      .find(
        ({ connection, record }) => connection.id === this.#address.connectionId && record.key === cluster,
      );
  }

  #accessRejection({ cluster }: Pick<RollingUpdate, 'cluster'>) {
    return checkWriteAccess(this.#host.poller.snapshot(this.#address.connectionId), cluster, 'operate_nodes');
  }

  /** A run can be paused and canceled on a read-only cluster, so only a missing permission disables the buttons. */
  #controlRejection({ cluster }: RollingUpdate): string | null {
    const snapshot = this.#host.poller.snapshot(this.#address.connectionId);
    const rejection = this.#accessRejection({ cluster });
    return rejection?.reason !== 'notPermitted' ||
      (snapshot?.me && hasPermission(snapshot.me, 'admin', cluster))
      ? null
      : rejection.text;
  }

  /** Rejects with an error whose message can be shown to the user. */
  async #call<T>(request: (client: RollingClient) => Promise<T>): Promise<T> {
    const connection = this.#host.poller.connection(this.#address.connectionId);
    if (connection === undefined) throw new Error(messages.connectionUnavailable());
    return request(connection.intent.rolling).catch((error: unknown) => {
      throw new Error(formatRollingError(error, connection.name), { cause: error });
    });
  }

  async #read(): Promise<PolledRun> {
    const run = await this.#call((client) => client.get(this.#address.runUuid)).catch((error: Error) => {
      this.#failure = error.message;
      throw error;
    });
    // Refresh the shared poller too, because the Activity view and the manual step prompts depend on it.
    if (this.#poller.value?.run.state !== run.state) void this.#host.poller.refresh();
    return { run, atMs: this.#services.clock.now() };
  }

  async #send(request: (client: RollingClient) => Promise<unknown>): Promise<void> {
    try {
      await this.#call(request);
    } finally {
      await this.#poller.readNow();
    }
  }
}

function controlButtons(
  { state, ended_at: endedAt }: RollingUpdate,
  rejection: string | null,
): ActionButton[] {
  if (endedAt !== null) return [pageButton('updates', messages.showUpdates())];
  const disabledReason = state === 'cancelling' ? messages.cancelingExplanation() : rejection;
  return [
    state === 'paused'
      ? { ...pageButton('resume', messages.resume(), disabledReason), isPrimary: true }
      : pageButton('pause', messages.pause(), disabledReason),
    pageButton('cancel', messages.cancel(), disabledReason),
  ];
}
