import assert from 'node:assert/strict';
import { mergeNic } from '../../../../src/aggregator/changes/checks/settings/mergeDevice.ts';

describe('a changed network interface', () => {
  for (const model of ['virtio', 'e1000', 'e1000-82540em', 'e1000-82544gc', 'e1000-82545em'])
    it(`keeps its MAC address as ${model}, and when its model changes`, () => {
      const live = `${model}=BC:24:11:00:00:01,bridge=vmbr0`;
      assert.equal(mergeNic(live, `model=${model}`), live);
      assert.equal(mergeNic(live, 'model=vmxnet3,tag=20'), 'vmxnet3=BC:24:11:00:00:01,bridge=vmbr0,tag=20');
    });
});
