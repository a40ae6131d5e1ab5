import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { lifecycleOf } from '../../../../../src/aggregator/collect/tasks/lifecycleTasks.ts';
import { findCloneTarget, findRestoredArchive } from '../../../../../src/pve/restoreLog.ts';
import { parseUpid } from '../../../../../src/pve/upid.ts';

/** Tasks of Proxmox VE 9.2, with the start of their logs, and whether `vmid` had a guest before and after them. */
const tasks = readFileSync(
  new URL('../../../../support/fixtures/lifecycleTasks.jsonl', import.meta.url),
  'utf8',
)
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line))
  .map((task) => ({ ...task, action: lifecycleOf({ ...task, ...parseUpid(task.upid) })?.action }));

describe('recorded tasks that create, restore and delete guests', () => {
  it('count as such only if they have succeeded, so that a restore that has destroyed its guest is no deletion', () => {
    assert.ok(tasks.some(({ status, hadGuest, hasGuest }) => status !== 'OK' && hadGuest && !hasGuest));
    for (const { name, action, status } of tasks)
      assert.equal(action, status === 'OK' ? name.split('-')[1] : undefined, name);
  });

  it('name the VMID of a clone and the backup of a restore in their logs', () => {
    const withAction = (action: string) => tasks.filter((task) => task.action === action);
    assert.deepEqual([withAction('clone').length, withAction('restore').length], [4, 7]);
    for (const { name, log, vmid } of withAction('clone'))
      assert.equal(findCloneTarget(log.join('\n')), vmid, name);
    for (const { name, log } of withAction('restore')) assert.ok(findRestoredArchive(log.join('\n')), name);
  });
});
