import assert from 'node:assert/strict';
import type { Banner, TableModel, TablePatch } from '../../src/contract/pages/pageElements.ts';
import type { HostToPageMessage } from '../../src/contract/pages/pageProtocol.ts';
import type { StateView } from '../../src/contract/stateView.ts';
import type { FleetModel } from '../../src/domain/fleet/fleetModel.ts';
import { openClusterPage } from '../../src/ui/cluster/clusterPage.ts';
import { type ClusterCard, clusterCard, haCards, quorumCards } from '../../src/ui/haStatus/haCards.ts';
import type { HaRecordTableId } from '../../src/ui/haStatus/haTableIds.ts';
import type { PageController } from '../../src/ui/pages/pageController.ts';
import { PageDiffer } from '../../src/ui/pages/pageDiffer.ts';
import { FakeClock } from './fakeClock.ts';

type TableId = HaRecordTableId | 'findings';

interface HaStatusHeader {
  readonly title: string;
  /** The state next to the title. */
  readonly health: StateView | undefined;
  readonly banners: readonly Banner[];
  readonly announcement: string;
  readonly cards: readonly ClusterCard[];
}

export interface FullHaStatus {
  readonly header: HaStatusHeader;
  readonly tables: Readonly<Record<TableId, TableModel>>;
  readonly more: boolean;
}

export interface HaStatusChange {
  readonly tables: Readonly<Partial<Record<TableId, TablePatch>>>;
  readonly more: boolean;
}

/** Drives the cluster page on its HA tab and groups the messages that it sends by table. */
export class HaStatusHarness {
  readonly page: PageController;
  readonly #model: FleetModel;
  readonly #differ = new PageDiffer();

  constructor(model: FleetModel, pageKey: string) {
    this.#model = model;
    const page = openClusterPage(pageKey, {
      model,
      clock: new FakeClock(0),
      run: async () => undefined,
      copy: async () => undefined,
    });
    assert.ok(page);
    this.page = page;
  }

  /** Returns the content for a page that has just been opened. */
  fullContent(nowMs: number): FullHaStatus {
    this.#differ.reset();
    const message = this.send(nowMs);
    assert.ok(message);
    const tables = message.blocks.flatMap((block) =>
      block.kind === 'table' ? [[block.id, block.table]] : [],
    );
    return {
      header: this.#header(nowMs),
      tables: Object.fromEntries(tables) as Record<TableId, TableModel>,
      more: message.hasMore,
    };
  }

  /** Returns the next update; `null` if the page is up to date. */
  next(nowMs: number): HaStatusChange | null {
    const message = this.send(nowMs);
    if (message === null) return null;
    const tables = message.blocks.flatMap((block) =>
      block.kind === 'tableChange' ? [[block.id, block.patch]] : [],
    );
    return { tables: Object.fromEntries(tables) as HaStatusChange['tables'], more: message.hasMore };
  }

  /** Returns the next raw message. */
  send(nowMs: number): HostToPageMessage | null {
    return this.#differ.computeUpdate(this.page.pageKey, this.page.build(nowMs), nowMs);
  }

  /** Returns the updates that the page receives until it has all rows. */
  remainingUpdates(nowMs: number): HaStatusChange[] {
    const parts: HaStatusChange[] = [];
    for (let part = this.next(nowMs); part !== null; part = part.more ? this.next(nowMs) : null)
      parts.push(part);
    return parts;
  }

  #header(nowMs: number): HaStatusHeader {
    const model = this.#model;
    const { title, state, banners, summary } = this.page.build(nowMs);
    const [first] = state;
    const entry = model.clusterEntry(this.page.pageKey);
    const context = model.context(this.page.pageKey, nowMs);
    return {
      title,
      health: typeof first === 'object' && 'state' in first ? first.state : undefined,
      banners,
      announcement: summary,
      cards:
        entry === undefined || context === undefined
          ? []
          : [
              ...quorumCards(model, entry, context),
              ...haCards(model, entry, context),
              clusterCard(model, entry),
            ],
    };
  }
}
