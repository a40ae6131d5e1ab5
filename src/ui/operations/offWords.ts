import { guestOperationNames } from '../../contract/operate/guest/guestVerbs.ts';
import { haResourceOperationNames } from '../../contract/operate/haVerbNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { operationLabels } from '../../domain/text/verbWords.ts';
import { availabilityMessages } from './availabilityMessages.ts';
import type { OperationRejection } from './operateGate.ts';
import { gateOf, type OperationCommand } from './whyOff.ts';

/** Lists the operations that are temporarily disabled for a record, as menu tags and as explanations. */

/** The commands for each kind of record, in the groups that menus can disable as a whole. */
const commandsByRecordKind: Readonly<Record<string, Readonly<Record<string, readonly OperationCommand[]>>>> = {
  guest: { guests: guestOperationNames, ha: [...haResourceOperationNames, 'recover'] },
  ha: { guests: guestOperationNames, ha: [...haResourceOperationNames, 'recover'] },
  node: { nodes: ['reboot_node', 'shut_down_node', 'wake_node'], guests: ['drain'] },
  cluster: { ha: ['arm_ha'] },
  rule: { ha: ['change_ha_rule'] },
  group: { ha: ['change_ha_group'] },
};

interface DisabledCommand {
  readonly command: OperationCommand;
  readonly rejection: OperationRejection;
}

/**
 * Returns the commands that apply to a record but are disabled, by group. `isAll` is set if the whole group is
 * disabled.
 */
function disabledCommands(
  model: FleetModel,
  id: string,
): { readonly group: string; readonly held: readonly DisabledCommand[]; readonly isAll: boolean }[] {
  const gate = gateOf(model, id);
  return Object.entries(commandsByRecordKind[id.slice(0, id.indexOf(':'))] ?? {}).map(([group, commands]) => {
    const fit = commands
      .map((command) => ({ order: command, rejection: gate(command) }))
      .filter(({ rejection }) => rejection?.reason !== 'unfit');
    const held = fit.flatMap(({ order: command, rejection }) => (rejection === null ? [] : [{ order: command, refusal: rejection }]));
    return { group, held, isAll: held.length > 0 && held.length === fit.length };
  });
}

/**
 * Returns the context tags that disable a record's menu items: `off_start` for one command, or `off_guests` for a
 * whole group. A tag such as `why_locked` shows the menu item that explains the reason.
 */
export function offTags(model: FleetModel, id: string): string[] {
  const tags = disabledCommands(model, id).flatMap(({ group, held, isAll }) => [
    ...(isAll ? [`off_${group}`] : held.map(({ command }) => `off_${command}`)),
    ...held.map(({ rejection }) => `why_${rejection.reason}`),
  ]);
  return [...new Set(tags)];
}

/** Explains which commands are disabled for a record and why, with one entry per reason. Empty if none are disabled. */
export function offSentences(model: FleetModel, id: string): string[] {
  const all = disabledCommands(model, id);
  const sentences = new Map<string, string[]>();
  for (const { command, rejection } of all.flatMap(({ held }) => held))
    sentences.set(rejection.sentence, [...(sentences.get(rejection.sentence) ?? []), commandTitle(command)]);
  const isWhole = sentences.size === 1 && all.every(({ isAll }) => isAll);
  return [...sentences].map(([sentence, titles]) =>
    isWhole
      ? availabilityMessages.noneAvailable({ reason: sentence })
      : availabilityMessages.someUnavailable({ commands: titles.join(', '), reason: sentence }),
  );
}

function commandTitle(command: OperationCommand): string {
  if (command === 'drain') return availabilityMessages.drainNode();
  return command === 'recover' ? availabilityMessages.recover() : operationLabels[command].title;
}
