import assert from 'node:assert/strict';
import { serverActorSuffix } from '../../../../src/aggregator/changes/facts/intentActor.ts';
import {
  canDecide,
  canReject,
  hasApproval,
} from '../../../../src/aggregator/changes/workflows/approvals/approvalRules.ts';
import { isTemporary } from '../../../../src/aggregator/changes/workflows/approvals/finalCheck.ts';
import {
  hasGenerationId,
  replacementReason,
} from '../../../../src/aggregator/changes/workflows/approvals/guestReplacement.ts';
import { readLiveGuest } from '../../../../src/aggregator/changes/workflows/approvals/guestSnapshot.ts';
import { isTrustedNetBox } from '../../../../src/aggregator/changes/workflows/approvals/keyTrust.ts';
import {
  requireOneOf,
  requireTarget,
} from '../../../../src/aggregator/changes/workflows/approvals/requestGuards.ts';
import type { Person } from '../../../../src/aggregator/store/accounts/personRepository.ts';
import type { ApprovalRequestRecord } from '../../../../src/aggregator/store/repositories/approvalRequestRepository.ts';
import type { RequestTarget } from '../../../../src/contract/intent/approvalRequest.ts';
import { ApprovalHarness, assertRejected, mira, target, tom } from './approvalHarness.ts';
import { actorNamed, lostResponse, settingsWith } from './fakeCluster.ts';

