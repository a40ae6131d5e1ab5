import type * as z from 'zod';
import { toFleetError } from '../../client/clientError.ts';
import type { GuestBackups, GuestFacts } from '../../contract/model/guestFacts.ts';
import { type LoadTimeframe, loadTimeframes } from '../../contract/model/loadTimeframe.ts';
import type { PageInput } from '../../contract/page.ts';
import type { ActionButton } from '../../contract/panels.ts';
import { type Route, routes } from '../../contract/routes.ts';
import type { ModelConnection } from '../../domain/fleet/fleetModel.ts';
import type { ChangesPoller } from '../changes/changesPoller.ts';
import { consoleRefusal, consoleSubject } from '../consoles/consoleSubject.ts';
import { menuWords } from '../operations/unfitVerbs.ts';
import { guestButton, guestButtons, guestHaButtons } from '../operations/verbButtons.ts';
import { BasePage } from '../pages/basePage.ts';
import { text } from '../pages/blocks.ts';
import type { ConsolePage, PageContent, PageSurroundings } from '../pages/consolePage.ts';
import { PagePoller } from '../pages/pagePoller.ts';
import { serverOf } from '../serverOf.ts';
import { guestContent } from './guestContent.ts';
import type { GuestReading } from './guestPageFacts.ts';
import { GuestReadings } from './guestReadings.ts';
import { GuestView } from './guestView.ts';

/** How often configuration, tasks and load are read while the page is seen, milliseconds. */
const detailMs = 30_000;

/** How often what lies on storages and inside the guest is read, which takes longer and hardly changes, milliseconds. */
const factsMs = 5 * 60_000;

/** Opens the page of a guest: live records as they change, the rest read every half minute while it is seen. */
export function openGuestPage(
  about: string,
  surroundings: PageSurroundings,
  desk: Pick<ChangesPoller, 'picture' | 'onDidChange'>,
): ConsolePage | null {
  return about.startsWith('guest:') ? new GuestPage(about, surroundings, desk) : null;
}

class GuestPage extends BasePage implements ConsolePage {
  readonly about: string;
  readonly #surroundings: PageSurroundings;
  readonly #desk: Pick<ChangesPoller, 'picture'>;
  readonly #view: GuestView;
  readonly #readings = new GuestReadings();
  readonly #detail: PagePoller<GuestReading>;
  readonly #facts: PagePoller<GuestFacts>;
  readonly #backups: PagePoller<GuestBackups>;
  #timeframe: LoadTimeframe = 'hour';
  #isExplained = false;
  /** Newest run of the server, and how it stood when it was last looked at. */
  #lastRun = '';
  /** Whether the guest ran when the fleet was looked at last; `null` before that. */
  #lastStatus: string | null = null;

