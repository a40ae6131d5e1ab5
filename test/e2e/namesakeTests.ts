import assert from 'node:assert/strict';
import { quorumStateMessages } from '../../src/domain/states/quorumStateMessages.ts';
import { labelMessages } from '../../src/domain/text/labelMessages.ts';
import type { Simulator } from '../../src/simulator/simulator.ts';
import { changeTextMessages } from '../../src/ui/changes/changeTextMessages.ts';
import { planPageMessages } from '../../src/ui/plans/planPageMessages.ts';
import { inOrder } from '../support/expectedTexts.ts';
import { messagePattern } from '../support/messagePattern.ts';
import type { Workbench } from './support/workbench.ts';

const demoLab = `lab (${labelMessages.demoCluster()})`;

/** Defines the tests of the demo next to a cluster with the same name. They need a connection to a cluster `lab`. */
export function describeNamesakes(getParts: () => { workbench: Workbench; simulator: Simulator }): void {
  describe('next to the demo, which has a cluster with the same name', () => {
    let simulator: Simulator;
    let workbench: Workbench;

    before(async () => {
      ({ workbench, simulator } = getParts());
      await workbench.runCommand('Proxbox: Try the Demo');
      for (const name of [demoLab, 'lab'])
        await workbench
          .tree('Clusters')
          .waitForRow(name, ({ description }) => description.includes(quorumStateMessages.quorate()));
    });

    it('receives the document that was created for it, and is named in the plan, confirmation and run', async () => {
      await planNew(inOrder(demoLab), demoLab);
      await workbench.runCommand('Proxbox: Apply Plan…');
      await workbench.fillInputBox(
        messagePattern(changeTextMessages.applyProtectedTitle, { cluster: demoLab }),
        'lab',
      );
      const run = await workbench.webviewFrame(
        `${planPageMessages.runTitle()}: new.proxbox-intent.yaml → ${demoLab}`,
      );
      await run
        .getByText(planPageMessages.resultApplied({ succeeded: 1, total: 1 }))
        .first()
        .waitFor();
      assert.ok(!simulator.world.cluster('lab').world.guests.has(100));
    });

    it('does not pass its run or its cluster on to the next new document', async () => {
      await workbench.runCommand('View: Close All Editors');
      await workbench.page.getByRole('button', { name: "Don't Save" }).click();
      await planNew(/^\s*lab(?! \()/, 'lab');
    });

    async function planNew(row: RegExp, cluster: string): Promise<void> {
      await workbench.runCommand('Proxbox: New Document');
      await workbench.choose(row);
      const lenses = workbench.page.locator('.codelens-decoration', {
        hasText: planPageMessages.notPlanned(),
      });
      await lenses.waitFor();
      await workbench.runCommand('Proxbox: Plan Changes');
      await workbench.webviewFrame(`${planPageMessages.planTitle()}: new.proxbox-intent.yaml → ${cluster}`);
      await workbench.page
        .locator('.codelens-decoration', { hasText: changeTextMessages.createCount({ count: 1 }) })
        .waitFor();
    }
  });
}
