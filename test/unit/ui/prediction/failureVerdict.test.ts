import assert from 'node:assert/strict';
import { whatIfSchema } from '../../../../src/contract/model/whatIf.ts';
import { snapshotForPrediction } from '../../../../src/domain/prediction/modelSnapshot.ts';
import { blockedCause } from '../../../../src/ui/prediction/blockedCause.ts';
import { failureVerdict } from '../../../../src/ui/prediction/failureVerdict.ts';
import {
  blockedCauseMessages,
  predictionPageMessages as messages,
} from '../../../../src/ui/prediction/predictionPageMessages.ts';
import { commonMessages } from '../../../../src/ui/text/commonMessages.ts';
import { buildFleet } from '../../../support/fleetBuilders.ts';
import { openModel } from '../support.ts';

const resources = (...fates: string[]) =>
  fates.map((outcome, index) => ({ sid: `vm:${100 + index}`, outcome }));

/** Returns the tone and headline, followed by the values of the tiles. */
function summarize(fields: object, areGuestsVisible = true): string[] {
  const prediction = whatIfSchema.parse({
    cluster: 'prod',
    isExact: true,
    quorum: { remainsQuorate: true },
    ...fields,
  });
  const { verdict, tiles } = failureVerdict(prediction, areGuestsVisible);
  const values = tiles.map(({ value }) => (typeof value === 'string' ? value : String(value.at(-1)).trim()));
  return [verdict.tone, verdict.headline, ...values];
}

describe('the verdict on a node failure', () => {
  const kept = messages.quorumKeptValue();
  const unknown = commonMessages.unknown();

  it('is OK if HA restarts every guest', () => {
    assert.deepEqual(summarize({ resources: resources('recovers', 'recovers') }), [
      ...['ok', messages.allRestart({ count: 2 })],
      ...[kept, '2', '0'],
    ]);
  });

  it('counts guests with and without HA as down, and frozen guests separately', () => {
    const fields = {
      resources: resources('recovers', 'stuck', 'fails'),
      unmanaged: [{ vmid: 200, kind: 'qemu' }],
      frozen: [{ sid: 'vm:300', storage: 'ceph' }],
    };
    assert.deepEqual(summarize(fields), [
      ...['fail', `${messages.guestsStayDown({ count: 3 })} ${messages.guestsWillFreeze({ count: 1 })}`],
      ...[kept, '1', '3', '1'],
    ]);
  });

  it('names up to three lost guests on a page, and counts more', () => {
    const verdictOf = (fields: object) =>
      failureVerdict(
        whatIfSchema.parse({ cluster: 'prod', quorum: { remainsQuorate: true }, ...fields }),
        true,
        null,
        true,
      ).verdict;
    const unmanaged = [{ vmid: 200, kind: 'lxc', name: 'dns', node: 'pve4' }];
    const one = verdictOf({ unmanaged, resources: resources('recovers') });
    assert.equal(one.headline, messages.namedGuestsStayDown({ guests: 'dns (CT 200)' }));
    assert.equal(one.details[0], messages.namedGuestsUnmanaged({ count: 1 }));
    assert.equal(
      verdictOf({ unmanaged, alreadyOffline: ['pve4'] }).headline,
      `${one.headline} ${messages.namedGuestsAlreadyDown({ count: 1 })}`,
    );
    const three = verdictOf({ unmanaged, resources: resources('stuck', 'fails') });
    assert.equal(
      three.headline,
      messages.namedGuestsStayDown({ guests: 'VM 100, VM 101, and dns (CT 200)' }),
    );
    assert.equal(three.details[0], messages.guestsUnmanaged({ count: 1 }));
    assert.equal(
      verdictOf({ unmanaged, resources: resources('stuck', 'fails', 'down') }).headline,
      messages.guestsStayDown({ count: 4 }),
    );
  });

  it('leads with the loss of quorum', () => {
    assert.deepEqual(
      summarize({ quorum: { remainsQuorate: false }, resources: resources('waits') }).slice(0, 3),
      ['fail', messages.quorumLost(), messages.quorumLostValue()],
    );
  });

  it('warns about quorum without a spare vote', () => {
    const quorumOf = (votesAfter: number) =>
      summarize({ quorum: { remainsQuorate: true, votesAfter, neededVotes: 3 } })[2];
    assert.deepEqual([quorumOf(4), quorumOf(3)], [kept, messages.quorumNoSpareValue()]);
  });

  it('says how many of the guests that stay down are already down', () => {
    const [, headline] = summarize({
      alreadyOffline: ['pve4'],
      unmanaged: ['pve1', 'pve4'].map((node, index) => ({ vmid: 200 + index, kind: 'qemu', node })),
      resources: [
        { sid: 'vm:1', from: 'pve4', outcome: 'stuck' },
        { sid: 'vm:2', from: 'pve4', outcome: 'recovers' },
      ],
    });
    assert.equal(
      headline,
      `${messages.guestsStayDown({ count: 3 })} ${messages.includesAlreadyDown({ count: 2 })}`,
    );
  });

  it('is not OK merely because HA has reassigned the guests of an offline node', () => {
    assert.equal(summarize({})[0], 'ok');
    assert.equal(summarize({ alreadyOffline: ['pve4'] })[0], 'neutral');
  });

  it('advises restoring an offline node before anything else', () => {
    const fields = {
      cluster: 'prod',
      alreadyOffline: ['pve4'],
      quorum: { remainsQuorate: true },
      unmanaged: [{ vmid: 200, kind: 'qemu' }],
    };
    assert.equal(
      failureVerdict(whatIfSchema.parse(fields), true).verdict.nextStep,
      `${blockedCauseMessages.bringBackOnline({ nodes: 'pve4' })} ${messages.addToHa()}`,
    );
  });

  it('advises one more vote only if that would keep quorum', () => {
    const adviceFor = (expectedVotes: number, votesAfter: number) => {
      const neededVotes = Math.floor(expectedVotes / 2) + 1;
      const { model } = openModel({ demo: buildFleet('prod', { quorum: { expectedVotes, neededVotes } }) });
      const snapshot = snapshotForPrediction(model, 'cluster:demo.prod');
      assert.ok(snapshot);
      return blockedCause(
        snapshot,
        whatIfSchema.parse({ cluster: 'prod', quorum: { remainsQuorate: false, votesAfter } }),
      )?.nextStep;
    };
    assert.equal(adviceFor(2, 1), blockedCauseMessages.addVotes());
    assert.equal(adviceFor(4, 2), blockedCauseMessages.addVotes());
    assert.equal(adviceFor(3, 1), blockedCauseMessages.keepVotes({ needed: 2, total: 5, expected: 3 }));
  });

  it('is never OK if something is unknown', () => {
    assert.deepEqual(summarize({ resources: resources('recovers', 'unknown') }), [
      ...['unknown', messages.outcomeUnknown()],
      ...[kept, messages.atLeast({ count: 1 }), unknown],
    ]);
    assert.equal(summarize({ ceph: { io: 'unknown', storages: [] } }).at(-1), unknown);
    for (const [tone] of [summarize({ quorum: {} }), summarize({ isExact: false }), summarize({}, false)])
      assert.equal(tone, 'unknown');
  });
});
