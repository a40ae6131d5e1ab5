import * as z from 'zod';
import { formatCoarseDuration } from '../../base/format.ts';
import { formatDayAndTime } from '../../base/formatTime.ts';
import { compareNatural, plainText } from '../../base/text.ts';
import type { DataLoss, GuestLoss } from '../../contract/model/storage/dataLoss.ts';
import type { ChoicesBlock, ListRow, PageBlock, PageInput } from '../../contract/page.ts';
import { routes } from '../../contract/routes.ts';
import { copyState, placeLabel } from '../../domain/backups/backupHealth.ts';
import { lossState, lossVerdict } from '../../domain/backups/lossStates.ts';
import { clusterDisplayName, clusterNameByKey } from '../../domain/fleet/clusterNames.ts';
import { type ClusterEntry, toFleetId } from '../../domain/fleet/fleetModel.ts';
import { nameText, storageLabel } from '../../domain/text/labels.ts';
import { asFleetConnection } from '../asFleetConnection.ts';
import { backupPageMessages } from '../backups/backupPageMessages.ts';
import { coveredGuestLabel, moreInput, pageSize } from '../backups/guestBackupList.ts';
import { UserFacingError } from '../host/userFacingError.ts';
import { BasePage } from '../pages/basePage.ts';
import {
  bannerBlock,
  buttons,
  dropdown,
  lines,
  linkTo,
  pageButton,
  problemRowTone,
  section,
  text,
  verdictBanner,
} from '../pages/blocks.ts';
import { requestErrorText, warningNotice } from '../pages/dataNotices.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { parsePageParams } from '../pages/pageParams.ts';
import { PagePoller } from '../pages/pagePoller.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { dataLossPageMessages as messages } from './dataLossPageMessages.ts';

/** The What If page for a lost cluster, storage or backup server. The server computes the prediction. */

const paramsSchema = z.object({
  clusterId: z.string(),
  storage: z.string().optional(),
  node: z.string().optional(),
  server: z.string().optional(),
});
type Params = z.infer<typeof paramsSchema>;

const intervalMs = 30_000;
const loadingIntervalMs = 5_000;

/** Returns the key of the page. Without a storage or a server, the whole cluster is lost. */
export function dataLossPageKey({ clusterId, storage, node, server }: Params): string {
  return JSON.stringify({ clusterId, storage, node, server });
}

/** Opens the page. Returns `null` if the key is invalid. */
export function openDataLossPage(pageKey: string, services: PageServices): PageController | null {
  const params = parsePageParams(pageKey, paramsSchema);
  return params === null ? null : new DataLossPage(params, services);
}

class DataLossPage extends BasePage implements PageController {
  readonly #services: PageServices;
  readonly #poller: PagePoller<DataLoss>;
  #params: Params;
  #limit = pageSize;
  #isVisible = false;