describe('an approved request', () => {
  let harness: ApprovalHarness;
  let record: ApprovalRequestRecord;
  const execute = () => harness.service.executor.execute(1, tom, target);

  beforeEach(async () => {
    harness = new ApprovalHarness();
    await harness.createApprovedRequest();
    record = await harness.record();
  });

  const nodes = ['pve1', 'pve2'].map((name) => ({ type: 'node', name, online: 1 }));
  const unknownInputs: [input: string, path: string, response: unknown, status: number, reason: string][] = [
    ['the quorum flag', '/cluster/status', [{ type: 'cluster', name: 'lab' }, ...nodes], 409, 'not_quorate'],
    ["the cluster's row", '/cluster/status', nodes, 409, 'not_quorate'],
    ['the members', '/cluster/status', lostResponse(), 502, 'cluster_unreachable'],
    ['the guest list', '/cluster/resources', lostResponse(), 502, 'cluster_unreachable'],
    ['the configuration', '/nodes/pve1/qemu/105/config', lostResponse(), 502, 'cluster_unreachable'],
    ['the power state', '/nodes/pve1/qemu/105/status/current', lostResponse(), 502, 'cluster_unreachable'],
  ];
  for (const [input, path, response, status, reason] of unknownInputs)
    it(`is postponed without ${input}`, async () => {
      harness.cluster.set(path, response);
      assert.equal(isTemporary(await assertRejected(execute(), status, reason)), true);
      assert.deepEqual(harness.cluster.destroys, []);
    });

  it('is not postponed until a guest that was started stops again', async () => {
    harness.cluster.change(105, { status: 'running' });
    assert.equal(isTemporary(await assertRejected(execute(), 409, 'guest_not_stopped')), false);
  });

  const identities: [recorded: string | null, current: string | null, verdict: string][] = [
    ['vmgenid=a uuid=1', 'vmgenid=a uuid=1', 'the same'],
    ['vmgenid=a uuid=1', 'vmgenid=b uuid=1', 'rolled back'],
    ['vmgenid=a uuid=1', 'vmgenid=b uuid=2', 'replaced'],
    ['vmgenid=a', 'vmgenid=b', 'replaced'],
    // The fingerprint of the approval reports these two as changes.
    [null, 'uuid=1', 'the same'],
    ['uuid=1', null, 'the same'],
  ];
  for (const [recorded, current, verdict] of identities)
    it(`takes a VM as ${verdict} if its identity was ${recorded} and is ${current}`, async () => {
      const live = await readLiveGuest(harness.cluster.api, 'qemu', 105, 0);
      assert.ok('snapshot' in live);
      const before = { ...record, snapshot: { ...record.snapshot, identity: recorded } };
      const now = { ...live, tags: '', snapshot: { ...live.snapshot, identity: current } };
      assert.equal(replacementReason(before, now) === null, verdict === 'the same');
      assert.equal(
        replacementReason(before, now, { mayBeRolledBack: true }) !== null,
        verdict === 'replaced',
      );
    });

  it('can detect a rollback only with a generation ID', () =>
    assert.deepEqual(
      ['vmgenid=a uuid=1', 'uuid=1', null].filter((identity) => hasGenerationId({ identity })),
      ['vmgenid=a uuid=1'],
    ));

  for (const [action, field, details] of [
    ['rollback', 'snapshot', {}],
    ['restore', 'backup', { backup: {} }],
  ] as const)
    it(`needs the confirmation of its own action and ${field}`, () => {
      const requested = { ...record, action, target: { name: 'wanted', ...details } as RequestTarget };
      const confirmed = { ...target, action, [field]: 'wanted' };
      assert.doesNotThrow(() => requireTarget(requested, confirmed));
      for (const change of [{ action: 'destroy' as const }, { [field]: 'other' }, { [field]: undefined }])
        assert.throws(() => requireTarget(requested, { ...confirmed, ...change }), {
          reason: 'target_mismatch',
        });
    });

  it('cannot be rejected once it has succeeded', () =>
    assert.equal(canReject({ ...record, state: 'succeeded' }, tom, settingsWith()).code, 'wrong_state'));

  it('is not valid with an unknown requester, unless self-approval is allowed', () => {
    const fromMerge = { ...record, run_uuid: '00000000-0000-0000-0000-000000000000.delete-105' };
    assert.equal(hasApproval(fromMerge, settingsWith()).code, 'requester_unknown');
    assert.equal(hasApproval(fromMerge, settingsWith({ selfApprovalAllowed: true })).allowed, true);
  });

  it("cannot be decided with a key from the person who issued the requester's key", () => {
    const issuer: Person = {
      id: '1',
      issuer: 'sso',
      subject: 'admin',
      actor: 'admin (SSO)',
      userName: 'admin',
      groups: [],
      links: [],
      confirmedAtMs: 0,
    };
    const requested = { ...record, key_issuers_json: JSON.stringify([issuer.actor]) };
    const settings = settingsWith({ people: [issuer] });
    assert.equal(
      canDecide(requested, { ...tom, keyIssuers: [issuer.actor] }, settings).code,
      'key_made_by_requester',
    );
    assert.equal(canDecide(requested, tom, settings).allowed, true);
  });

  const server = `root${serverActorSuffix}`;
  const issuers: [requester: string[], approver: string[], isSecondPerson: boolean][] = [
    [[server], [server], true],
    [['ada', server], ['eva', server], true],
    [['ada', server], [server], true],
    [['Tom', server], [server], false],
    [['ci', 'tom'], [], false],
    [['ada'], ['ada'], false],
    [['ci', 'ada'], ['eva', 'ada'], false],
    [[], ['eva', 'mira'], false],
  ];
  for (const [requester, approver, isSecondPerson] of issuers)
    it(`${isSecondPerson ? 'counts' : 'does not count'} with keys from [${requester}] and [${approver}]`, () => {
      const approved = {
        ...record,
        key_issuers_json: JSON.stringify(requester),
        approver_issuers_json: JSON.stringify(approver),
      };
      const verdicts = (selfApprovalAllowed: boolean) => {
        const settings = settingsWith({ selfApprovalAllowed });
        return [
          canDecide(approved, { ...tom, keyIssuers: approver }, settings),
          hasApproval(approved, settings),
        ].map(({ code }) => code);
      };
      const expected = isSecondPerson ? null : 'key_made_by_requester';
      assert.deepEqual(verdicts(false), [expected, expected]);
      assert.deepEqual(verdicts(true), [null, null]);
    });
});

describe('the permissions of a key', () => {
  it('must include one of those that its steps need', () => {
    assert.doesNotThrow(() => requireOneOf(mira, []));
    assert.doesNotThrow(() => requireOneOf(mira, ['intent_delete_lxc', 'intent_delete_vm']));
    assert.throws(() => requireOneOf(mira, ['intent_delete_lxc']), {
      reason: 'permission_missing',
      extra: { permissions: ['intent_delete_lxc'] },
    });
  });

  it('do not make it a trusted NetBox, whatever its name', () =>
    assert.equal(isTrustedNetBox(actorNamed('netbox', ['netbox_plugin']), settingsWith()), false));

  it('make it a trusted NetBox only if it is on the configured list', () => {
    const settings = settingsWith({ trustedNetBoxActors: ['inventory', 'staging'] });
    assert.equal(isTrustedNetBox(actorNamed('inventory', ['netbox_plugin']), settings), true);
    assert.equal(isTrustedNetBox(actorNamed('netbox', ['netbox_plugin']), settings), false);
  });
});
