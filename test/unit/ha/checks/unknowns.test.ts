import assert from 'node:assert/strict';
import type { SectionName } from '../../../../src/contract/model/cluster.ts';
import { checkMessages } from '../../../../src/ha/checks/checkMessages.ts';
import { dataGapMessages, notCheckedMessages } from '../../../../src/ha/checks/dataGapMessages.ts';
import type { Finding, StaleReason } from '../../../../src/ha/checks/finding.ts';
import { missingDataMessages } from '../../../../src/ha/checks/missingDataMessages.ts';
import { runChecks } from '../../../../src/ha/checks/runChecks.ts';
import type { ClusterSnapshot } from '../../../../src/ha/prediction/clusterSnapshot.ts';
import { buildCluster, buildFencing, buildGroup, builtAtMs } from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { guest, rule, service, snapshotWith } from '../snapshotBuilders.ts';

const find = (
  snapshot: Partial<ClusterSnapshot>,
  staleReason: StaleReason | null = null,
): readonly Finding[] =>
  runChecks({
    snapshot: snapshotWith(snapshot),
    staleReason,
    nowMs: builtAtMs,
    stableSinceMs: 0,
    disarmedLimitMs: 1_800_000,
  });
const codes = (found: readonly Finding[]): string[] => found.map(({ code }) => code);
const notChecked = (found: readonly Finding[]): string =>
  found.find(({ code }) => code === 'not-checked')?.explanation ?? '';

/** A rule that is certainly violated, so a missing finding means that the check was skipped. */
const broken = rule('db', {
  kind: 'nodeAffinity',
  strict: true,
  nodes: [
    { name: 'pve2', priority: 0 },
    { name: 'pve3', priority: 0 },
  ],
  resources: ['vm:101'],
});