  constructor(params: Params, services: PageServices) {
    super();
    this.#params = params;
    this.#services = services;
    this.#poller = this.disposables.add(
      new PagePoller({
        clock: services.clock,
        read: () => this.#read(),
        intervalMs: (value) =>
          value?.isComplete && value.guests.every(({ outcome }) => outcome !== 'unknown')
            ? intervalMs
            : loadingIntervalMs,
        onChange: () => this.changed.fire(),
      }),
    );
    let wasConnected = this.#entry !== undefined;
    this.disposables.add(
      services.model.onDidChange(() => {
        if (wasConnected === (this.#entry !== undefined)) return;
        wasConnected = !wasConnected;
        this.navigateTo(this.pageKey);
      }),
    );
  }

  get pageKey(): string {
    return dataLossPageKey(this.#params);
  }

  navigateTo(pageKey: string): void {
    this.#params = parsePageParams(pageKey, paramsSchema) ?? this.#params;
    this.#limit = pageSize;
    this.#poller.reset();
    this.setVisible(this.#isVisible);
    this.changed.fire();
  }

  setVisible(isVisible: boolean): void {
    this.#isVisible = isVisible;
    this.#poller.setVisible(isVisible && this.#entry !== undefined);
  }

  handle({ name, value }: PageInput): void | Promise<void> {
    if (name === 'backups') return this.#services.run('proxbox.showBackups', this.#params.clusterId);
    if (name === 'cluster') this.navigateTo(dataLossPageKey({ clusterId: value }));
    if (name === 'target') this.navigateTo(value);
    if (name === 'refresh') this.#poller.refreshIfVisible();
    if (name === moreInput) this.#limit += pageSize;
    this.changed.fire();
  }

  build(): PageContent {
    const { model } = this.#services;
    const entry = this.#entry;
    const { value, error } = this.#poller;
    const clusters = model
      .clusters()
      .map((other) => ({ value: other.id, label: clusterDisplayName(model, other) }));
    const waiting = entry === undefined ? messages.clusterMissing() : messages.loading();
    const failure = error && warningNotice(messages.failed(), requestErrorText(error, entry?.connection));
    // An old prediction is not shown, because it may be too good.
    const prediction = error === null ? value : null;
    return {
      tab: messages.tab(),
      breadcrumb: [
        { label: backupPageMessages.title(), action: { kind: 'input', name: 'backups', value: '' } },
      ],
      title: messages.title({ subject: this.#subject() }),
      subtitle: '',
      state: '',
      choices: [
        dropdown('cluster', commonMessages.cluster(), this.#params.clusterId, clusters),
        this.#targets(),
      ],
      buttons: [pageButton('refresh', commonMessages.refresh())],
      banners: [],
      summary:
        prediction === null
          ? error === null
            ? waiting
            : messages.failed()
          : lossVerdict(prediction).sentences.join(' '),
      blocks:
        prediction === null || entry === undefined
          ? [{ id: 'waiting', ...(failure ?? text([{ muted: waiting }])) }]
          : this.#predictionBlocks(prediction, entry),
    };
  }

  get #entry(): ClusterEntry | undefined {
    return this.#services.model.clusterEntry(this.#params.clusterId);
  }

  async #read(): Promise<DataLoss> {
    const entry = this.#entry;
    if (entry === undefined) throw new UserFacingError(messages.clusterMissing());
    const { storage, node, server } = this.#params;
    const connection = asFleetConnection(entry.connection);
    if (server !== undefined) return connection.read(routes.backupServerLoss, { params: { server } });
    const query = { ...(storage !== undefined && { storage }), ...(node !== undefined && { node }) };
    return connection.read(routes.dataLoss, { params: { cluster: entry.record.key }, query });
  }

  #subject(): string {
    const { storage, node = null, server } = this.#params;
    const entry = this.#entry;
    if (server !== undefined) return messages.serverSubject({ server: nameText(server) });
    if (storage !== undefined)
      return messages.storageSubject({ storage: storageLabel({ name: storage, node }) });
    return messages.clusterSubject({
      cluster: entry === undefined ? '' : clusterDisplayName(this.#services.model, entry),
    });
  }

  #targets(): ChoicesBlock {
    const { model } = this.#services;
    const { clusterId } = this.#params;
    const record = this.#entry?.record;
    const storages = (record === undefined ? [] : [...model.index(clusterId).ids.storage])
      .flatMap((id) => model.storage(id) ?? [])
      .sort((a, b) => Number(a.node !== null) - Number(b.node !== null) || compareNatural(a.id, b.id));
    const targets: Params[] = [
      { clusterId },
      ...(record?.backups?.servers ?? []).map((server) => ({ clusterId, server })),
      ...storages.map(({ name, node }) => ({ clusterId, storage: name, node: node ?? undefined })),
      this.#params,
    ];
    const labelOf = ({ storage, node, server }: Params): string => {
      if (server !== undefined) return messages.server({ server: nameText(server) });
      if (storage === undefined) return messages.wholeCluster();
      return messages.storage({ storage: storageLabel({ name: storage, node: node ?? null }) });
    };
    const options = new Map(targets.map((target) => [dataLossPageKey(target), labelOf(target)]));
    return dropdown(
      'target',
      messages.lost(),
      this.pageKey,
      [...options].map(([value, label]) => ({ value, label })),
    );
  }

  #predictionBlocks(prediction: DataLoss, entry: ClusterEntry): PageBlock[] {
    const { guests, warnings, unknown } = prediction;
    const verdict = lossVerdict(prediction);
    const [headline = '', ...others] = verdict.sentences;
    const count = Math.min(pageSize, guests.length - this.#limit);
    const sentences = (list: readonly string[]) => lines(list.map((sentence) => plainText(sentence, 500)));
    const table = section(
      'guests',
      messages.affected(),
      {
        kind: 'list',
        caption: messages.affected(),
        columns: [
          { title: commonMessages.guest() },
          { title: messages.outcome() },
          { title: messages.source(), isTitleRequired: true },
          { title: messages.changesLost(), isTitleRequired: true },
        ],
        rows: guests.slice(0, this.#limit).map((guest) => this.#guestRow(guest, entry)),
      },
      count > 0 ? buttons(pageButton(moreInput, backupPageMessages.showMore({ count }))) : null,
    );
    return [
      bannerBlock({
        ...verdictBanner('verdict', verdict, headline, others.join(' ') || null),
        isPrediction: true,
      }),
      ...(warnings.length === 0 ? [] : [section('warnings', messages.alsoLost(), sentences(warnings))]),
      { ...section('limits', messages.limits(), sentences(unknown)), isCollapsed: guests.length > 0 },
      ...(guests.length === 0 ? [] : [table]),
    ];
  }

  #guestRow(guest: GuestLoss, { connection, record }: ClusterEntry): ListRow {
    const { model } = this.#services;
    const { cluster, vmid, source, lostMs, notes } = guest;
    const id = toFleetId(connection.id, `guest:${cluster}/${vmid}`);
    const label = coveredGuestLabel(guest);
    const state = lossState(guest);
    const backupMs = source?.usableMs ?? source?.newestMs ?? null;
    const isCurrent = source !== null && source.usableMs === source.newestMs;
    return {
      id,
      ...problemRowTone(state),
      cells: [
        [
          model.guest(id) === undefined ? label : linkTo(id, label),
          ...(cluster === record.key
            ? []
            : [' ', { muted: clusterNameByKey(model, connection.id, cluster) }]),
        ],
        [{ state }, ...notes.map((note) => ({ note: plainText(note, 400) }))],
        source === null
          ? [{ muted: guest.outcome === 'unknown' ? commonMessages.unknown() : commonMessages.none() }]
          : [
              placeLabel(source),
              ...(isCurrent ? [' ', { state: copyState(source) }] : []),
              ...(backupMs === null
                ? []
                : [{ note: messages.backupTime({ time: formatDayAndTime(backupMs) }) }]),
            ],
        lostMs === null ? '' : formatCoarseDuration(lostMs),
      ],
    };
  }
}
