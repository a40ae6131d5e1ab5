import { strict as assert } from 'node:assert';
import * as vscode from 'vscode';
import { Emitter } from '../../src/base/event.ts';
import { ShownPage } from '../../src/extension/webviews/shownPage.ts';
import type { ConsolePage, PageContent } from '../../src/ui/pages/consolePage.ts';
import { access, closePages, eventually } from './support/access.ts';

const content: PageContent = {
  tab: 'Page',
  title: 'Page',
  subtitle: '',
  state: '',
  buttons: [],
  banners: [],
  summary: '',
  blocks: [],
};

describe('pages in a real extension host', () => {
  afterEach(closePages);

  it('tell the log that they could not show what they were sent', async () => {
    const { services } = await access();
    const warnings: string[] = [];
    const page: ConsolePage = {
      about: 'test',
      onDidChange: new Emitter<void>().event,
      // A block that no page knows, as a fault of ours would send it.
      build: () => ({ ...content, blocks: [{ id: 'x', kind: 'list' } as never] }),
      handle: () => undefined,
      dispose: () => undefined,
    };
    const shown = new ShownPage(
      { ...services, logger: { ...services.logger, warn: (message) => warnings.push(message) } },
      vscode.window.createWebviewPanel('proxbox.test', 'Page', vscode.ViewColumn.Active),
      page,
    );
    const warning = await eventually('a warning', () => warnings[0]);
    assert.match(warning, /^proxbox\.test page could not show what it was sent: TypeError/);
    shown.dispose();
  });
});
