import { compareNatural } from '../../base/text.ts';
import type { PageBlock, PageInput } from '../../contract/pages/page.ts';
import type { ActionButton, ActionMenu } from '../../contract/pages/pageElements.ts';
import type { RollingPreview } from '../../contract/rolling/rollingPreview.ts';
import { isPresentProblem } from '../../domain/alarms/alarmProminence.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';
import { stateView } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { previewVerdict, rollingTitle } from '../../domain/text/rollingLabels.ts';
import { assumeWriteAccess, checkWriteAccess } from '../operations/operationChecks.ts';
import { BasePage } from '../pages/basePage.ts';
import { bannerBlock, dropdown, pageButton, text, verdictBanner } from '../pages/blocks.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { readOnlyState } from '../pages/readOnlyState.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { withoutReadOnlyBlocker } from './previewBlockers.ts';
import { previewBlocks } from './previewBlocks.ts';
import { expandInput } from './rollingBlocks.ts';
import { formatRollingError } from './rollingErrors.ts';
import {
  type PreviewAddress,
  previewPageKey,
  type RollingChoice,
  type RunAddress,
  rollingChoiceNames,
  rollingChoices,
} from './rollingPageKey.ts';
import { rollingPageMessages as messages } from './rollingPageMessages.ts';
import type { RollingUpdateHost } from './rollingUpdateHost.ts';

/** The preview of a rolling update. It is computed again when its options or the cluster's problems change. */
export class PreviewPage extends BasePage implements PageController {
  readonly #services: PageServices;
  readonly #host: RollingUpdateHost;
  readonly #clusterId: string;
  readonly #initialNodes: PreviewAddress['nodes'];
  readonly #onRun: (address: RunAddress) => void;
  readonly #expanded = new Map<string, boolean>();
  /** The nodes that are left out, or `null` until the user changes the aggregator's selection. */
  #excluded: Set<string> | null = null;
  #choice: RollingChoice;
  #result: { readonly preview: RollingPreview } | { readonly failure: string } | 'loading' | null = null;
  /** The node order from the last preview that excluded no nodes. */
  #order: readonly string[] = [];
  #generation = 0;
  #previewedProblems = '';
  #acceptsRisks = false;
  #stopsUsers = false;
  #isStarting = false;

