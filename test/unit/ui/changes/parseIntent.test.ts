import assert from 'node:assert/strict';
import { sourceMessages } from '../../../../src/contract/source/sourceMessages.ts';
import { intentEditorMessages } from '../../../../src/ui/documents/intentEditorMessages.ts';
import { parseIntent } from '../../../../src/ui/documents/parseIntent.ts';
import { messagePattern } from '../../../support/messagePattern.ts';

const good = `version: 1
cluster: lab
guests:
  - op: create
    kind: qemu
    vmid: 140
    node: pve2
    name: web-4
  - op: delete
    kind: lxc
    vmid: 105
    node: pve1
    reason: decommissioned
`;

/** Formats each diagnostic as "marked text → message". */
function diagnostics(text: string, language: 'yaml' | 'json' = 'yaml'): string[] {
  return parseIntent(text, language).findings.map(
    ({ range, message }) => `${text.slice(range.start, range.end)} → ${message}`,
  );
}

describe('parsing an intent document', () => {
  it('gives the same result for YAML and JSON', () => {
    const yaml = parseIntent(good, 'yaml');
    assert.deepEqual(yaml.findings, []);
    assert.equal(yaml.document?.guests.length, 2);
    const json = parseIntent(JSON.stringify(yaml.document, null, '\t'), 'json');
    assert.deepEqual(json.findings, []);
    assert.deepEqual(json.document, yaml.document);
  });

  it('says to remove the quotes only around a number or a boolean', () => {
    const { quotedNumber, quotedBoolean, expectedNumber } = intentEditorMessages;
    for (const [line, field, value, message] of [
      ['vmid: 140', 'vmid', '140', quotedNumber],
      ['version: 1', 'version', '1', quotedNumber],
      ['name: web-4', 'onboot', 'true', quotedBoolean],
      ['name: web-4', 'cores', 'two', expectedNumber],
    ] as const)
      assert.deepEqual(diagnostics(good.replace(line, `${field}: "${value}"`)), [
        `"${value}" → ${message({ field })}`,
      ]);
  });

  it('marks unknown keys', () => {
    assert.deepEqual(diagnostics(good.replace('name: web-4', 'nmae: web-4')), [
      `nmae → ${intentEditorMessages.unknownKeyForOperation({ key: 'nmae', op: 'create' })}`,
    ]);
    assert.deepEqual(diagnostics(`${good}colour: red\n`), [
      `colour → ${intentEditorMessages.unknownKey({ key: 'colour' })}`,
    ]);
  });

  it('explains root-only options, the names of Proxmox, and how to reset', () => {
    const problem = (field: string) =>
      parseIntent(
        `version: 1\ncluster: lab\nguests: [{ op: update, kind: qemu, vmid: 105, ${field} }]`,
        'yaml',
      ).findings[0]?.message;
    assert.equal(
      problem('args: x'),
      intentEditorMessages.rootOnlyKey({ key: 'args', command: 'qm set VMID --args VALUE' }),
    );
    assert.equal(
      problem('scsihw: lsi'),
      intentEditorMessages.proxmoxKey({ key: 'scsihw', fields: 'scsi_controller' }),
    );
    assert.equal(problem('cores: default'), intentEditorMessages.useReset({ field: 'cores' }));
  });

  it('rejects a password without repeating it', () => {
    const [finding = ''] = diagnostics(good.replace('name: web-4', 'password: hunter22'));
    assert.equal(finding, `password → ${intentEditorMessages.passwordKey({ key: 'password' })}`);
    assert.ok(!finding.includes('hunter22'));
  });

  it('marks invalid values at the value, and missing ones at the guest', () => {
    const oneOf = (values: string, last: string) => intentEditorMessages.alternatives({ values, last });
    const cases: readonly (readonly [from: string, to: string, marked: string, message: string])[] = [
      ['vmid: 140', 'vmid: 7', '7', intentEditorMessages.tooSmall({ field: 'vmid', limit: 100 })],
      ['vmid: 140', 'vmid: "140"', '"140"', intentEditorMessages.quotedNumber({ field: 'vmid' })],
      ['    node: pve2\n', '', 'op: create', intentEditorMessages.missing({ field: 'node' })],
      [
        'kind: qemu',
        'kind: vm',
        'vm',
        intentEditorMessages.invalidChoice({ field: 'kind', values: oneOf('qemu', 'lxc') }),
      ],
      [
        'op: create',
        'op: make',
        'make',
        intentEditorMessages.invalidChoice({ field: 'op', values: oneOf('create, update', 'delete') }),
      ],
      [
        'reason: decommissioned',
        'reason: x',
        'x',
        intentEditorMessages.tooFewCharacters({ field: 'reason', limit: 3 }),
      ],
    ];
    for (const [from, to, marked, message] of cases)
      assert.deepEqual(diagnostics(good.replace(from, to)), [`${marked} → ${message}`]);
  });

  it('reports a duplicate VMID with the location of its first use', () => {
    const text = good.replace('vmid: 105', 'vmid: 140');
    const [finding, ...others] = parseIntent(text, 'yaml').findings;
    assert.equal(others.length, 0);
    assert.equal(finding?.code, 'vmid_repeated');
    assert.ok(finding?.related !== undefined && finding.related.range.start < finding.range.start);
    assert.equal(text.slice(finding.related.range.start, finding.related.range.end), '140');
    assert.equal(parseIntent(text, 'yaml').document, null);
  });

  it('reports syntax errors and still returns the cluster', () => {
    const read = parseIntent(good.replace('vmid: 140', 'vmid 140'), 'yaml');
    assert.equal(read.document, null);
    assert.equal(read.cluster, 'lab');
    assert.ok(read.findings.length > 0 && read.findings.every(({ origin }) => origin === 'syntax'));
  });

  it('rejects YAML-only syntax in JSON', () => {
    assert.match(
      diagnostics('{"version": 1, "cluster": "lab", "guests": [],}', 'json')[0] ?? '',
      messagePattern(sourceMessages.invalidJson),
    );
    assert.match(diagnostics("{'version': 1}", 'json')[0] ?? '', messagePattern(sourceMessages.invalidJson));
  });

  it('explains what an empty document must contain', () => {
    assert.match(diagnostics('')[0] ?? '', messagePattern(intentEditorMessages.emptyDocument));
    assert.match(diagnostics('# nothing yet\n')[0] ?? '', messagePattern(intentEditorMessages.emptyDocument));
    assert.match(
      diagnostics('just words')[0] ?? '',
      messagePattern(intentEditorMessages.expectedMapping, { field: intentEditorMessages.theDocument() }),
    );
  });

  it('resolves aliases and merge keys, even if every guest uses them', () => {
    const guest = (vmid: number) => `  - {<<: *web, vmid: ${vmid}, name: web-${vmid}}\n`;
    const text = `version: 1
cluster: lab
guests:
  - &web
    op: create
    kind: qemu
    node: pve1
    vmid: 200
    tags: &tags [shop, web]
  - {op: create, kind: lxc, node: pve1, vmid: 201, tags: *tags}
${Array.from({ length: 300 }, (_, index) => guest(300 + index)).join('')}`;
    const { findings, document } = parseIntent(text, 'yaml');
    assert.deepEqual(findings, []);
    assert.deepEqual(document?.guests.at(-1), {
      op: 'create',
      kind: 'qemu',
      node: 'pve1',
      vmid: 599,
      name: 'web-599',
      tags: ['shop', 'web'],
    });
  });

  it('explains invalid aliases, tags, duplicate keys and multiple documents', () => {
    const cases: readonly (readonly [from: string, to: string, expected: string])[] = [
      ['node: pve2', 'node: *home', `*home → ${sourceMessages.undefinedAnchor()}`],
      ['guests:', 'guests: &all\n  - *all', `*all → ${sourceMessages.circularAlias()}`],
      ['name: web-4', 'name: !secret web-4', `!secret → ${sourceMessages.badStart()}`],
      ['name: web-4', 'node: pve1', `node → ${sourceMessages.duplicateKey({ key: 'node' })}`],
      [
        'reason: decommissioned\n',
        'reason: decommissioned\n---\nversion: 1\n',
        `--- → ${sourceMessages.multipleDocuments()}`,
      ],
    ];
    for (const [from, to, expected] of cases)
      assert.deepEqual(diagnostics(good.replace(from, to)), [expected]);
  });

  it('reports one problem for a value that violates two rules', () => {
    assert.deepEqual(diagnostics(good.replace('vmid: 140', 'vmid: 99999999999999999999')), [
      `99999999999999999999 → ${intentEditorMessages.tooBig({ field: 'vmid', limit: 999999999 })}`,
    ]);
  });

  it('recognizes a disk size that is given in bytes', () => {
    const disks = 'disks: [{ key: scsi0, size_gib: 34359738368 }]';
    assert.deepEqual(diagnostics(good.replace('vmid: 140', `vmid: 140\n    ${disks}`)), [
      `34359738368 → ${intentEditorMessages.tooBig({ field: 'disks.0.size_gib', limit: 1048576 })} ${intentEditorMessages.looksLikeBytes({ value: 32, unit: 'GiB' })}`,
    ]);
  });

  it('rejects aliases that expand exponentially', () => {
    const bomb = [
      'a: &a [x,x,x,x,x,x,x,x,x,x]',
      ...'bcdefgh'
        .split('')
        .map((name, index) => `${name}: &${name} [${Array(10).fill(`*${'abcdefgh'[index]}`).join(',')}]`),
    ].join('\n');
    const read = parseIntent(bomb, 'yaml');
    assert.equal(read.document, null);
    assert.ok(read.findings.length > 0);
  });
});

describe('an intent document that was pasted', () => {
  const text = 'version: 1\ncluster: lab\nguests:\n  - { op: update, kind: qemu, vmid: 105, cores: 2 }\n';
  const marked = (pasted: string): string[] =>
    parseIntent(pasted, 'yaml').findings.map(({ range }) => pasted.slice(range.start, range.end));

  it('has only its code fences marked', () => {
    assert.deepEqual(marked(text), []);
    assert.deepEqual(marked(`\`\`\`yaml\n${text}\`\`\`\n`), ['```yaml', '```']);
  });

  it('has only its no-break space marked', () => {
    assert.deepEqual(marked(text.replace(' ', '\u00a0')), ['\u00a0']);
  });
});
