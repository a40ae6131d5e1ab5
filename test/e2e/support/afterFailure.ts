import type { Workbench } from './workbench.ts';

/**
 * Adds a hook to the current suite. After a failed test, it saves a screenshot and closes the menus, lists and dialogs
 * that would intercept the clicks of the next test.
 */
export function cleanUpAfterFailure(workbench: () => Workbench): void {
  afterEach(async function () {
    if (this.currentTest?.state !== 'failed') return;
    await workbench().screenshot(`failed-${this.currentTest.title.replaceAll(/\W+/g, '-').slice(0, 80)}`);
    for (let open = 0; open < 3; open += 1) await workbench().page.keyboard.press('Escape');
  });
}
