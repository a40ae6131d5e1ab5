import assert from 'node:assert/strict';
import { checkMessages } from '../../../src/ha/checks/checkMessages.ts';
import { dataGapMessages } from '../../../src/ha/checks/dataGapMessages.ts';
import { runChecks } from '../../../src/ha/checks/runChecks.ts';
import type { ClusterSnapshot } from '../../../src/ha/prediction/clusterSnapshot.ts';
import { haDocument } from '../../../src/ui/checks/haDocument.ts';
import { haDocumentMessages } from '../../../src/ui/checks/haDocumentMessages.ts';
import { findingProblems } from '../../../src/ui/checks/problems.ts';
import { commonMessages } from '../../../src/ui/text/commonMessages.ts';
import { buildCluster, buildFencing, buildGroup, builtAtMs } from '../../support/fleetBuilders.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { guest, rule, service, snapshotWith } from '../ha/snapshotBuilders.ts';
import { assertIncludes, assertStartsWith } from './expectedTexts.ts';

const strict = rule('db', {
  kind: 'nodeAffinity',
  strict: true,
  nodes: [
    { name: 'pve2', priority: 2 },
    { name: 'pve3', priority: 0 },
  ],
  resources: ['vm:101'],
});

/** Returns a cluster's problems, each with the text of the line that it points to. */
function problems(fields: Partial<ClusterSnapshot>) {
  const snapshot = snapshotWith(fields);
  const document = haDocument(snapshot, 'prod');
  const findings = runChecks({
    snapshot,
    staleReason: null,
    nowMs: builtAtMs,
    stableSinceMs: null,
    disarmedLimitMs: 60_000,
  });
  const lines = document.text.split('\n');
  return findingProblems(findings, document).map((problem) => ({
    ...problem,
    at: lines[problem.range.line]?.slice(problem.range.start, problem.range.end),
  }));
}

describe('the HA configuration document', () => {
  it("lists groups, rules and resources in the format of Proxmox's files", () => {
    const { text } = haDocument(
      snapshotWith({
        groups: [buildGroup('old', { nodes: [{ name: 'pve1', priority: 1 }], restricted: true })],
        rules: [
          strict,
          rule('apart', { affinity: 'negative', resources: ['vm:101', 'vm:102'], disabled: true }),
        ],
        resources: [service(101, 'pve1', { comment: 'core', maxRestart: 2 })],
      }),
      'prod',
    );
    assert.match(text, /^group: old\n\tnodes pve1:1\n\trestricted 1\n\tnofailback 0$/m);
    assert.match(text, /^node-affinity: db\n\tresources vm:101\n\tnodes pve2:2,pve3:0\n\tstrict 1$/m);
    assert.match(
      text,
      /^resource-affinity: apart\n\tresources vm:101,vm:102\n\taffinity negative\n\tdisable 1$/m,
    );
    assert.match(text, /^vm: 101\n\tname guest-101\n\tstate started\n\tfailback 1\n\tmax_restart 2\n/m);
    assert.match(
      text,
      /^cluster: prod\n\tnodes pve1,pve2,pve3\n\texpected-votes 3\n\tquorum-device none\n\tha-stack armed$/m,
    );
  });

  it('distinguishes a list that failed to load from an empty one', () => {
    const cluster = buildCluster('prod', {
      placementModel: 'both',
      sections: { haRules: { state: 'failed' }, haGroups: {} },
    });
    const { text } = haDocument(snapshotWith({ cluster }), 'prod');
    const reason = dataGapMessages.sectionFailed({ section: dataGapMessages.haRulesSection() });
    assertIncludes(
      text,
      `\n# ${haDocumentMessages.staleSection({ section: haDocumentMessages.rules(), reason })}\n`,
    );
    assertIncludes(
      text,
      `\n# ${haDocumentMessages.emptySection({ section: haDocumentMessages.groups() })}\n`,
    );
  });

  it('keeps a name with line breaks on one line', () => {
    const hostile = 'db\nnode-affinity: forged\n\tnodes pve9\u2028<b>';
    const { text } = haDocument(
      snapshotWith({
        rules: [{ ...strict, name: hostile, comment: hostile, resources: [hostile] }],
        resources: [service(101, 'pve1', { name: hostile })],
        guests: [guest(200, hostile, { name: hostile, haManaged: 'notManaged' })],
      }),
      hostile,
    );
    assert.doesNotMatch(text, /^node-affinity: forged/m);
    assert.equal(text.split('\n').filter((line) => line.startsWith('\tnodes pve9')).length, 0);
  });

  it('does not change when only timestamps change', () => {
    const snapshot = snapshotWith();
    const cluster = { ...snapshot.cluster, freshness: { ...snapshot.cluster.freshness, lastSuccessMs: 1 } };
    const later = {
      ...snapshot,
      cluster,
      resources: snapshot.resources.map((resource) => ({ ...resource, stateSinceMs: 1 })),
    };
    assert.equal(haDocument(later, 'prod').text, haDocument(snapshot, 'prod').text);
  });
});

describe('problems', () => {
  it('point to the line of their subject and list related lines', () => {
    const [problem, ...others] = problems({ rules: [strict] });
    assert.deepEqual([problem?.code, problem?.at, others.length], ['outside-strict-nodes', 'vm: 101', 0]);
    assert.deepEqual(
      problem?.related.map(({ message }) => message),
      ['node-affinity: db'],
    );
    assertStartsWith(
      problem?.message,
      `${checkMessages.outsideStrictNodesTitle({ sid: 'vm:101', node: 'pve1' })}. `,
    );
    assert.match(problem?.message ?? '', messagePattern(checkMessages.allowsOnly, { rule: /\S+ db/ }));
    assert.match(problem?.message ?? '', messagePattern(commonMessages.nextStep));
  });

  it('about a rule or group point to its line', () => {
    const alone = rule('alone', { resources: ['vm:101'] });
    assert.deepEqual(
      problems({ rules: [alone] }).map(({ at }) => at),
      ['resource-affinity: alone'],
    );
    const group = buildGroup('db', { nodes: [{ name: 'pve9', priority: 0 }] });
    assert.deepEqual(
      problems({ groups: [group] }).map(({ at }) => at),
      ['group: db'],
    );
  });

  it('about the cluster point to the matching cluster line', () => {
    const cluster = buildCluster('prod', {
      quorum: { expectedVotes: 2 },
      fencing: buildFencing({ state: 'disarmed', sinceMs: 0 }),
      sections: { haGroups: { state: 'failed' } },
    });
    const guests = [guest(200, 'pve1', { haManaged: 'notManaged' })];
    assert.deepEqual(
      problems({ cluster, guests }).map(({ code, at, severity }) => [code, at, severity]),
      [
        ['disarmed-too-long', 'ha-stack disarmed', 'error'],
        ['not-checked', 'cluster: prod', 'unknown'],
        ['two-votes', 'expected-votes 2', 'information'],
        ['unmanaged-guests', `# ${haDocumentMessages.unmanagedGuests()}`, 'information'],
      ],
    );
  });
});
