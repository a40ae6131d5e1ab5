import assert from 'node:assert/strict';
import type { DocumentGuest } from '../../../../src/contract/intent/intentDocument.ts';
import { parseIntent } from '../../../../src/ui/documents/parseIntent.ts';
import { draftText, draftTextForSaving } from '../../../../src/ui/drafts/draftDocument.ts';
import { creationEntry, guessSystem } from '../../../../src/ui/drafts/newGuest.ts';

describe('the document of a guided flow', () => {
  const update = { op: 'update', kind: 'qemu', vmid: 101 } as const;
  const save = (guest: DocumentGuest) =>
    draftTextForSaving({ version: 1, cluster: 'lab', guests: [guest] }, false);
  const parse = (text: string | null) => parseIntent(text ?? '', 'yaml').document;

  it('keeps names and notes that look like YAML as text', () => {
    for (const description of ['  indented\n\n- op: delete\n# x', 'a: b\t“c” \u00a0', '*x', '']) {
      const guests = [{ ...update, name: '007', description, add_tags: ['true', '1e3'] }];
      assert.deepEqual(parse(draftText('123', guests)), { version: 1, cluster: '123', guests });
    }
  });

  it('is saved without the values that the edit started from', () => {
    assert.deepEqual(parse(save({ ...update, cores: 4, expect: { cores: 2 } }))?.guests, [
      { ...update, cores: 4 },
    ]);
  });

  it('is not saved if the notes contain a password, unless it is redacted', () => {
    assert.equal(save({ ...update, description: 'root password: hunter22' }), null);
    assert.notEqual(save({ ...update, description: 'root password: [redacted]' }), null);
  });

  it('never contains the root password of a container', () => {
    const source = {
      type: 'ostemplate' as const,
      volume: 'local:vztmpl/a.tar.xz',
      size_bytes: null,
      nodes: [],
    };
    const guest = {
      kind: 'lxc',
      source,
      template: null,
      name: 'a',
      password: 'hunter22',
    } as const;
    const node = {
      value: 'pve1',
      detail: null,
      hasWarning: false,
      unavailableReason: null,
      storage: 'nas',
      storages: [],
      bridges: ['lan'],
      architecture: null,
      disk_format: null,
      tpm_format: null,
    };
    const text = save(creationEntry({ guest, vmid: 140, node, nodes: [node] }));
    assert.ok(parse(text) !== null && !text?.includes('hunter22'));
  });

  it('gives only a Windows installer the defaults for Windows', () => {
    const systemOf = (name: string) => guessSystem(`local:iso/${name}.iso`);
    for (const name of ['Win11_24H2', 'en-us_windows_server_2022', 'SERVER_EVAL_x64'])
      assert.equal(systemOf(name), 'windows', name);
    for (const name of ['virtio-win-0.1', 'darwin9', 'ubuntu-live-server'])
      assert.equal(systemOf(name), 'linux', name);
  });
});
