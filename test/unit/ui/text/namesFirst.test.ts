import assert from 'node:assert/strict';
import { guestLabel, guestTitle, withNameFirst } from '../../../../src/contract/guestName.ts';
import { hostWithNamesFirst } from '../../../../src/ui/flows/hostWithNamesFirst.ts';
import type { Host } from '../../../../src/ui/host/host.ts';
import { withNamesFirst } from '../../../../src/ui/text/namesFirst.ts';

const label = 'VM 101 (web-1)';
const title = 'web-1 (VM 101)';

describe('the name of a guest on a screen', () => {
  it('comes first, for any type and length', () => {
    for (const kind of ['qemu', 'lxc', null])
      for (const name of ['web-1', '3cx.example.org', 'a'.repeat(80), null]) {
        const guest = { kind, vmid: 101, name };
        const [before, after] = [guestLabel, guestTitle].map(
          (format) => `${format(guest)}, ${format(guest)}.`,
        );
        assert.equal(withNameFirst(before ?? ''), after);
        assert.equal(withNameFirst(after ?? ''), after);
      }
  });

  it('is not mistaken for other text in parentheses', () => {
    for (const text of ['Backup of VM 100 (qemu)', 'VM 100 (00:00:09)', 'VMID 100 (not in the guest list)'])
      assert.equal(withNameFirst(text), text);
  });

  it('changes no note whose parentheses hold something else than a name', () => {
    const isGuest = (vmid: number, name: string) => vmid === 101 && name === 'web-1';
    assert.deepEqual(withNamesFirst([`Clone of VM 100 (old), like ${label}`], isGuest), [
      `Clone of VM 100 (old), like ${title}`,
    ]);
  });

  it('comes first in texts, but not in what is edited, sent back or quoted', () => {
    const verbatim = {
      action: { kind: 'input', name: 'notes', value: label },
      fields: [{ name: 'notes', value: label, options: [{ value: label }] }],
      facts: [{ value: label, isCode: true }],
      line: [{ code: label }],
    };
    assert.equal(withNamesFirst(verbatim), verbatim);
    assert.deepEqual(withNamesFirst({ ...verbatim, tiles: [{ value: label, detail: [{ muted: label }] }] }), {
      ...verbatim,
      tiles: [{ value: title, detail: [{ muted: title }] }],
    });
  });

  it('comes first in prompts, which return the items and values of their flow', async () => {
    const shown: unknown[] = [];
    const prompts: Pick<Host, 'pick' | 'input' | 'notify'> = {
      async pick([item], options) {
        shown.push(item?.label, options.title);
        return item;
      },
      async input({ prompt, value }) {
        shown.push(prompt);
        return value;
      },
      notify: async (_severity, text) => void shown.push(text),
    };
    const host = hostWithNamesFirst(prompts as Host);
    const item = { label };
    assert.equal(await host.pick([item], { title: label }), item);
    assert.equal(await host.input({ prompt: label, value: label }), label);
    await host.notify('info', label);
    assert.deepEqual(shown, [title, title, title, title]);
  });
});
