import assert from 'node:assert/strict';
import { ChangeRejectedError } from '../../../../src/aggregator/changes/facts/changeRejectedError.ts';
import { type IntentActor, onBehalfOf } from '../../../../src/aggregator/changes/facts/intentActor.ts';
import type { NetBoxDeletionRequest } from '../../../../src/aggregator/plugin/changes/netboxVms.ts';
import { NetBoxDeletions } from '../../../../src/aggregator/plugin/netboxDeletions.ts';
import { permissions } from '../../../../src/contract/intent/permissions.ts';
import { ApprovalHarness, request, target } from './approvalHarness.ts';
import { actorNamed, settingsWith } from './fakeCluster.ts';

/** Tries every way to an approval with one key, and returns whether one of them worked. */
async function approvesAlone(actor: IntentActor, inNetBox: NetBoxDeletionRequest | null): Promise<boolean> {
  const harness = new ApprovalHarness();
  harness.settings = settingsWith({ trustedNetBoxActors: ['cmdb'] });
  const { service, cluster, store } = harness;
  const netbox = new NetBoxDeletions({
    intent: service,
    resolve: async () => ({ cluster, request: inNetBox, isNetBoxConfigured: true }),
  });
  // Only the approval matters, so the guest need not be destroyed.
  service.executor.execute = () => Promise.reject(new ChangeRejectedError(409, 'not_executed', ''));
  for (const attempt of [
    () => netbox.execute(77, target, actor),
    () => service.approvals.request(cluster, actor, request),
    () => service.approvals.approve(1, actor, target),
    () => netbox.execute(1, target, actor),
  ])
    await attempt().catch((error: unknown) => assert.ok(error instanceof ChangeRejectedError, String(error)));
  await service.dispose();
  return (await store.approvalRequests.find(1))?.authorizer != null;
}

/**
 * Returns every set of permissions with which a key of this name approves its own request. The search branches on each permission
 * that the code checks, so it covers all combinations without running those that differ only in permissions that are never read.
 */
async function selfApprovingSets(name: string, inNetBox: NetBoxDeletionRequest | null): Promise<string[][]> {
  const found: string[][] = [];
  let covered = 0;
  for (const left = [new Map<string, boolean>()]; left.length > 0; ) {
    const responses = left.pop() ?? assert.fail();
    const has = (permission: string): boolean => {
      if (!responses.has(permission)) {
        left.push(new Map([...responses, [permission, true]]));
        responses.set(permission, false);
      }
      return responses.get(permission) === true;
    };
    if (await approvesAlone({ ...actorNamed(name), has }, inNetBox))
      found.push(permissions.filter((item) => responses.get(item) === true));
    covered += 2 ** (permissions.length - responses.size);
  }
  assert.equal(covered, 2 ** permissions.length);
  return found;
}

describe('the two-person rule', () => {
  const approved: NetBoxDeletionRequest = {
    name: null,
    state: 'executing',
    synced: null,
    requesterId: 3,
    requester: 'mira',
    authors: [],
    authorizerId: 4,
    authorizer: 'tom',
  };

  it('holds for a key that is not listed, with any combination of permissions', async () => {
    assert.deepEqual(await selfApprovingSets('netbox', approved), []);
  });

  it('holds for a listed key without an approval in NetBox', async () => {
    assert.deepEqual(await selfApprovingSets('cmdb', null), []);
  });

  it('is delegated to NetBox only by the documented permissions of a listed key', async () => {
    assert.deepEqual(await selfApprovingSets('cmdb', approved), [
      ['intent_delete_vm', 'authorize_deletion_request', 'netbox_plugin'],
    ]);
  });
});

describe('a request that NetBox makes for a user', () => {
  const netbox = actorNamed('netbox');
  /** Returns the request's state after an approval, or the reason why the approval was rejected. */
  const approve = async (
    requester: IntentActor,
    approver: IntentActor,
    runUuid: string | null = null,
  ): Promise<string> => {
    const { service, cluster } = new ApprovalHarness();
    const { id } = await service.approvals.request(cluster, requester, { ...request, runUuid });
    return service.approvals
      .approve(id, approver, target)
      .then(
        ({ state }) => state,
        ({ reason }: ChangeRejectedError) => reason,
      )
      .finally(() => service.dispose());
  };

  it("needs an approver other than that user and NetBox's key", async () => {
    const requester = onBehalfOf(netbox, 'ci', ['mira@example.net']);
    for (const name of ['mira@example.net', 'Mira', 'mira@pve', 'netbox'])
      assert.equal(await approve(requester, actorNamed(name)), 'self_approval_not_allowed', name);
    assert.equal(
      await approve(requester, { ...actorNamed('tom'), keyIssuers: ['mira'] }),
      'key_made_by_requester',
    );
    assert.equal(await approve(requester, actorNamed('tom')), 'approved');
  });

  it('cannot be approved if the user is unknown, or an earlier release did not record the user', async () => {
    assert.equal(await approve(onBehalfOf(netbox, null), actorNamed('tom')), 'requester_unknown');
    assert.equal(
      await approve(netbox, actorNamed('tom'), `${crypto.randomUUID()}.delete-5`),
      'requester_unknown',
    );
  });
});
