import { formatBytes, formatPercent, plural } from '../../base/format.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import { type LoadTimeframe, loadTimeframes } from '../../contract/model/loadTimeframe.ts';
import type { StorageDetail } from '../../contract/model/storageDetail.ts';
import type { Block, PageBlock, PageInput } from '../../contract/page.ts';
import type { Fact } from '../../contract/panels.ts';
import { routes } from '../../contract/routes.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
import { explainFleetError } from '../../domain/text/errorText.ts';
import { guestLabel, nameText, storageLabel } from '../../domain/text/labels.ts';
import { alarmBanners } from '../banners/alarmBanners.ts';
import { ofProxmox } from '../guest/guestDetailParts.ts';
import { BasePage } from '../pages/basePage.ts';
import { ownButton, section, text, timeframeChoice } from '../pages/blocks.ts';
import type { ConsolePage, PageContent, PageSurroundings } from '../pages/consolePage.ts';
import { PagePoller } from '../pages/pagePoller.ts';
import { serverOf } from '../serverOf.ts';
import { growthText } from './growth.ts';

/** How often it is read while the page is seen; sooner while guests are still being read, milliseconds. */
const everyMs = 60_000;
const soonMs = 2_000;

/** Thin pools stop all their disks when their metadata is full, which nothing else shows. */
const metadataWarnRatio = 0.8;

/** Opens the page of a storage: how full it is, how it grows, and which guests lie there. */
export function openStoragePage(about: string, surroundings: PageSurroundings): ConsolePage {
  return new StoragePage(about, surroundings);
}

class StoragePage extends BasePage implements ConsolePage {
  readonly about: string;
  readonly #surroundings: PageSurroundings;
  readonly #reading: PagePoller<StorageDetail>;
  #timeframe: LoadTimeframe = 'week';

  constructor(storageId: string, surroundings: PageSurroundings) {
    super();
    this.about = storageId;
    this.#surroundings = surroundings;
    const { model, clock } = surroundings;
    this.#reading = this.owned.add(
      new PagePoller({
        clock,
        everyMs: (detail) => (detail !== null && detail.guestsRead < detail.guestsAsked ? soonMs : everyMs),
        changed: () => this.changed.fire(),
        read: () => this.#read(),
      }),
    );
    this.owned.add(
      model.onDidChange(({ changed, removed, ticked }) => {
        const isTouched = changed.has(storageId) || changed.has(this.#entry?.id ?? '');
        if (ticked || isTouched || removed.has(storageId)) this.changed.fire();
      }),
    );
  }

