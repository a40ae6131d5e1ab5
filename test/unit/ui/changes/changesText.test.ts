import assert from 'node:assert/strict';
import { changesText } from '../../../../src/ui/plans/changesText.ts';
import { planPageMessages as messages } from '../../../../src/ui/plans/planPageMessages.ts';

const created = (params: Record<string, string>): string =>
  changesText({
    op: 'create',
    changes: Object.entries(params).map(([key, after]) => ({ key, before: null, after })),
  });
const retagged = (before: string | null, after: string | null): string =>
  changesText({ op: 'update', changes: [{ key: 'tags', before, after }] });

describe('the summary of a planned change', () => {
  it('describes a clone without the parameters of its call', () => {
    const clone = { newid: '140', target: 'pve2', template: '900' };
    assert.equal(
      created({ ...clone, full: '1', cores: '2' }),
      `${messages.fullClone({ template: 900 })}, cores 2`,
    );
    assert.equal(created({ ...clone, full: '0' }), messages.linkedClone({ template: 900 }));
  });

  it('names the address of a new network device and the path of a new mount point', () => {
    const text = created({ net1: 'name=eth1,bridge=vmbr0,ip=192.0.2.5/24', mp0: 'local:8,mp=/srv/data' });
    assert.match(text, /192\.0\.2\.5\/24.*\/srv\/data/);
  });

  it('names only the tags that are added or removed', () => {
    assert.equal(
      retagged('infra;old', 'dns;infra'),
      `${messages.addTag({ tag: 'dns' })}, ${messages.removeTag({ tag: 'old' })}`,
    );
    assert.equal(retagged('old', null), messages.removeTag({ tag: 'old' }));
  });

  it('describes new devices in words', () => {
    const text = created({ net0: 'virtio,bridge=vmbr0,tag=7', scsi0: 'nas:32,format=qcow2' });
    assert.match(text, /vmbr0.*7.*32 GiB.*nas/);
    assert.doesNotMatch(text, /=/);
  });

  it('names only the options of a device that change', () => {
    const before = 'virtio=BC:24:11:00:00:01,bridge=vmbr0';
    const text = changesText({ op: 'update', changes: [{ key: 'net0', before, after: `${before},rate=5` }] });
    assert.ok(text.includes('rate=5') && !text.includes('BC:24'), text);
  });

  it('does not hide a change that only reorders tags', () => {
    assert.notEqual(retagged('b;a', 'a;b'), '');
  });
});
