import assert from 'node:assert/strict';
import type { Guest } from '../../../../src/contract/model/guest.ts';
import { haGroupVerbs, haRuleVerbs } from '../../../../src/contract/operate/haConfigVerbs.ts';
import { haMeaning, rulesAfterRemoval } from '../../../../src/ui/operations/haMeaning.ts';
import { outlookOf } from '../../../../src/ui/operations/haOutlook.ts';
import {
  draftOfGroup,
  draftOfRule,
  groupOfDraft,
  groupOptions,
  parseNodes,
  ruleOfDraft,
  ruleOptions,
} from '../../../../src/ui/operations/haSections.ts';
import { operateConfirmation } from '../../../../src/ui/operations/operateConfirmation.ts';
import {
  failedTask,
  nothingToRecover,
  recoverLines,
  recoverSteps,
} from '../../../../src/ui/operations/recoverWords.ts';
import {
  buildFleet,
  buildGroup,
  buildGuest,
  buildNode,
  buildNodeRule,
  buildResource,
  buildRule,
  builtAtMs,
} from '../../../support/fleetBuilders.ts';
import { openModel } from '../support.ts';

const clusterId = 'cluster:c.prod';
const nodes = ['pve1', 'pve2', 'pve3'].map((name) => buildNode(name));
const guests = [buildGuest(101), buildGuest(102, { node: 'pve2' }), buildGuest(201, { kind: 'lxc' })];
const resources = [
  buildResource(101),
  buildResource(102, { node: 'pve2' }),
  buildResource(201, { kind: 'ct' }),
];
const modelWith = (over: object = {}) =>
  openModel({ c: { ...buildFleet(), nodes, guests, resources, ...over } }).model;

describe('what an order to HA means', () => {
  it('is said of rules that lose a guest', () => {
    const rules = [
      buildRule('pair'),
      buildNodeRule('alone', ['pve1'], ['vm:101']),
      buildRule('three', { resources: ['vm:101', 'vm:102', 'vm:103'] }),
      buildNodeRule('others', ['pve1'], ['vm:102']),
    ];
    assert.deepEqual(rulesAfterRemoval(rules, ['vm:101']), [
      'Rule pair keeps 1 resource and no longer does anything.',
      'Rule alone is removed with its last resource.',
      'Rule three keeps 2 of 3 resources.',
    ]);
  });

  it('asks before a guest stops, and not when it is off already', () => {
    const ask = (state: string, status: string) => {
      const some = [buildGuest(101, { status })];
      const order = { verb: 'set_ha_state', guests: some, options: { state } } as const;
      return operateConfirmation(
        'set_ha_state',
        some,
        'prod',
        'open',
        haMeaning(modelWith(), clusterId, order, builtAtMs),
      );
    };
    const question = ask('disabled', 'running');
    assert.match(question?.kind === 'modal' ? question.detail : '', /^HA shuts it down/);
    assert.equal(ask('disabled', 'stopped'), null);
    assert.equal(ask('ignored', 'running'), null);
  });

  it('asks before a move that interrupts a guest', () => {
    const stops = (verb: 'migrate_with_ha' | 'relocate_with_ha', over: Partial<Guest>) => {
      const order = { verb, guests: [buildGuest(101, over)], options: { target: 'pve2' } };
      return haMeaning(modelWith(), clusterId, order, builtAtMs).stops;
    };
    assert.equal(stops('migrate_with_ha', {}), null);
    assert.match(stops('migrate_with_ha', { kind: 'lxc' }) ?? '', /shut down, moved and started again/);
    assert.match(stops('relocate_with_ha', {}) ?? '', /services are down meanwhile/);
    assert.equal(stops('relocate_with_ha', { status: 'stopped' }), null);
  });

  it('foretells what a change of group moves, containers by a restart', () => {
    const model = modelWith({
      groups: [buildGroup('far', { restricted: true, nodes: [{ name: 'pve3', priority: 0 }] })],
    });
    const meaning = (vmid: number) => {
      const some = guests.filter((guest) => guest.vmid === vmid);
      const order = { verb: 'change_ha_resource', guests: some, options: { group: 'far' } } as const;
      return haMeaning(model, clusterId, order, builtAtMs).stops;
    };
    assert.equal(meaning(101), 'vm:101 guest-101 moves from pve1 to pve3 while it runs.');
    assert.equal(meaning(201), 'ct:201 guest-201 is stopped, moved from pve1 to pve3, and started again.');
  });
});

