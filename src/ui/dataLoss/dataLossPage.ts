import * as z from 'zod';
import { formatCoarseDuration } from '../../base/format.ts';
import { formatDayAndTime } from '../../base/formatTime.ts';
import { plainText } from '../../base/text.ts';
import { routes } from '../../contract/fleet/routes.ts';
import type { DataLoss, GuestLoss } from '../../contract/model/storage/dataLoss.ts';
import type { ListBlock, ListRow, PageBlock, PageInput } from '../../contract/pages/page.ts';
import { recoverGuestsButton } from '../../domain/alarms/rules/recoverGuestsButton.ts';
import { attachCommand } from '../../domain/backups/attachCommand.ts';
import { copyState } from '../../domain/backups/backupHealth.ts';
import { lossState, lossVerdict, sourceLabel } from '../../domain/backups/lossStates.ts';
import { clusterDisplayName, clusterNameByKey } from '../../domain/fleet/clusterNames.ts';
import { type ClusterEntry, toFleetId } from '../../domain/fleet/fleetModel.ts';
import { isClustered } from '../../domain/summary/fleetShape.ts';
import { nameText, storageLabel } from '../../domain/text/labels.ts';
import { asFleetConnection } from '../asFleetConnection.ts';
import { backupPageMessages } from '../backups/backupPageMessages.ts';
import { moreInput, pageSize } from '../backups/guestBackupList.ts';
import { formatDate } from '../backups/reportFormats.ts';
import type { Host } from '../host/host.ts';
import { UserFacingError } from '../host/userFacingError.ts';
import { BasePage } from '../pages/basePage.ts';
import {
  bannerBlock,
  buttons,
  dropdown,
  lines,
  pageButton,
  problemRowTone,
  section,
  tabInput,
  tabs,
  text,
  verdictBanner,
} from '../pages/blocks.ts';
import { requestErrorText, warningNotice } from '../pages/dataNotices.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { parsePageParams } from '../pages/pageParams.ts';
import { PagePoller } from '../pages/pagePoller.ts';
import { scenarioDropdown, scenarioInput } from '../prediction/scenarioDropdown.ts';
import { dataLossPageKey, isLossKey } from '../prediction/scenarioKeys.ts';
import { guestNameLine } from '../table/guestNameCells.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { dataLossPageMessages as messages } from './dataLossPageMessages.ts';
import { copyCommandInput, preparationBlock, recoveryList } from './recoveryBlocks.ts';
import { toRecoveryCsv, toRecoveryReport } from './recoveryExport.ts';
import { recoveryMessages } from './recoveryMessages.ts';
import { guestsToRecover } from './recoveryTexts.ts';

/** The What If page for a lost cluster, node, storage or backup server. The server computes the prediction. */

const paramsSchema = z.object({
  clusterId: z.string(),
  storage: z.string().optional(),
  node: z.string().optional(),
  server: z.string().optional(),
});
type Params = z.infer<typeof paramsSchema>;

type ExportHost = Pick<Host, 'saveFile' | 'notify'>;

const intervalMs = 30_000;
const loadingIntervalMs = 5_000;

/** Opens the page. Returns `null` if the key is invalid. */
export function openDataLossPage(
  pageKey: string,
  services: PageServices,
  host: ExportHost,
): PageController | null {
  const params = parsePageParams(pageKey, paramsSchema);
  return params === null ? null : new DataLossPage(params, services, host);
}

class DataLossPage extends BasePage implements PageController {
  readonly #services: PageServices;
  readonly #poller: PagePoller<DataLoss>;
  readonly #host: ExportHost;
  #params: Params;
  /** `null` until the user selects one. */
  #tab: string | null = null;
  #limit = pageSize;
  #isVisible = false;

  constructor(params: Params, services: PageServices, host: ExportHost) {
    super();
    this.#host = host;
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
    if (name === 'csv' || name === 'html') return this.#export(name);
    if (name === copyCommandInput) return this.#copyCommand(value);
    if (name === tabInput) this.#tab = value;
    if (name === 'cluster') this.navigateTo(dataLossPageKey({ clusterId: value }));
    if (name === scenarioInput && !isLossKey(value))
      return this.#services.run('proxbox.cluster.whatIf', { scenario: value });
    if (name === scenarioInput) this.navigateTo(value);
    if (name === moreInput) this.#limit += pageSize;
    this.changed.fire();
  }

