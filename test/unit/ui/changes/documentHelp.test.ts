import assert from 'node:assert/strict';
import { planReplySchema } from '../../../../src/contract/intent/plan.ts';
import { sourceMessages } from '../../../../src/contract/source/sourceMessages.ts';
import { type CompletionSource, completionsAt } from '../../../../src/ui/documents/completions.ts';
import { intentJsonSchema } from '../../../../src/ui/documents/documentSchema.ts';
import { intentEditorMessages } from '../../../../src/ui/documents/intentEditorMessages.ts';
import { newIntentText } from '../../../../src/ui/documents/newIntent.ts';
import { parseIntent } from '../../../../src/ui/documents/parseIntent.ts';
import { planDiagnostics } from '../../../../src/ui/plans/planDiagnostics.ts';
import { planPageMessages } from '../../../../src/ui/plans/planPageMessages.ts';
import { messagePattern } from '../../../support/messagePattern.ts';

const document = (...guest: string[]): string =>
  [
    'version: 1',
    'cluster: lab',
    'guests:',
    ...guest.map((line, index) => (index === 0 ? `  - ${line}` : `    ${line}`)),
  ].join('\n');
const messages = (text: string): string[] => parseIntent(text, 'yaml').findings.map(({ message }) => message);

describe('editing help for an intent document', () => {
  it('requires a node only for a new guest', () => {
    assert.deepEqual(messages(document('op: update', 'kind: qemu', 'vmid: 105', 'cores: 2')), []);
    assert.deepEqual(messages(document('op: delete', 'kind: lxc', 'vmid: 201', 'reason: old one')), []);
    assert.deepEqual(messages(document('op: create', 'kind: qemu', 'vmid: 105')), [
      intentEditorMessages.missing({ field: 'node' }),
    ]);
  });

  it('explains an empty value, a tab and a size in bytes', () => {
    const base = ['op: update', 'kind: qemu', 'vmid: 105'];
    assert.deepEqual(messages(document(...base, 'description:')), [
      intentEditorMessages.emptyValue({ field: 'description' }),
    ]);
    assert.deepEqual(messages(document(...base, 'disks: [{ key: scsi0, size_gib: }]')), [
      intentEditorMessages.emptyValue({ field: 'disks.0.size_gib' }),
    ]);
    assert.equal(messages(`${document(...base)}\n\tcores: 2`)[0], sourceMessages.tabIndentation());
    assert.match(
      messages(document(...base, `memory_mib: ${4096 * 1024 ** 2}`))[0] ?? '',
      messagePattern(intentEditorMessages.looksLikeBytes, { value: 4096, unit: 'MiB' }),
    );
  });

  it("offers the guest's actual node as a quick fix", () => {
    const text = document('op: update', 'kind: qemu', 'vmid: 105', 'node: pve1', 'cores: 2');
    const read = parseIntent(text, 'yaml');
    assert.ok(read.document);
    const plan = planReplySchema.parse({
      permitted: false,
      summary: '',
      verdicts: [
        {
          index: 0,
          op: 'update',
          kind: 'qemu',
          vmid: 105,
          verdict: 'blocked',
          findings: [
            { code: 'toctou_mismatch', verdict: 'blocked', message: 'm', field: 'node', suggestion: 'pve2' },
          ],
        },
      ],
    });
    const [finding] = planDiagnostics({ plan, guests: read.document.guests }, read.source);
    assert.deepEqual(finding?.fix, {
      title: planPageMessages.quickFix({ field: 'node', value: 'pve2' }),
      text: 'pve2',
    });
    assert.equal(text.slice(finding?.range.start, finding?.range.end), 'pve1');
  });

  it("suggests only VMIDs of the entry's kind", () => {
    const facts: CompletionSource = {
      clusters: () => [],
      nodes: () => [],
      guests: () => [
        { value: '105', detail: 'db-01 · pve1', kind: 'qemu', template: false },
        { value: '201', detail: 'dns · pve2', kind: 'lxc', template: false },
      ],
    };
    const completions = (kind: string): string[] => {
      const text = document('op: delete', `kind: ${kind}`, 'vmid: ');
      return completionsAt(text, 'yaml', text.length, intentJsonSchema(), facts).map(
        ({ label, detail }) => `${label} ${detail}`,
      );
    };
    assert.deepEqual(completions('qemu'), ['105 db-01 · pve1']);
    assert.deepEqual(completions('lxc'), ['201 dns · pve2']);
  });

  it('starts a new document with examples that are valid when uncommented', () => {
    const text = newIntentText({
      cluster: 'lab',
      node: 'pve1',
      vmid: 300,
      storage: 'ceph',
      examples: [
        { kind: 'lxc', vmid: 201, name: 'dns' },
        { kind: 'qemu', vmid: 105, name: null },
      ],
    });
    const whole = text
      .split('\n')
      .map((line) => (/^ {2}# ( |-)/.test(line) ? line.replace('# ', '') : line))
      .join('\n');
    const { findings, document: read } = parseIntent(whole, 'yaml');
    assert.deepEqual(findings, []);
    assert.deepEqual(
      read?.guests.map(({ op, kind, vmid }) => [op, kind, vmid]),
      [
        ['create', 'qemu', 300],
        ['update', 'lxc', 201],
        ['delete', 'qemu', 105],
      ],
    );
  });
});
