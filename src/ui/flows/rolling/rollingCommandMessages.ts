import { defineMessages } from '../../../base/messageCatalog.ts';

/** Prompts and notifications of rolling updates. */
export const rollingCommandMessages = defineMessages('rollingCommand', {
  selectCluster: 'Select the cluster to update',
  selectMode: 'Select what to do on each node. You will see a preview first.',
  selectRun: 'Select a rolling update',
  noRuns: 'There are no recent rolling updates.',
  operation: 'Rolling Update',
  startUpdate: 'Start the rolling update of {cluster}',
  startReboot: 'Start the rolling reboot of {cluster}',
  order: 'The nodes will be processed one at a time, in this order: {nodes}.',
  shutdowns:
    '{count:This guest|These guests} will be shut down until {count:its|their} node is back: {guests}.',
  restarts: '{count:This container|These containers} will restart twice: {guests}.',
  noDowntime: 'No guest downtime is expected.',
  keepEditorOpen: 'Keep this editor open during the run. If you close it, you can resume the run later.',
  startButton: 'Start',
  startWithShutdownButton: 'Start and Allow Shutdowns',
  cancelQuestion: 'Cancel the run on {cluster}?',
  cancelDetail:
    'Operations in progress will finish, and nothing will be reverted. The page will list any flags that are still set and any guests that have not been moved back or restarted.',
  cancelButton: 'Cancel Run',
  skipQuestion: 'Skip this step on {node}?',
  skipDetail: 'The run will continue without completing the step "{step}".',
  skipUpdateDetail:
    'Make sure that no packages are being installed on the node, because it may be rebooted next.',
  skipButton: 'Skip Step',
  manualStep: '{title} is waiting for you to run a command on {node}.',
  ended: '{title}: {state}.',
  terminalName: 'Rolling update: {node}',
  unsafeCommand:
    'The command for {node} was not sent to the terminal because it contains unexpected characters. Review it on the page, and copy it from there.',
});
