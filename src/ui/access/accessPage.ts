import type { Clock } from '../../base/clock.ts';
import { plainText } from '../../base/text.ts';
import type { AccessList } from '../../client/accessClient.ts';
import type { Me } from '../../contract/intent/identity.ts';
import type { PageInput } from '../../contract/page.ts';
import { BasePage } from '../pages/basePage.ts';
import { text, verdictBanner } from '../pages/blocks.ts';
import type { PageContent, PageController } from '../pages/pageController.ts';
import { PagePoller } from '../pages/pagePoller.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { accessMessages as messages } from './accessMessages.ts';
import { type AccessAction, accessActions, accessTables } from './accessTables.ts';
import { describeKeys } from './describeKeys.ts';

/** What the Access page shows. */
export interface AccessState {
  readonly connectionName: string;
  readonly list: AccessList;
  readonly me: Me;
}

/** Reads and changes the access to one aggregator. Errors have a message for the user. */
export interface AccessSource {
  read(): Promise<AccessState>;
  run(action: AccessAction, id: string, state: AccessState): Promise<void>;
}

const pollIntervalMs = 15_000;
const warning = { tone: 'warn', icon: 'warning' } as const;

/** The administrator's list of people, sessions and keys. Its key is the ID of a connection. */
export class AccessPage extends BasePage implements PageController {
  readonly pageKey: string;
  readonly #source: AccessSource;
  readonly #poller: PagePoller<AccessState>;
  #filter = '';

  constructor(pageKey: string, source: AccessSource, clock: Clock) {
    super();
    this.pageKey = pageKey;
    this.#source = source;
    this.#poller = this.disposables.add(
      new PagePoller({
        clock,
        read: () => source.read(),
        intervalMs: () => pollIntervalMs,
        onChange: () => this.changed.fire(),
      }),
    );
  }

  build(): PageContent {
    const { value: state, error } = this.#poller;
    const problem = state === null ? messages.notLoaded() : messages.stale();
    const placeholder = error === null ? [{ id: 'loading', ...text(commonMessages.checking()) }] : [];
    const summary = state === null ? '' : summarize(state.list);
    return {
      tab: messages.title(),
      title: messages.title(),
      subtitle: plainText(state?.connectionName ?? '', 60),
      state: summary,
      summary,
      filter: { name: 'filter', label: messages.filter(), value: this.#filter },
      buttons: [],
      banners: [
        ...(error === null ? [] : [verdictBanner('error', warning, problem, error.message)]),
        ...unownedKeyBanners(state?.list.unownedApproverKeys ?? []),
      ],
      blocks: state === null ? placeholder : accessTables(state.list, state.me, this.#filter),
    };
  }

  async handle({ name, value }: PageInput): Promise<void> {
    if (name === 'filter') {
      this.#filter = value;
      this.changed.fire();
      return;
    }
    const action = accessActions.find((candidate) => candidate === name);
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

function summarize({ sessions, keys, configured_keys: configured }: AccessList): string {
  return messages.summary({
    sessions: sessions.length,
    keys: keys.filter((key) => key.is_active).length + configured.length,
  });
}
