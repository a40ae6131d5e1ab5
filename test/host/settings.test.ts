import { strict as assert } from 'node:assert';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import * as vscode from 'vscode';
import type { TestApi } from '../../src/extension/extension.ts';
import { maxConnections } from '../../src/extension/settings/connectionSettings.ts';
import { settingMessages, settingProblemMessages } from '../../src/extension/settings/settingMessages.ts';
import { inOrder } from '../support/expectedTexts.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { access, eventually, setConnections, withStubbedPrompt } from './support/access.ts';

describe('invalid settings in a real extension host', () => {
  let parts: TestApi;
  const warnings: string[] = [];

  /** Sets the connection list and waits until the extension has read it. */
  async function applyList(list: unknown): Promise<void> {
    const changed = new Promise<void>((resolve) => {
      const subscription = parts.services.registry.onDidChange(() => {
        subscription.dispose();
        resolve();
      });
    });
    await withStubbedPrompt(
      'showWarningMessage',
      (text) => void warnings.push(String(text)),
      async () => {
        await setConnections(list);
        await changed;
      },
    );
  }
  const off = (id: string): object => ({ id, name: id, kind: 'demo', enabled: false });
  const ids = (): string[] => parts.services.registry.settings.map(({ id }) => id);

  before(async () => {
    parts = await access();
  });
  beforeEach(() => warnings.splice(0));
  after(() => setConnections(undefined));

  it('a string instead of a list connects nothing and shows a warning', async () => {
    await applyList('everything');
    assert.deepEqual(ids(), []);
    assert.equal(warnings.length, 1);
    assert.equal(warnings[0], settingProblemMessages.invalidList({ reason: settingMessages.notAList() }));
  });

  it('invalid entries are skipped, with one warning that names the first', async () => {
    await applyList([
      off('good'),
      'text',
      null,
      7,
      [],
      { id: 'bad', name: 'Bad', kind: 'aggregator', host: 'https://h/x', port: '8800' },
      off('good'),
      { ...off('later'), kind: 'telnet' },
      off('also-good'),
    ]);
    assert.deepEqual(ids(), ['good', 'also-good']);
    assert.equal(warnings.length, 1);
    assert.match(
      warnings[0] ?? '',
      inOrder(
        messagePattern(settingProblemMessages.invalidConnection, { name: '#2' }),
        settingProblemMessages.moreProblems({ count: 6 }),
      ),
    );
  });

  it('the same errors are not reported twice', async () => {
    await applyList([off('good'), 'text']);
    assert.equal(warnings.length, 1);
    await applyList([{ ...off('good'), name: 'Renamed' }, 'text']);
    assert.equal(warnings.length, 1);
  });

  it('control characters in a name are removed from the warning', async () => {
    await applyList([{ id: 'evil\u0000\u202e\n<img src=x>', name: 'x', kind: 'demo' }]);
    assert.equal(warnings.length, 1);
    assert.doesNotMatch(warnings[0] ?? '', /[\p{Cc}\u202e]/u);
  });

  it('ten thousand entries are cut off at the limit without delay', async () => {
    // Write the file directly, because the configuration API takes minutes for this many entries. The remote
    // machine's list takes precedence here.
    const file = path.join(parts.globalStorageUri.fsPath, '..', '..', '..', 'Machine', 'settings.json');
    await applyList([]);
    const settings: Record<string, unknown> = JSON.parse(readFileSync(file, 'utf8'));
    const list = Array.from({ length: 10_000 }, (_, index) => off(`c${index}`));
    await withStubbedPrompt(
      'showWarningMessage',
      (text) => void warnings.push(String(text)),
      async () => {
        writeFileSync(file, JSON.stringify({ ...settings, 'proxbox.connections': list }));
        await eventually('the list to be applied', () => (ids().length > 0 ? true : undefined));
      },
    );
    assert.equal(ids().length, maxConnections);
    assert.match(
      warnings[0] ?? '',
      messagePattern(settingMessages.tooManyConnections, { max: 100, ignored: 9900 }),
    );
    writeFileSync(file, JSON.stringify(settings));
    await eventually('the list to be empty', () => (ids().length === 0 ? true : undefined));
  });

  it('saving a connection preserves the invalid entries and the order', async () => {
    await applyList(['text', off('good')]);
    await vscode.commands.executeCommand('proxbox.demo.start');
    await eventually('the demo to be on', () =>
      parts.services.registry.active.size === 1 ? true : undefined,
    );
    const list = vscode.workspace.getConfiguration('proxbox').inspect<unknown[]>('connections')?.globalValue;
    assert.deepEqual(list, ['text', { ...off('good'), enabled: true }]);
  });

  it('values of the wrong type fall back to the default', async () => {
    const configuration = vscode.workspace.getConfiguration('proxbox');
    const target = vscode.ConfigurationTarget.Global;
    try {
      for (const invalid of ['soon', -1, 0, 1e12, null, {}, true]) {
        await configuration.update('pollIntervalSeconds', invalid, target);
        assert.equal(parts.services.openOptions.pollIntervalMs(), 15_000, JSON.stringify(invalid));
      }
      await configuration.update('statusBar.enabled', 'no', target);
      assert.ok(parts.quorumItem.visibleItem, 'only false hides the status bar item');
    } finally {
      await configuration.update('pollIntervalSeconds', undefined, target);
      await configuration.update('statusBar.enabled', undefined, target);
    }
  });
});
