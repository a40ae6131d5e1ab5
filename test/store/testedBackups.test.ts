import assert from 'node:assert/strict';
import { describeOnEngines } from './support/engines.ts';

const backup = { vmid: 101, storage: 'nas', node: '', name: 'backup/0', atMs: 1_000 };

describeOnEngines('the damage of a tested backup', (stores) => {
  it('outlasts tests of other backups and an unexplained failure, until the backup passes', async () => {
    const { restoreTests } = await stores.fresh();
    const listFailures = async () =>
      (await restoreTests.listBackups('lab', 101)).filter(({ result }) => result !== 'intact');
    await restoreTests.saveBackup('lab', { ...backup, result: 'damaged' });
    await restoreTests.saveBackup('lab', { ...backup, result: 'doubtful', atMs: 2_000 });
    for (let index = 1; index < 9; index += 1)
      await restoreTests.saveBackup('lab', {
        ...backup,
        name: `backup/${index}`,
        result: 'intact',
        atMs: 3_000,
      });
    assert.partialDeepStrictEqual(await listFailures(), [{ ...backup, result: 'damaged' }]);
    await restoreTests.saveBackup('lab', { ...backup, result: 'intact', atMs: 4_000 });
    assert.deepEqual(await listFailures(), []);
  });
});
