import { formatBytes, formatPercent } from '../../base/format.ts';
import { joinSentences } from '../../base/text.ts';
import { longTimeoutMs } from '../../client/apiCaller.ts';
import { routes } from '../../contract/fleet/routes.ts';
import { intentRoutes } from '../../contract/intent/intentRoutes.ts';
import type { ReclaimableSpace } from '../../contract/intent/reclaimableSpace.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import { type LoadTimeframe, loadTimeframes } from '../../contract/model/loadTimeframe.ts';
import type { StorageDetail, StorageUsage } from '../../contract/model/storage/storageDetail.ts';
import type { Block, PageBlock, PageInput } from '../../contract/pages/page.ts';
import type { Fact } from '../../contract/pages/pageElements.ts';
import { displayedState } from '../../domain/effective/displayedState.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';
import { isProblemTone, notReportedState, stateView } from '../../domain/states/states.ts';
import { explainFleetError, proxmoxErrorContext } from '../../domain/text/errorText.ts';
import { nameText } from '../../domain/text/labels.ts';
import { freeSpaceButton, operationButton } from '../../domain/text/operationButtons.ts';
import { asFleetConnection } from '../asFleetConnection.ts';
import { alarmBanners } from '../banners/alarmBanners.ts';
import { cephStorageFacts } from '../haStatus/cephCard.ts';
import { readOnlyServerReason } from '../operations/availability.ts';
import { BasePage } from '../pages/basePage.ts';
import { buttons, pageButton, section, text, timeframeDropdown } from '../pages/blocks.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { PagePoller } from '../pages/pagePoller.ts';
import { guestNameLine } from '../table/guestNameCells.ts';
import { clusterLabelMessages } from '../text/clusterLabelMessages.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { storageTitle } from '../text/storageTitle.ts';
import { volumeMessages } from '../text/volumeMessages.ts';
import { capacityMessages } from './capacityMessages.ts';
import { hasReclaimableSpace, reclaimableBlocks } from './reclaimableBlocks.ts';
import { spaceBlock } from './spaceBlock.ts';
import { spaceMessages } from './spaceMessages.ts';
import { storageSummary } from './storageSummary.ts';

/** The page of one storage, with its usage, growth and guests. */

/** The polling interval while the page is visible. The shorter one applies while guests are still being scanned. */
const pollIntervalMs = 60_000;
const scanningIntervalMs = 2_000;
/** Listing all volumes can be slow. */
const usageIntervalMs = 300_000;
/** Finding unused volumes reads every guest, so a larger cluster is checked only on request. */
const maxGuestsForAutomaticCheck = 100;

const uploadedContent = ['iso', 'vztmpl', 'import'];

/** Warning threshold for thin pool metadata. Full metadata stops every disk in the pool, and no other view shows it. */
const metadataWarnRatio = 0.8;

/** Opens the page of a storage, which shows its usage, its growth and the guests that have disks on it. */
export function openStoragePage(storageId: string, services: PageServices): PageController {
  return new StoragePage(storageId, services);
}

class StoragePage extends BasePage implements PageController {
  readonly pageKey: string;
  readonly #services: PageServices;
  readonly #poller: PagePoller<StorageDetail>;
  readonly #usage: PagePoller<StorageUsage>;
  readonly #reclaimable: PagePoller<ReclaimableSpace>;
  #isCheckRequested = false;
  #timeframe: LoadTimeframe = 'week';
  #isVisible = false;

