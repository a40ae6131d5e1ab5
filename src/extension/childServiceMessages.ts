import { defineMessages } from '../base/messageCatalog.ts';

/** Startup errors of the extension's child processes: the aggregator, the simulator and the demo host. */
export const childServiceMessages = defineMessages('childService', {
  startTimeout: 'The {name} process did not start within {seconds}s.',
  spawnFailed: 'The {name} process could not be started: {reason}',
  exitedWithCode: 'The {name} process exited with code {code} during startup.',
  killedBySignal: 'The {name} process was terminated by {signal} during startup.',
  exited: 'The {name} process exited during startup.',
  noOutput: 'The {name} process has no standard output.',
  unexpectedOutput: 'The {name} process wrote unexpected output during startup.',
});
