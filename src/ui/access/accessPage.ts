import type { Clock } from '../../base/clock.ts';
import { plainText } from '../../base/text.ts';
import type { AccessList } from '../../client/accessClient.ts';
import type { Me } from '../../contract/intent/identity.ts';
import type { LineFact, PageBlock, PageInput } from '../../contract/pages/page.ts';
import { BasePage } from '../pages/basePage.ts';
import { dropdown, pageButton, text, verdictBanner } from '../pages/blocks.ts';
import type { PageContent, PageController } from '../pages/pageController.ts';
import { PagePoller } from '../pages/pagePoller.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { accessMessages as messages } from './accessMessages.ts';
import { type AccessAction, accessActions, accessTables } from './accessTables.ts';
import { activeKeys } from './activeKeys.ts';
import {
  approvalSection,
  type ClusterRights,
  clusterSection,
  type SettingAction,
  settingActions,
} from './clusterSections.ts';
import { describeGrants } from './describeGrants.ts';
import { describeKeys } from './describeKeys.ts';

/** What the Access page shows. */
export interface AccessState {
  readonly connectionName: string;
  /** `null` unless the user administers the keys of a shared aggregator. */
  readonly list: AccessList | null;
  readonly me: Me;
  readonly rules: readonly LineFact[];
  /** All clusters. Only the selected one is checked, so that an unreachable cluster delays no other. */
  readonly clusters: readonly { readonly value: string; readonly label: string }[];
  readonly cluster: ClusterRights | null;
}

/** Reads and changes the access to one aggregator. Errors have a message for the user. */
export interface AccessSource {
  /** @param clusterId defaults to the first cluster. */
  read(clusterId?: string): Promise<AccessState>;
  run(action: AccessAction | SettingAction, id: string, state: AccessState): Promise<void>;
}

const pollIntervalMs = 15_000;
const warning = { tone: 'warn', icon: 'warning' } as const;

/** What works in each cluster, the approval rules, and the people, sessions and keys. Its key is the ID of a connection. */
export class AccessPage extends BasePage implements PageController {
  readonly pageKey: string;
  readonly #source: AccessSource;
  readonly #poller: PagePoller<AccessState>;
  #filter = '';
  #clusterId: string | undefined;

  constructor(pageKey: string, source: AccessSource, clock: Clock) {
    super();
    this.pageKey = pageKey;
    this.#source = source;
    this.#poller = this.disposables.add(
      new PagePoller({
        clock,
        read: () => source.read(this.#clusterId),
        intervalMs: () => pollIntervalMs,
        onChange: () => this.changed.fire(),
      }),
    );
  }

  build(): PageContent {
    const { value: state, error } = this.#poller;
    const problem = state === null ? messages.notLoaded() : messages.stale();
    const placeholder = error === null ? [{ id: 'loading', ...text(commonMessages.checking()) }] : [];
    const summary = state === null ? '' : summarize(state);
    return {
      tab: messages.title(),
      title: messages.title(),
      subtitle: plainText(state?.connectionName ?? '', 60),
      state: summary,
      summary,
      ...(state?.list && { filter: { name: 'filter', label: messages.filter(), value: this.#filter } }),
      choices:
        state?.cluster && state.clusters.length > 1
          ? [dropdown('cluster', messages.cluster(), state.cluster.id, state.clusters)]
          : [],
      buttons: state?.list ? [pageButton('createKey', messages.createKey())] : [],
      banners: [
        ...(error === null ? [] : [verdictBanner('error', warning, problem, error.message)]),
        ...unownedKeyBanners(state?.list?.unownedApproverKeys ?? []),
      ],
      blocks: state === null ? placeholder : buildBlocks(state, this.#filter),
    };
  }

  async handle({ name, value }: PageInput): Promise<void> {
    if (name === 'filter') {
      this.#filter = value;
      this.changed.fire();
      return;
    }
    if (name === 'cluster') this.#clusterId = value;
    const action = [...accessActions, ...settingActions].find((candidate) => candidate === name);
    const state = this.#poller.value;
    try {
      if (action !== undefined && state !== null) await this.#source.run(action, value, state);
    } finally {
      await this.#poller.readNow();
    }
  }

  setVisible(isVisible: boolean): void {
    this.#poller.setVisible(isVisible);
  }
}

function unownedKeyBanners(keys: AccessList['unownedApproverKeys']): PageContent['banners'] {
  if (keys.length === 0) return [];
  const detail = messages.unownedKeysDetail({ keys: describeKeys(keys) });
  return [verdictBanner('unownedKeys', warning, messages.unownedKeys({ count: keys.length }), detail)];
}

/** A filter leaves only the tables that it applies to. */
function buildBlocks({ cluster, rules, list, me }: AccessState, filter: string): PageBlock[] {
  const tables = list === null ? [] : accessTables(list, me, filter);
  if (filter.trim() !== '') return tables;
  return [...(cluster === null ? [] : [clusterSection(cluster, me)]), approvalSection(rules, me), ...tables];
}

function summarize({ list, me }: AccessState): string {
  if (list === null)
    return messages.ownRoles({
      roles: describeGrants(me.grants ?? [{ ...me, clusters: me.clusters ?? null }]),
    });
  return messages.summary({ sessions: list.sessions.length, keys: activeKeys(list).length });
}