  constructor(storageId: string, services: PageServices) {
    super();
    this.pageKey = storageId;
    this.#services = services;
    const { model, clock } = services;
    this.#poller = this.disposables.add(
      new PagePoller({
        clock,
        intervalMs: (detail) =>
          detail !== null && detail.loadedGuests < detail.totalGuests ? scanningIntervalMs : pollIntervalMs,
        onChange: () => this.changed.fire(),
        read: () => this.#read(),
      }),
    );
    this.#usage = this.disposables.add(
      new PagePoller({
        clock,
        intervalMs: (usage) => (usage?.error === null ? usageIntervalMs : pollIntervalMs),
        onChange: () => this.changed.fire(),
        read: () => this.#readUsage(),
      }),
    );
    this.#reclaimable = this.disposables.add(
      new PagePoller({
        clock,
        intervalMs: () => usageIntervalMs,
        onChange: () => this.changed.fire(),
        read: () => this.#readReclaimable(),
      }),
    );
    if (services.onDidFinishRun !== undefined)
      this.disposables.add(
        services.onDidFinishRun(() => {
          for (const poller of [this.#poller, this.#usage, this.#reclaimable]) poller.refreshIfVisible();
        }),
      );
    this.disposables.add(
      model.onDidChange(({ changed, removed, ticked }) => {
        this.#updateVisibility();
        const isAffected = changed.has(storageId) || changed.has(this.#entry?.id ?? '');
        if (ticked || isAffected || removed.has(storageId)) this.changed.fire();
      }),
    );
  }

  build(): PageContent {
    const { model } = this.#services;
    const storage = model.storage(this.pageKey);
    const label =
      storage === undefined
        ? this.pageKey.slice(this.pageKey.lastIndexOf('/') + 1)
        : storageTitle(model, this.pageKey, storage);
    const entry = this.#entry;
    const cluster = entry === undefined ? null : clusterDisplayName(model, entry);
    const { value: detail, error } = this.#poller;
    const { consumers = [], error: usageError = null } = this.#usage.value ?? {};
    const isChecking = storage !== undefined && detail === null && error === null;
    const missing = isChecking ? commonMessages.checking() : commonMessages.unknown();
    const facts = this.#facts(detail);
    const problems = facts.filter(({ state }) => state !== undefined && isProblemTone(state.tone));
    const reclaimable =
      this.#canFreeSpace && this.#reclaimable.error === null ? this.#reclaimable.value : null;
    return {
      tab: cluster === null ? label : capacityMessages.storageTab({ storage: label, cluster }),
      title: label,
      subtitle: cluster === null ? commonMessages.storage() : capacityMessages.storageSubtitle({ cluster }),
      state: [
        {
          state: displayedState(model, this.pageKey) ?? notReportedState(capacityMessages.storageNotFound()),
        },
      ],
      buttons: [
        ...(reclaimable !== null && hasReclaimableSpace(reclaimable)
          ? [{ ...freeSpaceButton(this.pageKey), isPrimary: true }]
          : []),
        ...(storage?.content.some((type) => uploadedContent.includes(type)) === true
          ? [
              {
                label: capacityMessages.upload(),
                action: { kind: 'upload', id: this.pageKey } as const,
                disabledReason: readOnlyServerReason(model, this.pageKey),
              },
            ]
          : []),
        ...(storage?.content.includes('backup') === true
          ? [operationButton('restore', [this.pageKey], readOnlyServerReason(model, this.pageKey))]
          : []),
        { label: clusterLabelMessages.whatIf(), action: { kind: 'whatIf', id: this.pageKey } },
      ],
      banners: entry === undefined ? [] : alarmBanners(model, [entry], this.pageKey),
      summary: '',
      blocks: [
        ...storageSummary(model, this.pageKey, detail, consumers, missing),
        ...(problems.length === 0 ? [] : [{ id: 'problems', kind: 'facts', facts: problems } as const]),
        // No request is sent for an unknown storage, and the page header already reports it as missing.
        ...(error === null || storage === undefined
          ? []
          : [{ id: 'error', ...text([{ muted: readErrorText(error) }]) }]),
        ...(usageError === null
          ? []
          : [{ id: 'usageError', ...text([{ muted: readErrorText(usageError) }]) }]),
        ...(detail === null ? [] : [growthBlock(detail, this.#timeframe)]),
        ...(consumers.length === 0 ? [] : [spaceBlock(model, this.pageKey, consumers)]),
        ...(this.#canFreeSpace
          ? [section('reclaimable', volumeMessages.title(), ...this.#reclaimableBlocks())]
          : []),
        section('facts', spaceMessages.details(), {
          kind: 'facts',
          facts: facts.filter((fact) => !problems.includes(fact)),
        }),
        ...(detail === null
          ? []
          : [{ ...this.#guestsBlock(detail), ...(consumers.length > 0 && { isCollapsed: true }) }]),
      ],
    };
  }

  handle({ name, value }: PageInput): void {
    if (name === 'timeframe')
      this.#timeframe = loadTimeframes.find((timeframe) => timeframe === value) ?? this.#timeframe;
    if (name === 'checkVolumes') this.#isCheckRequested = true;
    this.#updateVisibility();
    void this.#poller.readNow();
    this.changed.fire();
  }

  setVisible(isVisible: boolean): void {
    this.#isVisible = isVisible;
    this.#updateVisibility();
  }

  /** A restored page waits for its storage's record. */
  #updateVisibility(): void {
    const isReady = this.#isVisible && this.#services.model.storage(this.pageKey) !== undefined;
    this.#poller.setVisible(isReady);
    this.#usage.setVisible(isReady);
    this.#reclaimable.setVisible(isReady && this.#canFreeSpace && this.#shouldCheckVolumes);
  }

  get #canFreeSpace(): boolean {
    const { model } = this.#services;
    const me = model.permissions(this.#entry?.connection.id ?? '')?.me;
    return (
      model.storage(this.pageKey) !== undefined && me?.guarded_actions?.includes('delete_volumes') === true
    );
  }

  get #shouldCheckVolumes(): boolean {
    return (
      this.#isCheckRequested ||
      this.#services.model.index(this.#entry?.id ?? '').ids.guest.size <= maxGuestsForAutomaticCheck
    );
  }

  #reclaimableBlocks(): (Block | null)[] {
    const { model, clock } = this.#services;
    const { value, error } = this.#reclaimable;
    if (!this.#shouldCheckVolumes) return [buttons(pageButton('checkVolumes', volumeMessages.check()))];
    if (error !== null) return [text([{ muted: readErrorText(error) }])];
    return value === null
      ? [text([{ muted: commonMessages.checking() }])]
      : reclaimableBlocks(model, this.pageKey, value, clock.now());
  }

  async #readReclaimable(): Promise<ReclaimableSpace> {
    const { connection, params, query } = this.#request();
    return connection.read(intentRoutes.reclaimableSpace, { params, query, timeoutMs: longTimeoutMs });
  }

  get #entry(): ClusterEntry | undefined {
    return this.#services.model.entryOf(this.pageKey);
  }

  async #read(): Promise<StorageDetail> {
    const { connection, params, query } = this.#request();
    return connection.read(routes.storageDetail, { params, query: { timeframe: this.#timeframe, ...query } });
  }

  async #readUsage(): Promise<StorageUsage> {
    const { connection, params, query } = this.#request();
    return connection.read(routes.storageUsage, { params, query });
  }

  #request() {
    const storage = this.#services.model.storage(this.pageKey);
    const entry = this.#entry;
    if (storage === undefined || entry === undefined) throw new Error(capacityMessages.storageNotFound());
    const query = storage.node === null ? {} : { node: storage.node };
    const params = { cluster: entry.record.key, storage: storage.name };
    return { connection: asFleetConnection(entry.connection), params, query };
  }

  #facts(detail: StorageDetail | null): Fact[] {
    const storage = this.#services.model.storage(this.pageKey) ?? detail?.storage ?? undefined;
    const nodes = storage?.nodes.map(nameText).join(', ') ?? commonMessages.unknown();
    return [
      { label: commonMessages.type(), value: nameText(storage?.type ?? commonMessages.unknown()) },
      {
        label: commonMessages.content(),
        value: storage?.content.map(nameText).join(', ') || commonMessages.unknown(),
      },
      {
        label: commonMessages.nodes(),
        value: storage?.node === null ? capacityMessages.sharedBy({ nodes }) : nodes,
      },
      ...(detail === null ? [] : thinPoolFacts(detail)),
      ...cephStorageFacts(this.#services.model, this.#entry?.id ?? '', storage?.name ?? ''),
    ];
  }

  #guestsBlock({ guests, loadedGuests, totalGuests }: StorageDetail): PageBlock {
    const { model } = this.#services;
    const clusterId = this.#entry?.id ?? '';
    const rows = [...guests].sort((a, b) => (b.sizeBytes ?? 0) - (a.sizeBytes ?? 0));
    const remaining = totalGuests - loadedGuests;
    return section(
      'guests',
      capacityMessages.guestsWithDisksCount({ count: guests.length }),
      remaining > 0 ? text([{ muted: capacityMessages.guestsPending({ count: remaining }) }]) : null,
      rows.length === 0
        ? null
        : {
            kind: 'list',
            caption: capacityMessages.guestsWithDisks(),
            columns: [
              { title: commonMessages.guest() },
              { title: capacityMessages.diskSize(), isTitleRequired: true },
              { title: commonMessages.node() },
            ],
            rows: rows.map(({ vmid, sizeBytes }) => {
              const id = model.guestId(clusterId, vmid);
              const guest = model.guest(id);
              return {
                cells: [
                  guestNameLine(guest ?? { vmid }, id),
                  sizeBytes === null ? commonMessages.unknown() : formatBytes(sizeBytes),
                  nameText(guest?.node ?? ''),
                ],
              };
            }),
          },
    );
  }
}

/** Returns the data and metadata usage of a thin pool. */
function thinPoolFacts({ thinPool, thinPoolError }: StorageDetail): Fact[] {
  if (thinPool === null)
    return thinPoolError === null
      ? []
      : [{ label: capacityMessages.thinPool(), value: readErrorText(thinPoolError) }];
  const { name, usedBytes, totalBytes, metadataUsedBytes, metadataTotalBytes } = thinPool;
  const ratio = (used: number | null, total: number | null): number | null =>
    used === null || !total ? null : used / total;
  const metadata = ratio(metadataUsedBytes, metadataTotalBytes);
  const data = ratio(usedBytes, totalBytes);
  const usage =
    metadata === null
      ? commonMessages.unknown.message()
      : capacityMessages.metadataUsage.message({ percent: formatPercent(metadata) });
  const isNearlyFull = metadata !== null && metadata >= metadataWarnRatio;
  return [
    {
      label: capacityMessages.thinPool(),
      value:
        data === null
          ? nameText(name)
          : capacityMessages.thinPoolUsage({ pool: nameText(name), percent: formatPercent(data) }),
    },
    {
      label: capacityMessages.metadata(),
      value: usage.text,
      ...(isNearlyFull
        ? {
            state: stateView(
              usage,
              'warn',
              'warning',
              capacityMessages.metadataFullRisk(),
              capacityMessages.extendMetadata(),
            ),
          }
        : {}),
    },
  ];
}

function growthBlock(
  { growth, growthTimeframe, growthError }: StorageDetail,
  timeframe: LoadTimeframe,
): PageBlock {
  const points = growth.filter(({ usedBytes, totalBytes }) => usedBytes !== null && totalBytes !== null);
  const percent = points.map(({ usedBytes, totalBytes }) =>
    usedBytes === null || !totalBytes ? null : Math.round((usedBytes / totalBytes) * 1000) / 10,
  );
  const note: Block | null =
    growthError !== null
      ? text([{ muted: readErrorText(growthError) }])
      : growthTimeframe !== timeframe
        ? text([{ muted: commonMessages.checking() }])
        : points.length === 0
          ? text([{ muted: capacityMessages.noHistory() }])
          : null;
  return section(
    'growth',
    capacityMessages.usageHistory(),
    timeframeDropdown(timeframe),
    note,
    points.length === 0
      ? null
      : {
          kind: 'chart',
          timesSeconds: points.map(({ timeSeconds }) => timeSeconds),
          series: [{ label: capacityMessages.used(), values: percent }],
        },
  );
}

function readErrorText(error: FleetError): string {
  const { summary, cause } = explainFleetError(error, proxmoxErrorContext);
  return capacityMessages.loadFailed({ error: joinSentences(summary, cause) });
}
