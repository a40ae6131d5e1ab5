import assert from 'node:assert/strict';
import { DeletionHarness, refused, tom } from './deletionHarness.ts';
import { actorNamed } from './fakeCluster.ts';

const container = { vmid: 201, node: 'pve2', kind: 'lxc' } as const;
const path = '/nodes/pve2/lxc/201/config';

/**
 * Whoever makes a container anew from the same description gets the same name, disks and MAC address under the same number.
 */
describe('a container that was made anew under its number', () => {
  const lena = actorNamed('lena', ['view', 'intent_delete_lxc']);
  let harness: DeletionHarness;

  const config = (): Record<string, unknown> => harness.cluster.answers.get(path) as Record<string, unknown>;
  const makeAnew = (): void => {
    const { tags: _tags, ...same } = config();
    harness.cluster.set(path, same);
  };

  beforeEach(async () => {
    harness = new DeletionHarness();
    harness.cluster.change(201, { status: 'stopped' });
    await harness.service.deletions.request(harness.cluster, lena, {
      ...container,
      reason: null,
      runUuid: null,
    });
  });

  it('is not destroyed by the approval of the one before', async () => {
    await harness.service.deletions.approve(1, tom, container);
    makeAnew();
    const refusal = await refused(harness.service.executor.execute(1, tom, container), 409, 'guest_replaced');
    assert.match(refusal.detail, /lost the mark of this request.*Nothing was destroyed/);
    assert.deepEqual(harness.cluster.destroys, []);
  });

  it('is not approved, and is shown as another one', async () => {
    makeAnew();
    assert.equal((await harness.service.deletions.compare(1)).live, 'replaced');
    await refused(harness.service.deletions.approve(1, tom, container), 409, 'guest_replaced');
  });

  it('is the same one as long as it has its mark, whatever other tags it got', async () => {
    harness.cluster.set(path, { ...config(), tags: 'dns proxbox-pending-deletion' });
    await harness.service.deletions.approve(1, tom, container);
    await harness.service.executor.execute(1, tom, container);
    assert.equal(harness.cluster.destroys.length, 1);
  });
});
