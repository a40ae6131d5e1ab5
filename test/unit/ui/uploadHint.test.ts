import assert from 'node:assert/strict';
import { uploadHint } from '../../../src/ui/flows/uploads/uploadHint.ts';
import { uploadPromptMessages as messages } from '../../../src/ui/flows/uploads/uploadPromptMessages.ts';

describe('the confirmation of an upload', () => {
  for (const [name, content, expected] of [
    ['cloud.img', 'QFI\u00fb', messages.diskAsIso()],
    ['cloud.qcow2', 'QFI\u00fb', null],
    ['installer.img', 'boot', null],
    ['vzdump-lxc-100.tar.zst', 'data', messages.backupAsTemplate()],
    ['debian.tar.zst', 'data', null],
  ] as const)
    it(`has ${expected === null ? 'no' : 'a'} warning for ${name}`, async () => {
      const read = async () => Uint8Array.from(Buffer.from(content, 'latin1'));
      assert.equal(await uploadHint({ name, sizeBytes: content.length, read }, name), expected);
    });
});
