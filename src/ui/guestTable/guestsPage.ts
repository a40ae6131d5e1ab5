import * as z from 'zod';
import type { PageInput } from '../../contract/pages/page.ts';
import { allClusters } from '../../domain/fleet/clusterNames.ts';
import { headerBanners } from '../banners/headerBanners.ts';
import { BasePage } from '../pages/basePage.ts';
import { clusterDropdown } from '../pages/clusterDropdown.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { parsePageParams } from '../pages/pageParams.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { GuestTable } from './guestTable.ts';
import { guestPresetNames, guestPresets, guestViewSchema } from './guestView.ts';

/** The Guests page, which lists the VMs and containers of one or all clusters in a filterable table. */

/** The key of the Guests page, and the argument of the command that opens it. */
export const guestsPageSchema = guestViewSchema.extend({
  clusterId: z.string().max(400).default(allClusters),
});
type GuestsPageParams = z.output<typeof guestsPageSchema>;

/** Returns the view that a link opens. A search that is also a preset selects that preset. */
export function guestsViewOf({
  id,
  query,
  sortBy,
}: {
  readonly id: string;
  readonly query: string;
  readonly sortBy?: string | undefined;
}): GuestsPageParams {
  const preset = guestPresetNames.find((name) => name !== 'topCpu' && guestPresets[name].query === query);
  const sort = sortBy === undefined ? null : { column: sortBy, isDescending: true };
  return { preset: preset ?? 'all', query: preset === undefined ? query : '', sort, clusterId: id };
}

/** Opens the Guests page. An empty or invalid key shows all guests. */
export function openGuestsPage(pageKey: string, services: PageServices): PageController {
  return new GuestsPage(parseKey(pageKey), services);
}

function parseKey(pageKey: string): GuestsPageParams {
  return parsePageParams(pageKey, guestsPageSchema) ?? guestsPageSchema.parse({});
}

class GuestsPage extends BasePage implements PageController {
  readonly #services: PageServices;
  #clusterId: string;
  #table: GuestTable;
  #isVisible = false;

  constructor({ clusterId, ...view }: GuestsPageParams, services: PageServices) {
    super();
    this.#services = services;
    this.#clusterId = clusterId;
    this.#table = this.#createTable();
    this.#table.show(view);
  }

  get pageKey(): string {
    return JSON.stringify({ ...this.#table.view, clusterId: this.#clusterId });
  }

  navigateTo(pageKey: string): void {
    this.#show(parseKey(pageKey));
  }

  build(nowMs: number): PageContent {
    const { model } = this.#services;
    return {
      tab: commonMessages.guests(),
      title: commonMessages.guests(),
      subtitle: '',
      state: '',
      choices: [clusterDropdown(model, this.#clusterId)],
      buttons: [],
      banners: headerBanners(model, this.#clusterId),
      summary: '',
      blocks: this.#table.blocks(nowMs),
    };
  }

  async handle(input: PageInput): Promise<void> {
    if (this.#table.handles(input)) await this.#table.handle(input);
    else if (input.name === 'cluster') this.#show({ ...this.#table.view, clusterId: input.value });
  }

  setVisible(isVisible: boolean): void {
    this.#isVisible = isVisible;
    this.#table.setVisible(isVisible);
  }

  override dispose(): void {
    this.#table.dispose();
    super.dispose();
  }

  #show({ clusterId, ...view }: GuestsPageParams): void {
    if (clusterId !== this.#clusterId) {
      this.#table.dispose();
      this.#clusterId = clusterId;
      this.#table = this.#createTable();
      this.#table.setVisible(this.#isVisible);
    }
    this.#table.show(view);
    this.changed.fire();
  }

  #createTable(): GuestTable {
    const scope = this.#clusterId === allClusters ? {} : { clusterId: this.#clusterId };
    return new GuestTable(this.#services, scope, () => this.changed.fire());
  }
}
