import type { Command } from 'commander';
import { isReplicaAction } from '../../../contract/intent/replicaActions.ts';
import { declarationOf, isGuestOperation } from '../../../contract/operate/guest/guestOperations.ts';
import { actsOn, type OperationName, operations } from '../../../contract/operate/operations.ts';
import type { OptionValues } from '../../../contract/operate/optionDeclarations.ts';
import { withAcceptRisk } from '../../acceptRisk.ts';
import { UsageError } from '../../commandLine.ts';
import {
  defineCommand,
  type OperatorCommand,
  withRunOptions,
  withSelfApprove,
} from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { runSteps } from '../common/runSteps.ts';
import { planGuestSteps, resolveGuests } from './guestCommands.ts';
import { addOperationFlags, readOperationFlags, requireValidOptions } from './operationFlags.ts';

/** Creates the command of an operation from its declaration. */
export function operationCommand(operation: OperationName): OperatorCommand {
  const isEdit = operation.startsWith('change_');
  return defineCommand<OptionValues & { readonly acceptRisks?: true }>(
    (command) => {
      addSubjectArgument(command, operation);
      addOperationFlags(command, operation, isEdit);
      if (operations[operation].nodePower === 'off')
        command.option('--accept-risks', messages.outageRisksOption());
      if (operation === 'create_backup_job')
        command.option('--auto-retention', messages.autoRetentionOption());
      if (operation === 'create_backup_job' || isReplicaAction(operation)) withSelfApprove(command);
      return withRunOptions(withAcceptRisk(command).option('--as-root', messages.asRootOption()));
    },
    async (server, args, given) => {
      const { names, options } = readOperationFlags(operation, args, given);
      if (isEdit && Object.keys(options).length === 0) throw new UsageError(messages.nothingToChange());
      // The other subjects are loaded on demand, because they need the fleet model.
      if (actsOn(operation, 'cluster', 'group', 'rule')) {
        const { planHaStep } = await import('./planHaStep.ts');
        return runSteps(server, await planHaStep(server, operation, names[0], options, given), given);
      }
      requireValidOptions(operation, options);
      if (isGuestOperation(operation) || actsOn(operation, 'haResource')) {
        const guests = await resolveGuests(server, names, given.cluster);
        if (operation === 'create_backup_job') {
          const { planNewJob } = await import('./planNewJob.ts');
          return runSteps(server, await planNewJob(server, guests, options, given), given);
        }
        return runSteps(server, planGuestSteps(server, operation, guests, options, given), given);
      }
      const { planNodeSteps } = await import('./planNodeSteps.ts');
      return runSteps(server, await planNodeSteps(server, operation, names, options, given), given);
    },
  );
}

function addSubjectArgument(command: Command, operation: OperationName): void {
  const { subject, isImmediate } = operations[operation];
  const isSingle = isGuestOperation(operation) && declarationOf(operation).singleGuestReason !== undefined;
  if (subject === 'guest' || subject === 'haResource')
    command.argument(isSingle ? '<GUEST>' : '<GUEST...>', messages.guestArgument());
  else if (subject === 'group' || subject === 'rule') command.argument(`<${subject.toUpperCase()}>`);
  else if (subject !== 'cluster') command.argument(isImmediate ? '<NODE...>' : '<NODE>');
}
