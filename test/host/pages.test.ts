import { strict as assert } from 'node:assert';
import * as vscode from 'vscode';
import { Emitter } from '../../src/base/event.ts';
import { PagePanel, restoredLocation } from '../../src/extension/webviews/pagePanel.ts';
import type { PageContent, PageController } from '../../src/ui/pages/pageController.ts';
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

  it("are restored by their saved type, or by the panel's type if an earlier release saved them", () => {
    const state = { about: 'guest:a.lab/101', layout: {} };
    const location = { type: 'proxbox.guest', pageKey: state.about };
    assert.deepEqual(restoredLocation(state, 'proxbox.guest'), location);
    assert.deepEqual(restoredLocation({ ...state, type: 'proxbox.guest' }, 'proxbox.node'), location);
  });

  it('log a rendering failure', async () => {
    const { services } = await access();
    const warnings: unknown[] = [];
    const page: PageController = {
      pageKey: 'test',
      onDidChange: new Emitter<void>().event,
      // An invalid block, as a bug in the extension would send it.
      build: () => ({ ...content, blocks: [{ id: 'x', kind: 'list' } as never] }),
      handle: () => undefined,
      dispose: () => undefined,
    };
    const { context } = await (await access()).host.load();
    const shown = new PagePanel(
      { ...context, logger: { ...services.logger, warn: (_message, data) => warnings.push(data) } },
      services.extensionUri,
      vscode.window.createWebviewPanel('proxbox.test', 'Page', vscode.ViewColumn.Active),
      { type: 'proxbox.guest', page },
      async () => undefined,
    );
    const warning = await eventually('a warning', () => warnings[0]);
    assert.match(JSON.stringify(warning), /^\{"viewType":"proxbox\.guest","reason":"TypeError/);
    shown.dispose();
  });
});
