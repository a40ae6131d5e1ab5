import assert from 'node:assert/strict';
import { describe, it } from 'mocha';
import { Emitter } from '../../../../src/base/event.ts';
import { dataLossSchema } from '../../../../src/contract/model/storage/dataLoss.ts';
import { connectionErrorMessages } from '../../../../src/domain/text/connectionErrorMessages.ts';
import { openGuestPage } from '../../../../src/ui/guest/guestPage.ts';
import { guestPageMessages } from '../../../../src/ui/guest/guestPageMessages.ts';
import { pageText } from '../../../../src/ui/pages/pageText.ts';
import { commonMessages } from '../../../../src/ui/text/commonMessages.ts';
import { buildCopy } from '../../../support/backupFixtures.ts';
import { settle } from '../../../support/fakeClock.ts';
import {
  buildCluster,
  buildDetail,
  buildError,
  buildFleet,
  buildGuest,
  builtAtMs,
} from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { onlyConnection, openModel } from '../support.ts';

describe('polling of the guest page', () => {
  it('reloads when the guest stops, but not when only its metrics change', async () => {
    const fixture = openModel({ demo: { ...buildFleet(), guests: [buildGuest(101)] } });
    const requests: string[] = [];
    onlyConnection(fixture).detail = async () => {
      requests.push('detail');
      return buildDetail({ vmid: 101 });
    };
    onlyConnection(fixture).responder = (path) => {
      requests.push(path.split('/').at(-1) ?? '');
      throw new Error('not now');
    };
    const page = openGuestPage(
      'guest:demo.prod/101',
      { model: fixture.model, clock: fixture.clock, run: async () => undefined, copy: async () => undefined },
      { snapshot: () => undefined, onDidChange: new Emitter<void>().event },
    );
    page?.setVisible?.(true);
    await settle();
    requests.splice(0);

    onlyConnection(fixture).change({ guests: [buildGuest(101, { cpuRatio: 0.9 })] });
    await fixture.clock.advance(250);
    assert.deepEqual(requests, []);
    onlyConnection(fixture).change({ guests: [buildGuest(101, { status: 'stopped' })] });
    await fixture.clock.advance(250);
    assert.deepEqual(requests, ['detail', 'facts']);
    page?.dispose();
  });

  it("reloads the backups when one ends or the guest's result changes", async () => {
    const fixture = openModel({ demo: { ...buildFleet(), guests: [buildGuest(101)] } });
    let count = 0;
    onlyConnection(fixture).responder = (path) => {
      if (path.endsWith('/101/backups')) count += 1;
      throw new Error('not now');
    };
    const page = openGuestPage(
      'guest:demo.prod/101',
      { model: fixture.model, clock: fixture.clock, run: async () => undefined, copy: async () => undefined },
      { snapshot: () => undefined, onDidChange: new Emitter<void>().event },
    );
    page?.setVisible?.(true);
    await settle();
    const backup = { state: 'corrupt', reason: null, health: 'missing' } as const;
    const counts = [count];
    for (const change of [{ lock: 'backup' }, { lock: null }, { backup }, { backup, cpuRatio: 0.9 }]) {
      onlyConnection(fixture).change({ guests: [buildGuest(101, change)] });
      await fixture.clock.advance(250);
      counts.push(count);
    }
    assert.deepEqual(counts, [1, 1, 2, 3, 3]);
    page?.dispose();
  });

  it('shows only a notice once its connection is removed', async () => {
    const { model, clock } = openModel({ demo: buildFleet() });
    const page = openGuestPage(
      'guest:removed.prod/101',
      { model, clock, run: async () => undefined, copy: async () => undefined },
      { snapshot: () => undefined, onDidChange: new Emitter<void>().event },
    );
    assert.ok(page);
    page.setVisible?.(true);
    await settle();
    const text = pageText(page.build(clock.now()));
    assert.match(text, messagePattern(guestPageMessages.connectionRemoved));
    for (const message of [connectionErrorMessages.internal, commonMessages.checking])
      assert.doesNotMatch(text, messagePattern(message));
    page.dispose();
  });

  it('shows only a notice for a guest that does not exist', async () => {
    const fixture = openModel({ demo: buildFleet() });
    const { model, clock } = fixture;
    onlyConnection(fixture).detail = async () => buildDetail({ vmid: 999, guest: null });
    const page = openGuestPage(
      'guest:demo.prod/999',
      { model, clock, run: async () => undefined, copy: async () => undefined },
      { snapshot: () => undefined, onDidChange: new Emitter<void>().event },
    );
    assert.ok(page);
    page.setVisible?.(true);
    await settle();
    for (const value of ['summary', 'backups', 'ha']) {
      await page.handle({ kind: 'input', name: 'tab', value });
      assert.deepEqual(
        page.build(clock.now()).blocks.map(({ id }) => id),
        ['notFound'],
      );
    }
    page.dispose();
  });

  it('shows the saved backup of a guest whose cluster has been down since before a restart', async () => {
    const cluster = buildCluster();
    const clusters = [
      { ...cluster, freshness: { ...cluster.freshness, error: buildError({ code: 'timeout' }) } },
    ];
    const fixture = openModel({ demo: { ...buildFleet(), clusters, guests: [] } });
    const { model, clock } = fixture;
    const source = buildCopy('pbs', { backup: 'backup/vm/101/last' });
    onlyConnection(fixture).responder = (path) => {
      if (!path.includes('data-loss')) throw new Error('unreachable');
      return dataLossSchema.parse({
        serverTimeMs: builtAtMs,
        lastKnownAtMs: builtAtMs,
        isComplete: true,
        guests: [{ cluster: 'prod', vmid: 101, kind: 'qemu', outcome: 'restorable', source }],
      });
    };
    const page =
      openGuestPage(
        'guest:demo.prod/101',
        { model, clock, run: async () => undefined, copy: async () => undefined },
        { snapshot: () => undefined, onDidChange: new Emitter<void>().event },
      ) ?? assert.fail();
    page.setVisible?.(true);
    await settle();
    assert.ok(pageText(page.build(clock.now())).includes('backup/vm/101/last'));
    page.dispose();
  });
});