  build(): PageContent {
    const { model } = this.#services;
    const entry = this.#entry;
    const { value, error } = this.#poller;
    const { clusterId, storage, node, server } = this.#params;
    const clusters = model
      .clusters()
      .map((other) => ({ value: other.id, label: clusterDisplayName(model, other) }));
    const waiting = entry === undefined ? messages.clusterMissing() : commonMessages.checking();
    const failure = error && warningNotice(messages.failed(), requestErrorText(error, entry?.connection));
    // An old prediction is not shown, because it may be too good.
    const prediction = error === null ? value : null;
    const canRecover = prediction !== null && guestsToRecover(prediction).length > 0;
    const defaultTab = prediction?.lastKnownAtMs === undefined ? 'outcome' : 'recovery';
    const tab = canRecover && (this.#tab ?? defaultTab) === 'recovery' ? 'recovery' : 'outcome';
    const formats = [
      pageButton('csv', backupPageMessages.exportCsv()),
      pageButton('html', backupPageMessages.saveReport()),
    ];
    return {
      tab: messages.tab(),
      breadcrumb: [
        { label: backupPageMessages.title(), action: { kind: 'input', name: 'backups', value: '' } },
      ],
      title: messages.title({ subject: this.#subject() }),
      subtitle: '',
      state: '',
      choices: [
        ...(clusters.length > 1
          ? [dropdown('cluster', commonMessages.cluster(), this.#params.clusterId, clusters)]
          : []),
        scenarioDropdown(model, this.#params.clusterId, this.#params),
      ],
      buttons:
        canRecover && (storage ?? server) === undefined
          ? [recoverGuestsButton(node === undefined ? clusterId : model.nodeId(clusterId, node))]
          : [],
      ...(canRecover && {
        menus: [{ label: backupPageMessages.export(), groups: [formats] }],
        tabs: tabs(tab, { outcome: messages.outcome(), recovery: recoveryMessages.title() }),
      }),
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
          : this.#predictionBlocks(prediction, entry, tab === 'recovery'),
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

  async #export(format: 'csv' | 'html'): Promise<void> {
    const file = await this.#host.saveFile({
      title: recoveryMessages.exportTitle(),
      fileName: `recovery-${formatDate(this.#services.clock.now())}.${format}`,
      formats: [format],
      read: async () => {
        const prediction = await this.#read();
        return format === 'csv' ? toRecoveryCsv(prediction) : toRecoveryReport(prediction, this.#subject());
      },
    });
    const saved = format === 'csv' ? backupPageMessages.csvSaved : backupPageMessages.reportSaved;
    if (file !== undefined) void this.#host.notify('info', saved({ file: file.name }));
  }

  async #copyCommand(name: string): Promise<void> {
    const storage = this.#poller.value?.storages.find((candidate) => candidate.name === name);
    const command = storage && attachCommand(storage);
    if (command != null) await this.#services.copy(command);
  }

  #subject(): string {
    const { storage, node = null, server } = this.#params;
    const entry = this.#entry;
    if (server !== undefined) return messages.serverSubject({ server: nameText(server) });
    if (storage !== undefined)
      return messages.storageSubject({ storage: storageLabel({ name: storage, node }) });
    if (node !== null) return messages.nodeSubject({ node: nameText(node) });
    if (entry !== undefined && !isClustered(entry))
      return messages.nodeSubject({ node: clusterDisplayName(this.#services.model, entry) });
    return messages.clusterSubject({
      cluster: entry === undefined ? '' : clusterDisplayName(this.#services.model, entry),
    });
  }

  #predictionBlocks(prediction: DataLoss, entry: ClusterEntry, isRecovery: boolean): PageBlock[] {
    const { warnings, unknown, lastKnownAtMs } = prediction;
    const { storage, node, server } = this.#params;
    const guests = isRecovery ? guestsToRecover(prediction) : prediction.guests;
    const shown = guests.slice(0, this.#limit);
    const verdict = lossVerdict(prediction);
    const [headline = '', ...others] = verdict.sentences;
    if (lastKnownAtMs !== undefined)
      others.push(messages.lastSeen({ time: formatDayAndTime(lastKnownAtMs) }));
    const count = Math.min(pageSize, guests.length - this.#limit);
    const sentences = (list: readonly string[]) => lines(list.map((sentence) => plainText(sentence, 500)));
    const table = section(
      'guests',
      isRecovery ? recoveryMessages.guests() : messages.affected(),
      isRecovery ? recoveryList(shown) : this.#outcomeList(shown, entry),
      count > 0 ? buttons(pageButton(moreInput, backupPageMessages.showMore({ count }))) : null,
    );
    return [
      bannerBlock({
        ...verdictBanner('verdict', verdict, headline, others.join(' ') || null),
        isPrediction: true,
      }),
      ...(warnings.length === 0 ? [] : [section('warnings', messages.alsoLost(), sentences(warnings))]),
      { ...section('limits', messages.limits(), sentences(unknown)), isCollapsed: guests.length > 0 },
      ...(isRecovery && (storage ?? node ?? server) === undefined
        ? [preparationBlock(prediction, this.#services.model, entry.id)]
        : []),
      ...(guests.length === 0 ? [] : [table]),
    ];
  }

  #outcomeList(guests: readonly GuestLoss[], entry: ClusterEntry): ListBlock {
    return {
      kind: 'list',
      caption: messages.affected(),
      columns: [
        { title: commonMessages.guest() },
        { title: messages.outcome() },
        { title: messages.source(), isTitleRequired: true },
        { title: messages.changesLost(), isTitleRequired: true },
      ],
      rows: guests.map((guest) => this.#guestRow(guest, entry)),
    };
  }

  #guestRow(guest: GuestLoss, { connection, record }: ClusterEntry): ListRow {
    const { model } = this.#services;
    const { cluster, vmid, source, lostMs, notes } = guest;
    const id = toFleetId(connection.id, `guest:${cluster}/${vmid}`);
    const state = lossState(guest);
    const place = sourceLabel(guest);
    const backupMs = source?.usableMs ?? source?.newestMs ?? null;
    const isCurrent = source !== null && source.usableMs === source.newestMs;
    return {
      id,
      ...problemRowTone(state),
      cells: [
        [
          ...guestNameLine(guest, model.guest(id) && id),
          ...(cluster === record.key
            ? []
            : [' ', { muted: clusterNameByKey(model, connection.id, cluster) }]),
        ],
        [{ state }, ...notes.map((note) => ({ note: plainText(note, 400) }))],
        place === null
          ? [{ muted: guest.outcome === 'unknown' ? commonMessages.unknown() : commonMessages.none() }]
          : [
              place,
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