  build(): PageContent {
    const { model } = this.#surroundings;
    const storage = model.storage(this.about);
    const label =
      storage === undefined ? this.about.slice(this.about.lastIndexOf('/') + 1) : storageLabel(storage);
    const entry = this.#entry;
    const { value: detail, error } = this.#reading;
    return {
      tab: entry === undefined ? label : `${label} in ${clusterDisplayName(model, entry)}`,
      title: label,
      subtitle: entry === undefined ? 'storage' : `storage of ${clusterDisplayName(model, entry)}`,
      state: [{ state: model.state(this.about) ?? notReportedState('The cluster reports no such storage.') }],
      buttons: [ownButton('refresh', 'Refresh')],
      banners: entry === undefined ? [] : alarmBanners(model, [entry], this.about),
      summary: '',
      blocks: [
        { id: 'facts', kind: 'facts', facts: this.#facts(detail) },
        // Of a storage that is not listed nothing was asked, and the title says so.
        ...(error === null || storage === undefined
          ? []
          : [{ id: 'error', ...text([{ quiet: unread(error) }]) }]),
        ...(detail === null ? [] : [growthBlock(detail, this.#timeframe), this.#guestsBlock(detail)]),
      ],
    };
  }

  handle({ name, value }: PageInput): void {
    if (name === 'timeframe')
      this.#timeframe = loadTimeframes.find((timeframe) => timeframe === value) ?? this.#timeframe;
    void this.#reading.readNow();
    this.changed.fire();
  }

  setVisible(isVisible: boolean): void {
    this.#reading.setVisible(isVisible);
  }

  get #entry(): ClusterEntry | undefined {
    return this.#surroundings.model.entryOf(this.about);
  }

  async #read(): Promise<StorageDetail> {
    const storage = this.#surroundings.model.storage(this.about);
    const entry = this.#entry;
    if (storage === undefined || entry === undefined) throw new Error('The cluster reports no such storage.');
    const query = { timeframe: this.#timeframe, ...(storage.node === null ? {} : { node: storage.node }) };
    const params = { cluster: entry.record.key, storage: storage.name };
    return serverOf(entry.connection).read(routes.storageDetail, params, query);
  }

  #facts(detail: StorageDetail | null): Fact[] {
    const storage = this.#surroundings.model.storage(this.about) ?? detail?.storage ?? undefined;
    const used = detail?.usedBytes ?? null;
    const total = detail?.totalBytes ?? null;
    return [
      {
        label: 'Used',
        value:
          used === null || total === null
            ? 'not reported'
            : `${formatBytes(used)} of ${formatBytes(total)} · ${formatBytes(total - used)} free`,
      },
      ...(detail === null ? [] : [{ label: 'Growth', value: growthText(detail.growth, used, total) }]),
      { label: 'Type', value: nameText(storage?.type ?? 'not reported') },
      { label: 'Content', value: storage?.content.map(nameText).join(', ') || 'not reported' },
      {
        label: 'Nodes',
        value:
          storage === undefined
            ? 'not reported'
            : `${storage.node === null ? 'shared by ' : ''}${storage.nodes.map(nameText).join(', ')}`,
      },
      ...(detail === null ? [] : thinFacts(detail)),
    ];
  }

  #guestsBlock({ guests, guestsRead, guestsAsked }: StorageDetail): PageBlock {
    const { model } = this.#surroundings;
    const clusterId = this.#entry?.id ?? '';
    const rows = [...guests].sort((a, b) => (b.sizeBytes ?? 0) - (a.sizeBytes ?? 0));
    const left = guestsAsked - guestsRead;
    return section(
      'guests',
      `Guests with disks here: ${guests.length}`,
      left > 0 ? text([{ quiet: `${plural(left, 'more guest')} still to be read.` }]) : null,
      rows.length === 0
        ? null
        : {
            kind: 'list',
            caption: 'Guests with disks here',
            columns: [{ title: 'Guest' }, { title: 'Size of its disks', isNeeded: true }, { title: 'Node' }],
            rows: rows.map(({ vmid, sizeBytes }) => {
              const id = model.guestId(clusterId, vmid);
              const guest = model.guest(id);
              const label = guest === undefined ? String(vmid) : guestLabel(guest);
              return {
                cells: [
                  [{ link: label, action: { kind: 'open', id } }],
                  sizeBytes === null ? 'not reported' : formatBytes(sizeBytes),
                  nameText(guest?.node ?? ''),
                ],
              };
            }),
          },
    );
  }
}

/** How full a thin pool is, its metadata apart. */
function thinFacts({ thinPool, thinPoolError }: StorageDetail): Fact[] {
  if (thinPool === null)
    return thinPoolError === null ? [] : [{ label: 'Thin pool', value: unread(thinPoolError) }];
  const { name, usedBytes, totalBytes, metadataUsedBytes, metadataTotalBytes } = thinPool;
  const ratio = (used: number | null, total: number | null): number | null =>
    used === null || !total ? null : used / total;
  const metadata = ratio(metadataUsedBytes, metadataTotalBytes);
  const data = ratio(usedBytes, totalBytes);
  const value = metadata === null ? 'not reported' : `${formatPercent(metadata)} of its metadata used`;
  const isTight = metadata !== null && metadata >= metadataWarnRatio;
  return [
    { label: 'Thin pool', value: `${nameText(name)}${data === null ? '' : `, ${formatPercent(data)} used`}` },
    {
      label: 'Metadata',
      value,
      ...(isTight
        ? {
            state: stateView(
              value,
              'warn',
              'warning',
              'When the metadata is full, every disk in the pool stops.',
              'Extend it with "lvextend --poolmetadatasize".',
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
      ? text([{ quiet: unread(growthError) }])
      : growthTimeframe !== timeframe
        ? text([{ quiet: `Reading the last ${timeframe}…` }])
        : points.length === 0
          ? text([{ quiet: 'Nothing was recorded for this period.' }])
          : null;
  return section(
    'growth',
    'Use over time',
    timeframeChoice(timeframe),
    note,
    points.length === 0
      ? null
      : { kind: 'chart', timesS: points.map(({ timeS }) => timeS), series: [{ label: 'Used', percent }] },
  );
}

function unread(error: FleetError): string {
  const { what, why } = explainFleetError(error, ofProxmox);
  return `Not readable: ${[what, why].filter((part) => part !== null).join(' ')}`;
}
