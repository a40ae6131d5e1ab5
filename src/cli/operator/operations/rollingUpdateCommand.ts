import { createRollingCommand, rollingActions } from '../../rolling/rollingArguments.ts';
import { runRollingUpdateCommand } from '../../rolling/rollingCommand.ts';
import type { OperatorCommand } from '../common/operatorCommand.ts';

/** `proxbox rolling-update`, which the aggregator's program also has. */
export const rollingUpdateCommand: OperatorCommand = {
  actions: rollingActions,
  declare: () => createRollingCommand('proxbox'),
  run: (args) => runRollingUpdateCommand(args, 'proxbox'),
};