describe('rules and groups that somebody puts together', () => {
  it('are sent just as they were read', () => {
    for (const rule of [buildRule('apart'), buildNodeRule('db', ['pve1', 'pve2'], ['vm:101'])]) {
      const draft = draftOfRule(rule);
      assert.ok(draft);
      assert.deepEqual(haRuleVerbs.change_ha_rule.parse(ruleOptions(draft, 'd')).resources, rule.resources);
      const { nodes: named, affinity, kind, disabled } = ruleOfDraft(draft, 'prod', rule.name);
      assert.deepEqual(
        { named, affinity, kind, disabled },
        { named: rule.nodes, affinity: rule.affinity, kind: rule.kind, disabled: false },
      );
    }
    const group = buildGroup('db', { comment: 'fast' });
    const draft = draftOfGroup(group);
    assert.ok(draft);
    assert.deepEqual(groupOfDraft(draft, 'prod', 'db'), group);
    assert.equal(haGroupVerbs.change_ha_group.safeParse(groupOptions(draft, null)).success, true);
  });

  it('are left alone where a part of them is not known here', () => {
    assert.equal(draftOfRule(buildRule('new', { kind: 'unknown' })), null);
    assert.equal(draftOfRule(buildRule('x', { disabled: null })), null);
    const avoiding = buildNodeRule('avoid', ['pve1'], ['vm:101']);
    assert.equal(draftOfRule({ ...avoiding, affinity: 'negative' }), null);
    assert.equal(draftOfGroup(buildGroup('db', { restricted: null })), null);
  });

  it('name nodes as Proxmox writes them', () => {
    assert.deepEqual(parseNodes('pve1:2, pve2', ['pve1', 'pve2']), [
      { name: 'pve1', priority: 2 },
      { name: 'pve2' },
    ]);
    for (const [text, fault] of [
      ['', /at least one/],
      ['pve9', /There is no node pve9/],
      ['pve1:high', /from 0 to 999/],
      ['pve1 pve1', /twice/],
    ] as const)
      assert.match(String(parseNodes(text, ['pve1', 'pve2'])), fault);
  });

  it('are shown with what comes of them', () => {
    const model = modelWith();
    const record = buildNodeRule('far', ['pve3'], ['vm:101']);
    const { lines, isQuiet } = outlookOf(model, clusterId, { rule: { name: 'far', record } }, builtAtMs);
    assert.equal(isQuiet, false);
    assert.equal(lines[0], 'vm:101 guest-101 moves from pve1 to pve3 while it runs.');
    assert.match(lines.join('\n'), /note: Rule far leaves no node but pve3/);
    assert.equal(outlookOf(model, clusterId, {}, builtAtMs).isQuiet, true);
  });
});

describe('the way out of an error', () => {
  const task = {
    upid: 'u',
    node: 'pve1',
    type: 'qmstart',
    user: null,
    startS: builtAtMs / 1000,
    endS: null,
    status: 'no such disk',
  };

  it('says what failed with the last words of its log', () => {
    const failed = { label: 'vm 101 a', node: 'pve1', isRunning: true, task };
    const log = {
      cluster: 'prod',
      upid: 'u',
      state: 'stopped',
      exit_status: 'x',
      read_at: null,
      left_out: 'none',
    } as const;
    const lines = recoverLines(
      [{ ...failed, log: { ...log, lines: ['looking', '', 'TASK ERROR: no such disk'] } }],
      0,
    );
    assert.match(lines[0] ?? '', /^HA gave up on it on pve1: qmstart at \d\d:\d\d failed, no such disk\.$/);
    assert.equal(lines[1], '    looking');
    assert.match(lines.at(-1) ?? '', /shut down in between/);
    const several = recoverLines(
      [
        { ...failed, log: null },
        { ...failed, task: null, log: null },
      ],
      0,
    );
    assert.match(several[1] ?? '', /^vm 101 a on pve1: no failed task is reported/);
  });

  it('does not call an error mended whose guest is gone', () => {
    assert.match(nothingToRecover([]), /no error of it any more/);
    assert.equal(
      nothingToRecover([buildResource(109, { name: null, state: 'error' })]),
      'vm:109: HA has it in error, and no such guest is listed. Remove it from HA if the guest is gone.',
    );
  });

  it('takes the newest task that failed, and gives the guest back what it was to be', () => {
    const ended = { ...task, startS: task.startS + 60, status: 'OK' };
    assert.equal(failedTask([{ ...task, startS: 1 }, ended, task])?.startS, task.startS);
    assert.equal(failedTask([ended]), null);
    const states = (requestState: string) =>
      recoverSteps({ requestState }, { vmid: 101, name: null }).map(({ options }) => options?.state);
    assert.deepEqual(states('started'), ['disabled', 'started']);
    assert.deepEqual(states('stopped'), ['disabled', 'stopped']);
  });
});