  constructor(
    guestId: string,
    surroundings: PageSurroundings,
    desk: Pick<ChangesPoller, 'picture' | 'onDidChange'>,
  ) {
    super();
    this.about = guestId;
    this.#surroundings = surroundings;
    const reading = <T>(everyMs: number, read: () => Promise<T>): PagePoller<T> =>
      this.owned.add(
        new PagePoller({
          clock: surroundings.clock,
          everyMs: () => everyMs,
          changed: () => this.changed.fire(),
          read,
        }),
      );
    this.#detail = reading(detailMs, () => this.#readDetail());
    this.#facts = reading(factsMs, () => this.#ask(routes.guestFacts));
    this.#backups = reading(factsMs, () => this.#ask(routes.guestBackups));
    this.#desk = desk;
    this.owned.add(
      desk.onDidChange(() => {
        this.changed.fire();
        this.#noteRun();
      }),
    );
    this.#view = new GuestView(surroundings.model, guestId);
    this.#noteStatus();
    this.owned.add(
      surroundings.model.onDidChange((change) => {
        if (!this.#view.isTouchedBy(change)) return;
        this.changed.fire();
        this.#noteStatus();
      }),
    );
  }

  build(nowMs: number): PageContent {
    const extras = { isExplained: this.#isExplained, more: { facts: this.#facts, backups: this.#backups } };
    const view = this.#view.build(this.#detail.value ?? { state: 'reading' }, this.#timeframe, nowMs, extras);
    const content = guestContent(view, this.#noConsole(), this.#verbs(), this.#haVerbs(), this.#revert());
    const gone = { id: 'gone', ...text(['The connection of this guest is switched off or was removed.']) };
    return {
      ...content,
      blocks: this.#connection === undefined ? [gone] : content.blocks,
      unfit: menuWords(this.#surroundings.model, this.about),
    };
  }

  handle({ name, value }: PageInput): void | Promise<void> {
    if (name === 'placement') {
      this.#isExplained = value === 'unfold';
      this.changed.fire();
    }
    if (name === 'timeframe') {
      this.#timeframe = loadTimeframes.find((timeframe) => timeframe === value) ?? this.#timeframe;
      void this.#detail.readNow();
    }
    if (name === 'console') return this.#surroundings.run('proxbox.row.openConsole', this.about);
    if (name === 'compare')
      return this.#surroundings.run('proxbox.guest.compareSnapshots', { id: this.about, snapshot: value });
    if (name === 'rollBack') return this.#surroundings.run('proxbox.guest.rollBack', this.about);
    if (name !== 'refresh') return;
    for (const reading of [this.#detail, this.#facts, this.#backups]) void reading.readNow();
    return this.#surroundings.run('proxbox.view.refresh');
  }

  setVisible(isVisible: boolean): void {
    for (const reading of [this.#detail, this.#facts, this.#backups]) reading.setVisible(isVisible);
  }

  async #ask<Reply extends z.ZodType>(
    row: Route<z.ZodType, z.ZodType, Reply, z.ZodType>,
  ): Promise<z.output<Reply>> {
    const { cluster, vmid, connection } = this.#server();
    return connection.read(row, { cluster, vmid });
  }

  get #connection(): ModelConnection | undefined {
    const { address } = this.#view;
    return address === null ? undefined : this.#surroundings.model.connection(address.connectionId);
  }

  /** Where to ask about the guest. */
  #server() {
    const { address } = this.#view;
    const entry = this.#connection;
    if (address === null || entry === undefined) throw new Error('The connection of this guest is gone.');
    return { ...address, connection: serverOf(entry) };
  }

  /** Reads what waits for the next start anew once a run moved on: it may just have been reverted. */
  #noteRun(): void {
    const [newest] = this.#operated().picture?.runs ?? [];
    const run = `${newest?.run_uuid} ${newest?.state}`;
    if (run === this.#lastRun) return;
    this.#lastRun = run;
    const reading = this.#detail.value;
    if (reading !== null && 'detail' in reading && (reading.detail?.pending ?? []).length > 0)
      this.#detail.renew();
  }

  /** Reads a guest anew that started or stopped: its figures and what its agent answered are those of before. */
  #noteStatus(): void {
    const status = this.#surroundings.model.guest(this.about)?.status ?? null;
    const before = this.#lastStatus;
    this.#lastStatus = status ?? before;
    if (before === null || status === null || status === before) return;
    this.#detail.renew();
    this.#facts.renew();
  }

  #verbs(): ActionButton[] {
    const { guest, place, picture } = this.#operated();
    return guest === undefined || place === undefined ? [] : guestButtons(this.about, guest, place, picture);
  }

  #revert(): ActionButton | null {
    const { guest, place, picture } = this.#operated();
    return guest === undefined || place === undefined
      ? null
      : { ...guestButton('revert', this.about, guest, place, picture), label: 'Revert…' };
  }

  #haVerbs(): ActionButton[] {
    const { model } = this.#surroundings;
    const { guest, place, picture } = this.#operated();
    const resource = model.resource(model.resourceIdOf(this.about) ?? '');
    return guest === undefined || place === undefined
      ? []
      : guestHaButtons(this.about, guest, resource, place, picture);
  }

  #operated() {
    const { model } = this.#surroundings;
    const entry = model.entryOf(this.about);
    const guest = model.guest(this.about);
    if (guest === undefined || entry === undefined) return {};
    const { quorum, fencing, missingPrivileges } = entry.record;
    return {
      guest,
      place: { quorum, fencing, missingPrivileges, isNodeLost: model.isLost(entry.id, guest.node) },
      picture: this.#desk.picture(entry.connection.id),
    };
  }

  #noConsole(): string | null {
    const { model } = this.#surroundings;
    const subject = consoleSubject(model, this.about);
    if (subject === null) return null;
    return consoleRefusal(model, subject, this.#desk.picture(subject.connectionId))?.sentence ?? null;
  }

  /** What cannot be read keeps its last known parts, so a failure is an answer as well. */
  async #readDetail(): Promise<GuestReading> {
    const { cluster, vmid, connection } = this.#server();
    return connection.guestDetail(cluster, vmid, this.#timeframe).then(
      (detail) => this.#readings.read(detail, this.#surroundings.clock.now()),
      (error: unknown) => this.#readings.failed(toFleetError(error)),
    );
  }
}
