import { declarationOf, guestOperationNames } from '../../contract/operate/guest/guestOperations.ts';
import {
  haResourceOperationNames,
  nodePowerOperationNames,
  operations,
} from '../../contract/operate/operations.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { availabilityOf, type OperationCommand } from './availability.ts';
import { availabilityMessages } from './availabilityMessages.ts';
import type { OperationRejection } from './operationChecks.ts';

/** Lists the operations that are temporarily disabled for a record, as menu tags and as explanations. */

/** Jobs are not edited from a menu, and their optional role would add an explanation to every guest's menu. */
const menuOperations = guestOperationNames.filter(
  (operation) => declarationOf(operation).permission !== 'manage_jobs',
);

/** The commands for each kind of record, in the groups that menus can disable as a whole. */
const commandsByRecordKind: Readonly<Record<string, Readonly<Record<string, readonly OperationCommand[]>>>> =
  {
    guest: { guests: menuOperations, ha: [...haResourceOperationNames, 'recover'] },
    ha: { guests: menuOperations, ha: [...haResourceOperationNames, 'recover'] },
    node: { nodes: nodePowerOperationNames, guests: ['drain'] },
    cluster: { ha: ['arm_ha'] },
    rule: { ha: ['change_ha_rule'] },
    group: { ha: ['change_ha_group'] },
  };

interface DisabledCommand {
  readonly command: OperationCommand;
  readonly rejection: OperationRejection;
}

/**
 * Returns the commands that apply to a record but are disabled, by group. `isGroupDisabled` is set if the whole group is
 * disabled.
 */
function disabledCommands(
  model: FleetModel,
  id: string,
): {
  readonly group: string;
  readonly disabled: readonly DisabledCommand[];
  readonly isGroupDisabled: boolean;
}[] {
  const check = availabilityOf(model, id);
  return Object.entries(commandsByRecordKind[id.slice(0, id.indexOf(':'))] ?? {}).map(([group, commands]) => {
    const applicable = commands
      .map((command) => ({ command, rejection: check(command) }))
      .filter(({ rejection }) => rejection?.reason !== 'notApplicable');
    const disabled = applicable.flatMap(({ command, rejection }) =>
      rejection === null ? [] : [{ command, rejection }],
    );
    return { group, disabled, isGroupDisabled: disabled.length > 0 && disabled.length === applicable.length };
  });
}

/**
 * Returns the context tags that disable a record's menu items: `disabled_start` for one command, or `disabled_guests` for a
 * whole group. A tag such as `reason_locked` shows the menu item that explains the reason.
 */
export function disabledTags(model: FleetModel, id: string): string[] {
  const tags = disabledCommands(model, id).flatMap(({ group, disabled, isGroupDisabled }) => [
    ...(isGroupDisabled ? [`disabled_${group}`] : disabled.map(({ command }) => `disabled_${command}`)),
    ...disabled.map(({ rejection }) => `reason_${rejection.reason}`),
  ]);
  return [...new Set(tags)];
}

/** Explains which commands are disabled for a record and why, with one entry per reason. Empty if none are disabled. */
export function disabledReasons(model: FleetModel, id: string): string[] {
  const groups = disabledCommands(model, id);
  const titlesByReason = new Map<string, string[]>();
  for (const { command, rejection } of groups.flatMap(({ disabled }) => disabled))
    titlesByReason.set(rejection.text, [
      ...(titlesByReason.get(rejection.text) ?? []),
      commandTitle(command),
    ]);
  const isFullyDisabled = titlesByReason.size === 1 && groups.every(({ isGroupDisabled }) => isGroupDisabled);
  return [...titlesByReason].map(([text, titles]) =>
    isFullyDisabled
      ? availabilityMessages.noneAvailable({ reason: text })
      : availabilityMessages.someUnavailable({ commands: titles.join(', '), reason: text }),
  );
}

function commandTitle(command: OperationCommand): string {
  if (command === 'drain') return availabilityMessages.drainNode();
  return command === 'recover' ? availabilityMessages.recover() : operations[command].title;
}
