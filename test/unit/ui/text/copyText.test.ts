import assert from 'node:assert/strict';
import { describe, it } from 'mocha';
import { nodeAlarmMessages } from '../../../../src/domain/alarms/rules/nodeAlarmMessages.ts';
import { haResourceStateMessages } from '../../../../src/domain/states/haResourceStateMessages.ts';
import { haStackStateMessages } from '../../../../src/domain/states/haStackStateMessages.ts';
import { quorumStateMessages } from '../../../../src/domain/states/quorumStateMessages.ts';
import { rollUpMessages } from '../../../../src/domain/states/rollUpMessages.ts';
import { clusterLabelMessages } from '../../../../src/ui/text/clusterLabelMessages.ts';
import { commonMessages } from '../../../../src/ui/text/commonMessages.ts';
import { editorCommandLink, escapeMarkdown } from '../../../../src/ui/text/markdown.ts';
import {
  clusterSummary,
  idForClipboard,
  jsonForClipboard,
  markdownForClipboard,
  nameForClipboard,
} from '../../../../src/ui/tree/copyText.ts';
import { treeTooltipMessages } from '../../../../src/ui/tree/treeTooltipMessages.ts';
import {
  buildFleet,
  buildNode,
  buildOfflineNode,
  buildResource,
  builtAtMs,
} from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { assertIncludes, assertStartsWith, headline } from '../expectedTexts.ts';
import { openModel } from '../support.ts';

const { model } = openModel({
  demo: {
    ...buildFleet('prod'),
    nodes: [buildNode('pve1'), buildOfflineNode('pve2', builtAtMs - 42_000)],
    resources: [buildResource(105, { name: 'db_[x]', state: 'error', node: 'pve2' })],
  },
});

describe('the copy commands', () => {
  it('put no control characters on the clipboard', () => {
    const hostile = openModel({
      demo: {
        ...buildFleet('prod'),
        resources: [buildResource(105, { name: 'db\nrm -rf ~\n\u001b[2J\u202e' })],
      },
    });
    const name = nameForClipboard(hostile.model, 'ha:demo.prod/vm:105') ?? '';
    assert.doesNotMatch(name, /[\p{Cc}\p{Cf}]/u);
    assert.match(name, /^db\ufffdrm/);
  });

  it("copy the id and name of a row's object", () => {
    assert.equal(idForClipboard(model, 'ha:demo.prod/vm:105'), 'prod/vm:105');
    assert.equal(idForClipboard(model, 'cluster:demo.prod'), 'prod');
    assert.equal(nameForClipboard(model, 'ha:demo.prod/vm:105'), 'db_[x]');
    assert.equal(idForClipboard(model, 'cat:demo.prod/nodes'), null);
    assert.equal(jsonForClipboard(model, 'connection:demo'), null);
  });

  it('copy the state, explanation, next step and update time of an object', () => {
    const text = markdownForClipboard(model, 'ha:demo.prod/vm:105', builtAtMs) ?? '';
    assertStartsWith(text, `**VM 105 (db\\_\\[x\\])** (prod/pve2): ${haResourceStateMessages.error()}\n`);
    assertIncludes(
      text,
      `${haResourceStateMessages.errorExplanation()}\n${commonMessages.nextStep({ step: haResourceStateMessages.errorNextStep() })}`,
    );
    assert.match(
      text,
      messagePattern(treeTooltipMessages.updatedAtFromNode, {
        time: messagePattern(treeTooltipMessages.utcAndLocalTime, { utc: '2026-01-01T00:00:00.000Z' }),
      }),
    );
  });

  it('copy a cluster summary', () => {
    const text = clusterSummary(model, 'cluster:demo.prod', builtAtMs) ?? '';
    const votes = quorumStateMessages.voteCountOfExpected({ votes: 3, expected: 3 });
    for (const line of [
      `- ${clusterLabelMessages.votes()}: ${quorumStateMessages.voteCountWithRequired({ votes, needed: 2 })}`,
      `- ${clusterLabelMessages.haStack()}: ${haStackStateMessages.armed()}`,
      `- ${commonMessages.nodes()}: 2 (1 ${rollUpMessages.offline()})`,
      `- ${headline(nodeAlarmMessages.offline(), { subject: 'pve2', age: '42s' })}`,
      `- prod/vm:105: ${haResourceStateMessages.error()}`,
    ])
      assert.ok(text.includes(line), `${line} is missing in\n${text}`);
    assert.equal(markdownForClipboard(model, 'cluster:demo.prod', builtAtMs), text);
  });

  it('copy the record as JSON', () => {
    assert.equal(JSON.parse(jsonForClipboard(model, 'ha:demo.prod/vm:105') ?? '{}').sid, 'vm:105');
  });
});

describe('Markdown in tooltips', () => {
  it('escapes everything that could become markup', () => {
    const escaped = escapeMarkdown('# *a* _b_ `c` [d](e) <f> | ~g~ $(zap) http://h www.i j@k.l &amp; \\');
    const source = escaped.replaceAll(/&(#36|amp|lt|gt);/g, '').replaceAll('\\\\', '');
    assert.doesNotMatch(source, /(?<!\\)[#*_`[\]()|~]|[<>$&]|(?<!\\)[:.@](?=\S)/);
    assert.ok(escaped.includes('&#36;\\(zap\\)'));
    assert.ok(escaped.includes('&amp;amp;'));
  });

  it('encodes the argument of a command link', () => {
    const link = editorCommandLink('Open', 'proxbox.cluster.openHaStatus', 'cluster:a.b) [x](y');
    assert.match(link, /^\[Open\]\(command:proxbox\.cluster\.openHaStatus\?[^ ]*\)$/);
  });
});
