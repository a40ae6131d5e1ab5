import assert from 'node:assert/strict';
import { vmidLedgerSchema } from '../../../../../src/aggregator/collect/vmids/vmidLedger.ts';
import { historySchema } from '../../../../../src/contract/model/history.ts';
import { perform } from '../../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../../support/alarmLifecycle/site.ts';
import { minuteMs, operate } from '../../../../support/alarmLifecycle/steps.ts';
import { parseResponse } from '../../../../support/parseResponse.ts';

const guestCount = 150;

describe('the first settings of many guests', () => {
  let site: Site;
  let batchSizes: number[];
  let failureCount: number;
  beforeEach(async () => {
    site = new Site({ nodes: 1, guests: guestCount });
    await site.start();
    batchSizes = [];
    failureCount = 0;
    const { history } = site.store;
    const { addBaselines } = history;
    history.addBaselines = async (cluster, baselines) => {
      if (failureCount-- > 0) throw new Error('disk full');
      batchSizes.push(baselines.size);
      return addBaselines(cluster, baselines);
    };
  });
  afterEach(() => site.dispose());

  const storedCount = async () => (await site.store.history.findSettings('sim', '')).size;

  it('are stored in a few commits, and a later change is compared with them', async () => {
    await site.run(4 * minuteMs);
    assert.equal(await storedCount(), guestCount);
    assert.ok(
      batchSizes.length < guestCount / 5 && batchSizes.reduce((sum, size) => sum + size) > 100,
      `${batchSizes}`,
    );
    await perform(site, operate(100, 'config', { onboot: 0, name: 'new' }));
    const { events } = parseResponse(
      historySchema,
      await site.request('GET', '/fleet/history?vmid=100&kind=config'),
    );
    const change = events[0]?.settings?.find(({ key }) => key === 'name');
    assert.ok(change?.before != null && change.after === 'new');
  });

  it('lead to few commits of the identities of the guests, which are all stored in the end', async () => {
    const { backupInventories } = site.store;
    const { save } = backupInventories;
    const unidentifiedCounts: number[] = [];
    backupInventories.save = (subject, atMs, json) => {
      const guests = subject === 'vmids:sim' ? vmidLedgerSchema.parse(JSON.parse(json)).guests : null;
      if (guests !== null)
        unidentifiedCounts.push([...guests.values()].filter((identity) => identity === null).length);
      return save(subject, atMs, json);
    };
    await site.run(4 * minuteMs);
    assert.ok(unidentifiedCounts.filter((count) => count > 100).length <= 1, `${unidentifiedCounts}`);
    assert.equal(unidentifiedCounts.at(-1), 0);
  });

  it('are read again if their commit fails', async () => {
    failureCount = 1;
    await site.run(4 * minuteMs);
    assert.ok(failureCount <= 0);
    assert.equal(await storedCount(), guestCount);
  });
});