  /** @param onRun called to show a run: the one that this page started, or the one that is already active. */
  constructor(
    address: PreviewAddress,
    services: PageServices,
    host: RollingUpdateHost,
    onRun: (address: RunAddress) => void,
  ) {
    super();
    this.#services = services;
    this.#host = host;
    this.#clusterId = address.clusterId;
    this.#choice = address.choice;
    this.#initialNodes = address.nodes;
    this.#order = address.nodes ?? [];
    this.#onRun = onRun;
    // After a reload, the page is restored before its cluster is loaded.
    this.disposables.add(
      services.model.onDidChange(({ connections }) => {
        if (this.#result === null || (!this.#isStarting && this.#problems() !== this.#previewedProblems))
          void this.#load();
        else if (connections.size > 0) this.changed.fire();
      }),
    );
    void this.#load();
  }

  get pageKey(): string {
    return previewPageKey({ clusterId: this.#clusterId, choice: this.#choice, nodes: this.#initialNodes });
  }

  build(): PageContent {
    const { model } = this.#services;
    const entry = this.#entry;
    const preview = this.#preview;
    const cluster = entry === undefined ? null : clusterDisplayName(model, entry);
    const title =
      cluster === null ? messages.title() : rollingTitle(rollingChoices[this.#choice].request.mode, cluster);
    const options = rollingChoiceNames.map((value) => ({ value, label: rollingChoices[value].label }));
    return {
      tab: title,
      breadcrumb: cluster === null ? [] : [{ label: cluster, action: { kind: 'open', id: this.#clusterId } }],
      title,
      subtitle: '',
      state: [
        { state: stateView(messages.preview, 'neutral', 'eye', messages.previewExplanation()) },
        ' ',
        ...readOnlyState(model, this.#clusterId),
      ],
      choices: [dropdown('mode', messages.mode(), this.#choice, options)],
      buttons: [
        {
          ...pageButton('start', messages.start(), this.#startRejection()),
          isPrimary: true,
          isReasonShownElsewhere: true,
        },
        pageButton('refresh', commonMessages.refresh()),
      ],
      menus: [this.#optionsMenu()],
      banners: [],
      summary: preview === null ? '' : previewVerdict(preview),
      blocks: this.#resultBlocks(),
    };
  }

  async handle({ name, value }: PageInput): Promise<void> {
    const entry = this.#entry;
    const preview = this.#preview;
    if (name === expandInput) {
      this.#expanded.set(value.slice(1), value.startsWith('+'));
      return this.changed.fire();
    }
    if (entry === undefined || this.#isStarting) return;
    if (name === 'start') return preview?.can_start === true ? this.#start(entry, preview) : undefined;
    if (name === 'progress' && preview?.active_run_uuid != null)
      return this.#onRun({ connectionId: entry.connection.id, runUuid: preview.active_run_uuid });
    if (name === 'mode') this.#choice = rollingChoiceNames.find((choice) => choice === value) ?? this.#choice;
    if (name === 'node') {
      this.#excluded ??= new Set(preview?.up_to_date_nodes);
      if (!this.#excluded.delete(value)) this.#excluded.add(value);
    }
    if (name === 'risks') this.#acceptsRisks = !this.#acceptsRisks;
    if (name === 'users') this.#stopsUsers = !this.#stopsUsers;
    await this.#load();
  }

  override dispose(): void {
    this.#generation += 1;
    super.dispose();
  }

  get #entry(): ClusterEntry | undefined {
    return this.#services.model.clusterEntry(this.#clusterId);
  }

  get #preview(): RollingPreview | null {
    const result = this.#result;
    return result !== null && result !== 'loading' && 'preview' in result ? result.preview : null;
  }

  /** Identifies the offline nodes, the alarms and the missing write access that can change the verdict. */
  #problems(): string {
    const { model } = this.#services;
    const alarms = model.alarms.forCluster(this.#clusterId).filter(isPresentProblem);
    const isReadOnly = readOnlyState(model, this.#clusterId).length > 0;
    return [isReadOnly, ...model.offlineNodes(this.#clusterId), ...alarms.map(({ id }) => id)].sort().join();
  }

  /** Returns the names of all nodes, in the order of the run. */
  #allNodes(): string[] {
    const { model } = this.#services;
    const ids = this.#entry === undefined ? [] : [...model.index(this.#clusterId).ids.node];
    return [
      ...new Set([...this.#order, ...ids.flatMap((id) => model.node(id)?.name ?? []).sort(compareNatural)]),
    ];
  }

  #optionsMenu(): ActionMenu {
    const nodes = this.#allNodes()
      .sort(compareNatural)
      .map(
        (node): ActionButton => ({
          label: messages.includeNode({ node: nameText(node) }),
          isChecked: !(this.#excluded?.has(node) ?? this.#preview?.up_to_date_nodes.includes(node)),
          action: { kind: 'input', name: 'node', value: node },
        }),
      );
    const risks = { ...pageButton('risks', messages.acceptRisks()), isChecked: this.#acceptsRisks };
    const users = { ...pageButton('users', messages.stopUsers()), isChecked: this.#stopsUsers };
    // An older aggregator rejects the option, and reports no such guest.
    const hasServer =
      this.#stopsUsers || this.#preview?.nodes.some(({ storage_users: found }) => found !== undefined);
    return { label: messages.options(), groups: [nodes, hasServer ? [risks, users] : [risks]] };
  }

  #resultBlocks(): PageBlock[] {
    const result = this.#result;
    if (result === null || result === 'loading')
      return [
        {
          id: 'loading',
          ...text([{ muted: result === null ? messages.clusterNotLoaded() : messages.checking() }]),
        },
      ];
    if ('failure' in result)
      return [
        bannerBlock(
          verdictBanner('verdict', { tone: 'fail', icon: 'error' }, messages.previewFailed(), result.failure),
        ),
      ];
    const scope = { model: this.#services.model, clusterId: this.#clusterId, expanded: this.#expanded };
    return previewBlocks(scope, result.preview, [...(this.#excluded ?? [])].sort(compareNatural));
  }

  /** Whether the cluster is read-only, and the user can change that after selecting Start. */
  #offersWriteAccess({ connection, record: { key } }: ClusterEntry): boolean {
    const permissions = this.#services.model.permissions(connection.id);
    return (
      checkWriteAccess(permissions, key) !== null &&
      checkWriteAccess(assumeWriteAccess(permissions, key), key) === null
    );
  }

  #startRejection(): string | null {
    const preview = this.#preview;
    if (this.#isStarting) return messages.starting();
    if (preview === null) return this.#result === 'loading' ? messages.checking() : messages.previewFailed();
    return preview.can_start && preview.nodes.length > 0 ? null : previewVerdict(preview);
  }

  async #load(): Promise<void> {
    const entry = this.#entry;
    const connection = entry === undefined ? undefined : this.#host.poller.connection(entry.connection.id);
    if (entry === undefined || connection === undefined) return;
    this.#previewedProblems = this.#problems();
    const generation = ++this.#generation;
    const initial = this.#initialNodes;
    if (initial !== undefined)
      this.#excluded ??= new Set(this.#allNodes().filter((node) => !initial.includes(node)));
    const nodes = this.#excluded && this.#allNodes().filter((node) => !this.#excluded?.has(node));
    this.#result = nodes?.length === 0 ? { failure: messages.noNodeSelected() } : 'loading';
    this.changed.fire();
    if (this.#result !== 'loading') return;
    const result = await connection.intent.rolling
      .preview({
        cluster: entry.record.key,
        ...rollingChoices[this.#choice].request,
        ...(nodes === null ? {} : { nodes }),
        ...(this.#acceptsRisks ? { accept_risks: true } : {}),
        ...(this.#stopsUsers ? { stop_users: true } : {}),
      })
      .then(
        (preview) => ({
          preview: this.#offersWriteAccess(entry) ? withoutReadOnlyBlocker(preview) : preview,
        }),
        (error: unknown) => ({ failure: formatRollingError(error, connection.name) }),
      );
    if (generation !== this.#generation) return;
    if (nodes === null && 'preview' in result) this.#order = result.preview.nodes.map(({ node }) => node);
    this.#result = result;
    this.changed.fire();
  }

  async #start({ connection }: ClusterEntry, preview: RollingPreview): Promise<void> {
    this.#isStarting = true;
    this.changed.fire();
    try {
      const run = await this.#host.start(this.#clusterId, preview);
      if (run !== null) this.#onRun({ connectionId: connection.id, runUuid: run.run_uuid });
    } catch (error) {
      // Reload the preview. It shows what has changed, or the active run if only the response was lost.
      void this.#load();
      throw error;
    } finally {
      this.#isStarting = false;
      this.changed.fire();
    }
  }
}
