import assert from 'node:assert/strict';
import { formatTime } from '../../../../src/base/formatTime.ts';
import type { Guest } from '../../../../src/contract/model/guests/guest.ts';
import { haRuleOptionsSchema } from '../../../../src/contract/operate/haSchemas.ts';
import { operationOptionsSchema } from '../../../../src/contract/operate/operationSchemas.ts';
import { proposedGroup, proposedRule } from '../../../../src/ha/checks/proposedRecords.ts';
import {
  groupOptions,
  groupToDraft,
  ruleOptions,
  ruleToDraft,
} from '../../../../src/ui/operations/haDrafts.ts';
import { haImpact } from '../../../../src/ui/operations/haImpact.ts';
import { haImpactMessages } from '../../../../src/ui/operations/haImpactMessages.ts';
import { operationConfirmation } from '../../../../src/ui/operations/operationConfirmation.ts';
import {
  failedTask,
  nothingToRecoverText,
  recoveryLines,
  recoverySteps,
} from '../../../../src/ui/operations/recovery.ts';
import {
  buildGroup,
  buildGuest,
  buildNodeRule,
  buildResource,
  buildRule,
  builtAtMs,
} from '../../../support/fleetBuilders.ts';
import { vmLabel } from '../../../support/guestLabels.ts';
import { messagePattern } from '../../../support/messagePattern.ts';

describe('the impact of an HA operation', () => {
  it('needs confirmation only if a running guest will stop', () => {
    const confirm = (state: string, status: string) => {
      const some = [buildGuest(101, { status })];
      return operationConfirmation(
        'set_ha_state',
        some,
        'prod',
        'open',
        haImpact('set_ha_state', some, { state }),
      );
    };
    const question = confirm('disabled', 'running');
    assert.match(
      question?.kind === 'modal' ? question.detail : '',
      messagePattern(haImpactMessages.shutdownSingle),
    );
    assert.equal(confirm('disabled', 'stopped'), null);
    assert.equal(confirm('ignored', 'running'), null);
  });

  it('includes the downtime of a move', () => {
    const downtimeOf = (operation: 'migrate_with_ha' | 'relocate_with_ha', overrides: Partial<Guest>) => {
      return haImpact(operation, [buildGuest(101, overrides)], { target: 'pve2' }).downtime;
    };
    assert.equal(downtimeOf('migrate_with_ha', {}), null);
    assert.equal(downtimeOf('migrate_with_ha', { kind: 'lxc' }), haImpactMessages.restartSingle());
    assert.equal(downtimeOf('relocate_with_ha', {}), haImpactMessages.restartSingle());
    assert.equal(downtimeOf('relocate_with_ha', { status: 'stopped' }), null);
  });
});

describe('drafts of HA rules and groups', () => {
  it('survive a round trip', () => {
    for (const rule of [buildRule('apart'), buildNodeRule('db', ['pve1', 'pve2'], ['vm:101'])]) {
      const draft = ruleToDraft(rule);
      assert.ok(draft);
      assert.deepEqual(haRuleOptionsSchema.parse(ruleOptions(draft, 'd')).resources, rule.resources);
      const {
        nodes: named,
        affinity,
        kind,
        disabled,
      } = proposedRule('prod', rule.name, ruleOptions(draft, null));
      assert.deepEqual(
        { named, affinity, kind, disabled },
        { named: rule.nodes, affinity: rule.affinity, kind: rule.kind, disabled: false },
      );
    }
    const group = buildGroup('db', { comment: 'fast' });
    const draft = groupToDraft(group);
    assert.ok(draft);
    assert.deepEqual(proposedGroup('prod', 'db', groupOptions(draft, null)), group);
    assert.equal(
      operationOptionsSchema('change_ha_group').safeParse(groupOptions(draft, null)).success,
      true,
    );
  });

  it('are not created from unrecognized or incomplete records', () => {
    assert.equal(ruleToDraft(buildRule('new', { kind: 'unknown' })), null);
    assert.equal(ruleToDraft(buildRule('x', { disabled: null })), null);
    const avoiding = buildNodeRule('avoid', ['pve1'], ['vm:101']);
    assert.equal(ruleToDraft({ ...avoiding, affinity: 'negative' }), null);
    assert.equal(groupToDraft(buildGroup('db', { restricted: null })), null);
  });
});

describe('recovery from the HA error state', () => {
  const task = {
    upid: 'u',
    node: 'pve1',
    type: 'qmstart',
    user: null,
    startSeconds: builtAtMs / 1000,
    endSeconds: null,
    status: 'no such disk',
  };

  it('describes the failed task with the end of its log', () => {
    const guest = vmLabel(101, 'a');
    const inError = haImpactMessages.inErrorOnNode({ guest, node: 'pve1' });
    const failed = { label: guest, node: 'pve1', isRunning: true, task };
    const log = {
      cluster: 'prod',
      upid: 'u',
      state: 'stopped',
      exit_status: 'x',
      read_at: null,
      omittedPart: 'none',
    } as const;
    const lines = recoveryLines(
      [{ ...failed, log: { ...log, lines: ['looking', '', 'TASK ERROR: no such disk'] } }],
      0,
    );
    const cause = haImpactMessages.taskFailedAt({
      task: 'qmstart',
      time: formatTime(builtAtMs),
      status: 'no such disk',
    });
    assert.equal(lines[0], `${inError} ${cause}`);
    assert.equal(lines[1], '    looking');
    assert.equal(lines.at(-1), haImpactMessages.recoveryShutdownSingle());
    const several = recoveryLines(
      [
        { ...failed, log: null },
        { ...failed, task: null, log: null },
      ],
      0,
    );
    assert.equal(several[1], `${inError} ${haImpactMessages.noFailedTask()}`);
  });

  it('distinguishes a cleared error from a missing guest', () => {
    assert.equal(nothingToRecoverText([]), haImpactMessages.nothingToRecover());
    assert.equal(
      nothingToRecoverText([buildResource(109, { name: null, state: 'error' })]),
      haImpactMessages.guestMissing({ resource: 'VM 109' }),
    );
  });

  it('uses the latest failed task and restores the requested state', () => {
    const ended = { ...task, startSeconds: task.startSeconds + 60, status: 'OK' };
    assert.equal(failedTask([{ ...task, startSeconds: 1 }, ended, task])?.startSeconds, task.startSeconds);
    assert.equal(failedTask([ended]), null);
    const states = (requestState: string) =>
      recoverySteps({ requestState }, { vmid: 101, name: null }).map(({ options }) => options?.state);
    assert.deepEqual(states('started'), ['disabled', 'started']);
    assert.deepEqual(states('stopped'), ['disabled', 'stopped']);
  });
});