describe('HA checks with missing data', () => {
  it('report only the reason if the snapshot is not current', () => {
    for (const [reason, text] of [
      ['noQuorum', messagePattern(dataGapMessages.noQuorum)],
      ['quorumUnknown', messagePattern(dataGapMessages.quorumUnknown)],
      ['stale', messagePattern(dataGapMessages.stale)],
      ['neverLoaded', messagePattern(dataGapMessages.neverLoaded)],
    ] as const) {
      const found = find({ rules: [broken] }, reason);
      assert.deepEqual(codes(found), ['not-checked']);
      assert.match(notChecked(found), text);
      assert.equal(found[0]?.severity, 'unknown');
    }
  });

  it('skip the rules while a required list is missing or incomplete', () => {
    const lists: readonly SectionName[] = [
      'status',
      'haStatus',
      'haResources',
      'haRules',
      'haGroups',
      'resources',
    ];
    for (const name of lists)
      for (const section of [
        { state: 'failed' },
        { state: 'notLoaded' },
        { state: 'read', droppedRows: 1 },
      ] as const) {
        const found = find({
          cluster: buildCluster('prod', { sections: { [name]: section } }),
          rules: [broken],
        });
        assert.ok(!codes(found).includes('outside-strict-nodes'), name);
        assert.equal(codes(found).filter((code) => code === 'not-checked').length, 1, name);
      }
    const older = buildCluster('prod', { sections: { haRules: { state: 'unsupported' }, haGroups: {} } });
    assert.deepEqual(find({ cluster: older }), [], 'a version without rules is not missing data');
  });

  it('still report findings from the other lists', () => {
    const cluster = buildCluster('prod', { sections: { haRules: { state: 'failed' } } });
    const found = find({ cluster, guests: [guest(200, 'pve1', { haManaged: 'notManaged' })] });
    assert.deepEqual(codes(found), ['not-checked', 'unmanaged-guests']);
  });

  it('report an invalid priority and skip the rules that depend on it', () => {
    const nodes = [
      { name: 'pve2', priority: null },
      { name: 'pve3', priority: 0 },
    ];
    const found = find({ rules: [{ ...broken, nodes }] });
    assert.deepEqual(codes(found), ['not-checked']);
    assert.match(
      notChecked(found),
      messagePattern(missingDataMessages.invalidPriority, {
        rule: checkMessages.ruleLabel({ name: 'db' }),
        node: 'pve2',
      }),
    );
    const group = buildGroup('db', { nodes, restricted: true });
    const inGroup = find({ groups: [group], resources: [service(101, 'pve1', { group: 'db' })] });
    assert.match(
      notChecked(inGroup),
      messagePattern(missingDataMessages.invalidPriority, {
        rule: checkMessages.groupLabel({ name: 'db' }),
        node: 'pve2',
      }),
    );
    assert.deepEqual(codes(inGroup), ['not-checked']);
    const checker = rule('t', { resources: ['vm:101', 'vm:102'] });
    assert.deepEqual(codes(find({ rules: [{ ...broken, nodes }, checker] })), ['not-checked']);
  });

  it('skip rules of an unknown type, negative node rules and rules of unknown strictness', () => {
    for (const fields of [
      { kind: 'unknown' },
      { affinity: 'negative' },
      { affinity: 'unknown' },
      { strict: null },
    ] as const) {
      const found = find({ rules: [{ ...broken, ...fields }] });
      assert.deepEqual(codes(found), ['not-checked'], JSON.stringify(fields));
    }
  });

  it('do not treat a rule as disabled if that flag is unreadable', () => {
    const found = find({ rules: [{ ...broken, disabled: null }] });
    assert.deepEqual(codes(found), ['not-checked']);
    assert.match(notChecked(found), messagePattern(missingDataMessages.ruleDisabledMissing, { rule: 'db' }));
  });

  it('report resources on a node outside the cluster', () => {
    const stray = find({ rules: [broken], resources: [service(101, 'pve9')] });
    assert.match(
      notChecked(stray),
      messagePattern(missingDataMessages.resourcesOnUnknownNodes, { count: 1, nodes: 'pve9' }),
    );
  });

  it('count resources and guests with an unknown state', () => {
    const unreported = find({ rules: [broken], resources: [service(101, 'pve1', { state: null })] });
    assert.match(
      notChecked(unreported),
      messagePattern(missingDataMessages.resourceStateOrNodeMissing, { count: 1 }),
    );
    assert.match(
      notChecked(find({ guests: [guest(9, 'pve1', { haManaged: 'unknown' })] })),
      messagePattern(missingDataMessages.runningHaMembershipMissing, { count: 1 }),
    );
    const ignored = find({ rules: [broken], resources: [service(101, 'pve1', { state: 'ignore' })] });
    assert.match(notChecked(ignored), messagePattern(missingDataMessages.resourcesIgnoredWhileDisarmed));
  });

  it('do not pass if the state of HA or its nodes is unknown', () => {
    const nodes = (fields: object) => snapshotWith().nodes.map((node) => ({ ...node, ...fields }));
    const home = { ...broken, strict: false };
    const cases: readonly [Partial<ClusterSnapshot>, RegExp][] = [
      [
        { cluster: buildCluster('prod', { fencing: buildFencing({ state: 'unknown' }) }) },
        messagePattern(missingDataMessages.armStateMissing),
      ],
      [{ nodes: nodes({ online: null }) }, messagePattern(missingDataMessages.onlineStateMissing)],
      [
        { rules: [home], nodes: nodes({ haState: null }) },
        messagePattern(missingDataMessages.bestNodeNotChecked),
      ],
      [
        { rules: [home], resources: [service(101, 'pve1', { failback: null })] },
        messagePattern(dataGapMessages.failbackMissing, { count: 1 }),
      ],
    ];
    for (const [snapshot, reason] of cases) {
      const found = find(snapshot);
      assert.deepEqual(codes(found), ['not-checked']);
      assert.match(notChecked(found), reason);
    }
  });

  it('combine any number of reasons into one short finding', () => {
    const rules = Array.from({ length: 40 }, (_, index) => rule(`r${index}`, { kind: 'unknown' }));
    const found = find({ rules });
    assert.deepEqual(codes(found), ['not-checked']);
    assert.ok(notChecked(found).endsWith(notCheckedMessages.moreReasons({ count: 35 })));
  });
});

describe('HA checks with unusual input', () => {
  const hostile = '<img src=x onerror=alert(1)>\n# forged\u202e';

  it('sanitize names in every text', () => {
    const found = find({
      rules: [
        { ...broken, name: hostile, nodes: [{ name: hostile, priority: 0 }] },
        rule(`${hostile}2`, { resources: [hostile], errors: { [hostile]: [hostile] } }),
      ],
      guests: [guest(101, 'pve1'), guest(300, hostile, { name: hostile, haManaged: 'notManaged' })],
    });
    assert.ok(found.length >= 4, codes(found).join());
    for (const { title, explanation, nextStep } of found)
      for (const text of [title, explanation, nextStep]) assert.doesNotMatch(text, /[\p{Cc}\p{Cf}]/u);
  });

  it('treat object prototype keys as ordinary names', () => {
    const found = find({
      nodes: snapshotWith().nodes.map((node, index) => (index === 0 ? { ...node, name: '__proto__' } : node)),
      rules: [rule('constructor', { affinity: 'negative', resources: ['__proto__', 'toString'] })],
    });
    assert.ok(codes(found).includes('unknown-guest'));
  });

  it('give findings unique and stable IDs', () => {
    const rules = [
      broken,
      { ...broken, name: 'db2', resources: ['vm:102'], nodes: [{ name: 'pve9', priority: 0 }] },
    ];
    const ids = find({ rules }).map(({ id }) => id);
    assert.equal(new Set(ids).size, ids.length);
    assert.deepEqual(
      find({ rules: [...rules].reverse() })
        .map(({ id }) => id)
        .sort(),
      [...ids].sort(),
    );
  });
});
