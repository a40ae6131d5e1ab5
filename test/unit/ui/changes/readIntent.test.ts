import assert from 'node:assert/strict';
import { readIntent } from '../../../../src/ui/documents/readIntent.ts';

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

/** Findings as "text in the document → message". */
function reported(text: string, language: 'yaml' | 'json' = 'yaml'): string[] {
  return readIntent(text, language).findings.map(
    ({ range, message }) => `${text.slice(range.start, range.end)} → ${message}`,
  );
}

describe('reading an intent document', () => {
  it('reads a good document in both languages to the same', () => {
    const yaml = readIntent(good, 'yaml');
    assert.deepEqual(yaml.findings, []);
    assert.equal(yaml.document?.guests.length, 2);
    const json = readIntent(JSON.stringify(yaml.document, null, '\t'), 'json');
    assert.deepEqual(json.findings, []);
    assert.deepEqual(json.document, yaml.document);
  });

  it('names unknown keys at the key', () => {
    assert.deepEqual(reported(good.replace('name: web-4', 'nmae: web-4')), [
      'nmae → "nmae" is not known for op "create".',
    ]);
    assert.deepEqual(reported(`${good}colour: red\n`), ['colour → "colour" is not known here.']);
  });

  it('keeps passwords out, and says why', () => {
    const [finding = ''] = reported(good.replace('name: web-4', 'password: hunter22'));
    assert.match(finding, /^password → "password" has no place in a document/);
    assert.ok(!finding.includes('hunter22'));
  });

  it('finds wrong values at the value and missing ones at the guest', () => {
    assert.deepEqual(reported(good.replace('vmid: 140', 'vmid: 7')), ['7 → vmid is at least 100.']);
    assert.deepEqual(reported(good.replace('vmid: 140', 'vmid: "140"')), ['"140" → vmid takes a number.']);
    assert.deepEqual(reported(good.replace('    node: pve2\n', '')), ['op: create → node is missing.']);
    assert.deepEqual(reported(good.replace('kind: qemu', 'kind: vm')), ['vm → kind takes qemu or lxc.']);
    assert.deepEqual(reported(good.replace('op: create', 'op: make')), [
      'make → op takes create, update or delete.',
    ]);
    assert.deepEqual(reported(good.replace('reason: decommissioned', 'reason: x')), [
      'x → reason has at least 3 characters.',
    ]);
  });

  it('finds a VMID that stands twice, with the first place', () => {
    const text = good.replace('vmid: 105', 'vmid: 140');
    const [finding, ...others] = readIntent(text, 'yaml').findings;
    assert.equal(others.length, 0);
    assert.equal(finding?.code, 'vmid_repeated');
    assert.ok(finding?.related !== undefined && finding.related.range.start < finding.range.start);
    assert.equal(text.slice(finding.related.range.start, finding.related.range.end), '140');
    assert.equal(readIntent(text, 'yaml').document, null);
  });

  it('gives faults of syntax their place and keeps the cluster', () => {
    const read = readIntent(good.replace('vmid: 140', 'vmid 140'), 'yaml');
    assert.equal(read.document, null);
    assert.equal(read.cluster, 'lab');
    assert.ok(read.findings.length > 0 && read.findings.every(({ origin }) => origin === 'syntax'));
  });

  it('refuses in JSON what only YAML allows', () => {
    assert.match(
      reported('{"version": 1, "cluster": "lab", "guests": [],}', 'json')[0] ?? '',
      /This is not JSON/,
    );
    assert.match(reported("{'version': 1}", 'json')[0] ?? '', /This is not JSON/);
  });

  it('says what an empty document needs', () => {
    assert.match(reported('')[0] ?? '', /The document is empty/);
    assert.match(reported('# nothing yet\n')[0] ?? '', /The document is empty/);
    assert.match(reported('just words')[0] ?? '', /The document takes keys with values/);
  });

  it('follows references and merge keys, also where every guest has some', () => {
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
    const { findings, document } = readIntent(text, 'yaml');
    assert.deepEqual(findings, []);
    assert.deepEqual(document?.guests.at(-1), {
      ...{ op: 'create', kind: 'qemu', node: 'pve1', vmid: 599, name: 'web-599' },
      tags: ['shop', 'web'],
    });
  });

  it('gives what cannot be followed its place and plain words', () => {
    const cases: readonly (readonly [from: string, to: string, reported: string])[] = [
      ['node: pve2', 'node: *home', '*home → Nothing above is named &home.'],
      ['guests:', 'guests: &all\n  - *all', '*all → *all would contain itself.'],
      ['name: web-4', 'name: !secret web-4', '!secret → Unresolved tag: !secret.'],
      ['name: web-4', 'node: pve1', 'node → "node" appears twice in the same place. Remove one.'],
      [
        'reason: decommissioned\n',
        'reason: decommissioned\n---\nversion: 1\n',
        '--- → One file holds one document. Put what follows "---" in a file of its own.',
      ],
    ];
    for (const [from, to, expected] of cases) assert.deepEqual(reported(good.replace(from, to)), [expected]);
  });

  it('says one thing at a place that breaks two rules', () => {
    assert.deepEqual(reported(good.replace('vmid: 140', 'vmid: 99999999999999999999')), [
      '99999999999999999999 → vmid is at most 999999999.',
    ]);
  });

  it('knows the size of a disk in bytes', () => {
    const disks = 'disks: [{ key: scsi0, size_gib: 34359738368 }]';
    assert.deepEqual(reported(good.replace('vmid: 140', `vmid: 140\n    ${disks}`)), [
      '34359738368 → disks.0.size_gib is at most 1048576. This looks like bytes: write 32, which is GiB.',
    ]);
  });

  it('does not unfold a bomb of references', () => {
    const bomb = [
      'a: &a [x,x,x,x,x,x,x,x,x,x]',
      ...'bcdefgh'
        .split('')
        .map((name, index) => `${name}: &${name} [${Array(10).fill(`*${'abcdefgh'[index]}`).join(',')}]`),
    ].join('\n');
    const read = readIntent(bomb, 'yaml');
    assert.equal(read.document, null);
    assert.ok(read.findings.length > 0);
  });
});
