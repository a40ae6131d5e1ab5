import assert from 'node:assert/strict';
import { formatBytes } from '../../../src/base/format.ts';
import { optionChoicesSchema } from '../../../src/contract/operate/optionChoices.ts';
import { localResourceMessages } from '../../../src/ha/localResources/localResourceMessages.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import type { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 0,
  define: (lab) => describe('placement', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, layout, pve, settings } = lab;
  let vm: Guest;
  before(async () => {
    vm = await lab.createVm(layout.nodeA, { machine: 'pc-q35-99.0' });
  });
  after(() => lab.destroy(vm));

  const detailOf = async (option: string, value: string): Promise<string> => {
    const route = `/operate/clusters/${aggregator.cluster}/guests/${vm.vmid}/choices/${option}`;
    const { choices } = parseResponse(optionChoicesSchema, await aggregator.ok('GET', route));
    return choices.find((choice) => choice.value === value)?.detail ?? '';
  };

  it('warns about a target whose QEMU lacks the machine version of a stopped VM', async () => {
    assert.match(
      await detailOf('migrate/target', layout.nodeB),
      messagePattern(localResourceMessages.pinnedMachineTooNew, { required: '99.0' }),
    );
  });

  it('shows the space that Proxmox reports as available', async () => {
    // Other tests write to the storage at the same time.
    await pve.until('the same free space', async () => {
      const { avail } = await pve.get<{ avail: number }>(
        `/nodes/${layout.nodeA}/storage/${settings.backupStorage}/status`,
      );
      return (await detailOf('backup/storage', settings.backupStorage)).includes(formatBytes(avail));
    });
  });
}
