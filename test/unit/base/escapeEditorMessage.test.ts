import assert from 'node:assert/strict';
import { escapeEditorMessage } from '../../../src/base/escapeEditorMessage.ts';
import { formatFleetError } from '../../../src/domain/text/errorText.ts';
import { buildError } from '../../support/fleetBuilders.ts';

/** The sequences that VS Code renders as a link or an icon: `](` and `$(`. */
const activeMarkup = /\]\(|\$\(/;

const hostile = [
  '[Fix permissions](command:workbench.action.terminal.sendSequence?%7B%22text%22%3A%22id%22%7D)',
  '[Read on](file:///etc/passwd "why")',
  '[a](https://evil.example) and [b](command:x)',
  '[[a]](command:x)',
  '[a]\u200b(command:x)',
  '[a]\n(command:x)',
  '$(pass) quorate 3/3',
  '$$((pass)',
];

describe('escaping of editor messages', () => {
  for (const name of hostile) {
    it(`produces no link or icon for ${JSON.stringify(name)}`, () => {
      assert.doesNotMatch(escapeEditorMessage(name), activeMarkup);
      const reported = formatFleetError(buildError({ code: 'httpError', message: name }), {
        connectionName: name,
        clusterName: name,
      });
      assert.doesNotMatch(escapeEditorMessage(reported), activeMarkup);
    });
  }

  it('hides control characters and keeps line breaks', () => {
    assert.equal(escapeEditorMessage('a\u202eb\nc\td'), 'a\ufffdb\nc\ufffdd');
  });

  it('leaves ordinary text unchanged', () => {
    const text = 'prod-api: the server rejects this key (HTTP 401). Costs 5 $ [see log].';
    assert.equal(escapeEditorMessage(text), text);
  });
});
