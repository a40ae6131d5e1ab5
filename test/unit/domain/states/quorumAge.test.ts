import assert from 'node:assert/strict';
import type { Section } from '../../../../src/contract/model/cluster.ts';
import { shortAlarmLabel } from '../../../../src/domain/alarms/alarmKinds.ts';
import { alarmMessages } from '../../../../src/domain/alarms/alarmMessages.ts';
import { connectivityAlarmMessages } from '../../../../src/domain/alarms/rules/connectivityAlarmMessages.ts';
import { quorumAlarmMessages } from '../../../../src/domain/alarms/rules/quorumAlarmMessages.ts';
import { quorumStateMessages } from '../../../../src/domain/states/quorumStateMessages.ts';
import { pageBanners } from '../../../../src/ui/banners/pageBanners.ts';
import { summarizeQuorum } from '../../../../src/ui/quorum/quorumSummary.ts';
import { statusBarMessages } from '../../../../src/ui/quorum/statusBarMessages.ts';
import { buildError, buildFleet, builtAtMs, type ClusterOverrides } from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { statusText, votesOf } from '../../../support/statusTexts.ts';
import { onlyConnection, openModel } from '../../ui/support.ts';
import { noQuorumHeadline } from '../expectedText.ts';

/** Three minutes after the last complete update. One list keeps failing, and the others are polled every 5s. */
const nowMs = builtAtMs + 180_000;
const current: Partial<Section> = { readAtMs: nowMs - 3_000 };
const old: Partial<Section> = { state: 'failed', readAtMs: builtAtMs, error: buildError() };
const oneListFails: ClusterOverrides['freshness'] = { consecutiveFailures: 20, error: buildError() };
const lost = { state: 'notQuorate', votes: 1, margin: -1 } as const;
const inProd = (text: string) => alarmMessages.withCluster({ cluster: 'prod', headline: text });
const noQuorum = inProd(noQuorumHeadline(1, 3, 3));
const noQuorumStatus = statusText('error', votesOf('prod', 1), shortAlarmLabel('quorumLost'));
const unreachable = statusText(
  'debug-disconnect',
  votesOf('prod', '?'),
  connectivityAlarmMessages.unreachable(),
  statusBarMessages.guestsUnknown(),
);

function read(overrides: ClusterOverrides) {
  const { clock, model, connections } = openModel({ server: buildFleet('prod', overrides) });
  clock.sleep(180_000);
  const [entry] = model.clusters();
  assert.ok(entry !== undefined && connections.server !== undefined);
  return {
    bar: summarizeQuorum(model, nowMs),
    context: model.context(entry.id, nowMs),
    banners: pageBanners(model, model.clusters(), nowMs).map(({ summary }) => summary),
  };
}

describe('age of the quorum status', () => {
  it('keeps a recent loss of quorum current while another list fails', () => {
    const { bar, context, banners } = read({
      freshness: oneListFails,
      quorum: lost,
      sections: { status: current, haStatus: current, resources: old },
    });
    assert.equal(bar.text, `${noQuorumStatus} · ${statusBarMessages.guestsUnknown()}`);
    assert.equal(bar.background, 'error');
    assert.equal(context?.staleReason, 'noQuorum');
    assert.deepEqual(
      [context?.quorum.code, context?.quorum.params.votes],
      [quorumStateMessages.noQuorum.code, 1],
    );
    assert.ok(banners.includes(noQuorum), banners.join());
  });

  it('keeps a recent partition current while the other data is stale', () => {
    const { bar, context, banners } = read({
      freshness: oneListFails,
      quorum: { state: 'split' },
      sections: { status: current, haStatus: current, resources: old },
    });
    const partitioned = inProd(quorumAlarmMessages.partitioned());
    assert.equal(
      bar.text,
      statusText(
        'error',
        votesOf('prod'),
        quorumAlarmMessages.partitioned(),
        statusBarMessages.guestsUnknownShort(),
      ),
    );
    assert.equal(context?.staleReason, 'stale');
    assert.ok(banners.includes(partitioned), banners.join());
  });

  it('reports a loss of quorum for a cluster that never loaded completely or rejects another list', () => {
    for (const freshness of [
      { lastSuccessMs: null, consecutiveFailures: 1, error: buildError() },
      { consecutiveFailures: 1, error: buildError({ code: 'forbidden' }) },
    ]) {
      const { bar } = read({
        freshness,
        quorum: lost,
        sections: { status: current, haStatus: { ...old, readAtMs: null }, resources: old },
      });
      assert.ok(bar.text.startsWith(noQuorumStatus), bar.text);
    }
  });

  it('does not keep an old loss of quorum current', () => {
    const { bar } = read({
      freshness: oneListFails,
      quorum: lost,
      sections: { status: old, haStatus: old },
    });
    assert.equal(bar.text, unreachable);
  });

  it('does not let a recent healthy quorum make stale data current', () => {
    const { bar, context } = read({
      freshness: oneListFails,
      sections: { status: current, haStatus: current, resources: old },
    });
    assert.equal(bar.text, unreachable);
    assert.equal(context?.staleReason, 'stale');
  });

  it('treats a healthy quorum as stale if the section that reported it is stale', () => {
    const { bar, context } = read({
      freshness: { lastSuccessMs: nowMs - 3_000 },
      sections: { status: old, haStatus: current },
    });
    assert.equal(context?.staleReason, 'stale');
    assert.equal(context?.quorum.tone, 'unknown');
    assert.doesNotMatch(bar.text, /\$\(pass\)/);
    assert.doesNotMatch(bar.text, messagePattern(quorumStateMessages.margin));
  });

  it('ranks a loss of quorum above a server that has started rejecting the key', () => {
    const { clock, model, connections } = openModel({
      server: buildFleet('prod', { quorum: lost, sections: { status: current } }),
    });
    clock.sleep(180_000);
    onlyConnection({ clock, model, connections }).setState({
      kind: 'halted',
      error: buildError({ code: 'unauthorized' }),
    });
    assert.ok(summarizeQuorum(model, nowMs).text.startsWith(noQuorumStatus));
  });
});
