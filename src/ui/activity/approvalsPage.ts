import type { PageInput } from '../../contract/pages/page.ts';
import { approvalRequestRows } from '../approvals/approvalRequestRows.ts';
import type { ChangesPoller } from '../changes/changesPoller.ts';
import { BasePage } from '../pages/basePage.ts';
import { text } from '../pages/blocks.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { activityMessages as messages } from './activityMessages.ts';

import { ChangeList } from './changeList.ts';

/** Opens the list of approval requests. */
export function openApprovalsPage(services: PageServices, poller: ChangesPoller): PageController {
  return new ApprovalsPage(services, poller);
}

class ApprovalsPage extends BasePage implements PageController {
  readonly pageKey = '';
  readonly #list: ChangeList;

  constructor(services: PageServices, poller: ChangesPoller) {
    super();
    this.#list = this.disposables.add(
      new ChangeList(approvalRequestRows, services, poller, () => this.changed.fire()),
    );
  }

  build(): PageContent {
    const title = messages.approvalsTitle();
    const block = this.#list.isLoaded ? this.#list.build(title) : text(commonMessages.checking());
    return {
      tab: title,
      title,
      subtitle: '',
      state: '',
      summary: title,
      buttons: [],
      banners: [],
      blocks: [{ id: 'change-list', ...block }],
    };
  }

  handle(input: PageInput): Promise<void> {
    return this.#list.handle(input);
  }

  setVisible(isVisible: boolean): void {
    this.#list.setVisible(isVisible);
  }
}
