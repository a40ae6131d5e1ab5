import assert from 'node:assert/strict';
import type { ClusterGuests } from '../../../../src/aggregator/changes/facts/backupOwners/clusterGuests.ts';
import { findSuccessor } from '../../../../src/aggregator/changes/facts/backupOwners/findSuccessor.ts';
import type { GuestIdentity } from '../../../../src/pve/guestIdentity.ts';
import { archiveName, backupTask, historyOf, type LoggedTask, restoreTask, task } from './taskLogs.ts';

type Evidence = Partial<Pick<ClusterGuests, 'listed' | 'missing'>> & {
  tasks?: LoggedTask[];
  ownTasks?: LoggedTask[];
  hasShortLog?: boolean;
};

describe('the search for the successor of a deleted guest in another cluster', () => {
  const identity: GuestIdentity = { name: 'wiki', uuid: 'a', createdAtSeconds: 50, macs: [] };
  const withNewIds = { ...identity, uuid: 'b' };
  const unrelated = { name: 'mail', uuid: 'c', createdAtSeconds: null, macs: [] };
  const archive = archiveName(300, 100);
  const guest = { vmid: 400, kind: 'qemu', name: 'wiki', savedIdentity: null } as const;
  const listed = (current: GuestIdentity | null, fields = {}) => ({
    listed: [{ ...guest, readIdentity: async () => current, ...fields }],
  });
  const missing = (fields = {}) => ({ missing: [{ ...guest, lastSeenMs: 500_000, ...fields }] });
  const renumbered = [restoreTask(301, 210, archive), backupTask(301, 220), task('qmdestroy', 301, 230)];

  /** VM 300 was created at second 50, backed up at 100, and deleted at 200. */
  async function search({ tasks = [], ownTasks = [], hasShortLog, ...guests }: Evidence) {
    const own = await historyOf([
      task('qmcreate', 300, 50),
      backupTask(300, 100),
      task('qmdestroy', 300, 200),
      ...ownTasks,
    ]);
    const history = await historyOf([task('qmstart', 999, hasShortLog ? 101 : 1), ...tasks]);
    const cluster = {
      isOwn: false,
      saved: null,
      isComplete: true,
      listed: [],
      missing: [],
      ...guests,
      tasks: history,
    };
    const deleted = { vmid: 300, kind: 'qemu', identity, backedUpAtSeconds: 100, tasks: own } as const;
    const found = await findSuccessor(deleted, cluster, [{ ...cluster, tasks: own }, cluster]);
    return found === 'unknown' ? found : found?.vmid;
  }

  const successors: Record<string, Evidence> = {
    'a restore of an unknown archive': { tasks: [task('qmrestore', 400, 50)] },
    'a restore of an earlier backup': {
      ownTasks: [backupTask(300, 60)],
      tasks: [restoreTask(400, 70, archiveName(300, 60))],
    },
    'a restore to a VMID that was deleted before': {
      tasks: [task('qmdestroy', 400, 250), restoreTask(400, 300, archive)],
    },
    'a restore of a renumbered copy': {
      ownTasks: renumbered,
      tasks: [restoreTask(400, 300, archiveName(301, 220))],
    },
    'a lost guest with its name': missing(),
    'a guest that was lost right after the backup': missing({ lastSeenMs: 100_000 }),
    'a lost guest with only its creation time': missing({
      name: 'docs',
      savedIdentity: { ...withNewIds, name: 'docs' },
    }),
    'a lost guest with new IDs and no creation time': missing({
      savedIdentity: { ...withNewIds, createdAtSeconds: null },
    }),
    'a lost guest that was seen long after a deletion': {
      ...missing(),
      tasks: [task('qmdestroy', 400, 440)],
    },
    'a lost guest whose VMID a clone may have taken': {
      ...missing(),
      tasks: [task('qmclone', 999, 550), task('qmdestroy', 400, 600)],
    },
    'a guest with its UUID': listed(identity, { savedIdentity: withNewIds }),
    'an unreadable guest that was saved with its identity': listed(null, { savedIdentity: identity }),
    'a guest with its name, if the logs begin after the backup': { ...listed(withNewIds), hasShortLog: true },
  };
  for (const [title, evidence] of Object.entries(successors))
    it(`finds ${title}`, async () => assert.equal(await search(evidence), 400));

  const others: Record<string, Evidence> = {
    'a restore before its creation': { tasks: [task('qmrestore', 400, 49)] },
    'a restore of a container': { tasks: [task('vzrestore', 400, 300)] },
    'a restore of another VMID': {
      ownTasks: [backupTask(310, 100)],
      tasks: [restoreTask(400, 300, archiveName(310, 100))],
    },
    "a restore of another cluster's VM 300": { tasks: [restoreTask(400, 300, archiveName(300, 150))] },
    "a restore of the guest that had its copy's VMID before": {
      ownTasks: [backupTask(301, 120), ...renumbered],
      tasks: [restoreTask(400, 300, archiveName(301, 120))],
    },
    'a copy that was restored twice and deleted': {
      tasks: [restoreTask(400, 300, archive), restoreTask(400, 310, archive), task('qmdestroy', 400, 320)],
    },
    'a lost guest with another name': missing({ name: 'mail' }),
    'a lost guest with another identity': missing({ savedIdentity: unrelated }),
    'a guest that was lost before the backup': missing({ lastSeenMs: 99_000 }),
    'a guest that was still listed just after its deletion': {
      ...missing(),
      tasks: [task('qmdestroy', 400, 441)],
    },
    'a guest that was created, seen and deleted': {
      ...missing(),
      tasks: [task('qmcreate', 400, 490), task('qmdestroy', 400, 510)],
    },
    containers: { ...missing({ kind: 'lxc' }), ...listed(identity, { kind: 'lxc' }) },
    'a guest that was created empty': { ...listed(identity), tasks: [task('qmcreate', 400, 300)] },
    'a guest with its name, if the logs show no restore': listed(withNewIds),
    'an unrelated guest': { ...listed(unrelated), hasShortLog: true },
  };
  for (const [title, evidence] of Object.entries(others))
    it(`ignores ${title}`, async () => assert.equal(await search(evidence), undefined));

  it('has no answer while a guest is unreadable', async () =>
    assert.equal(await search(listed(null)), 'unknown'));
});
