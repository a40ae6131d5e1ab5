import { plainText } from '../../../base/text.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { HaResource } from '../../../contract/model/placement.ts';
import { haRequestedStates } from '../../../contract/operate/haOperations.ts';
import { type OperationOn, type OperationOptions, operations } from '../../../contract/operate/operations.ts';
import { describeGroup } from '../../../domain/states/placementStates.ts';
import type { PickItem } from '../../host/prompts.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { requestStateDescriptions, resourceFor } from '../../operations/haImpact.ts';
import { guestsLabel } from '../../operations/operationConfirmation.ts';
import type { FlowContext } from '../flowContext.ts';
import { haCommandMessages } from './haCommandMessages.ts';
import { createOptionsPrompt, type OptionsPrompt } from './optionPrompts.ts';

/** Prompts for the options of operations on HA resources. */

type HaOptionPrompts = Partial<Record<OperationOn<'haResource'>, OptionsPrompt>>;
type Settings = OperationOptions<'change_ha_resource'>;

interface SettingPick extends PickItem {
  readonly key: keyof Settings;
}

/** Returns the option prompt for each HA resource operation. Operations without options are omitted. */
export function haOptionPrompts(context: FlowContext, clusterId: string): HaOptionPrompts {
  const { model } = context;
  const resourceOf = (guest: Guest) => resourceFor(model, clusterId, guest);
  return {
    async add_to_ha(_active, guests) {
      const groups = [...model.index(clusterId).ids.group].flatMap((id) => model.group(id) ?? []);
      if (groups.length === 0) return {};
      const group = await pickGroup(
        context,
        clusterId,
        haCommandMessages.selectGroupForGuests({ guests: guestsLabel(guests) }),
      );
      return group === undefined ? undefined : group === '' ? {} : { group };
    },

    async set_ha_state(_active, guests) {
      const current = guests.length === 1 ? resourceOf(guests[0])?.requestState : null;
      const chosen = await context.host.pick(
        haRequestedStates.map((state) => ({
          label: state,
          description:
            state === current
              ? haCommandMessages.currentState({ description: requestStateDescriptions[state] })
              : requestStateDescriptions[state],
          state,
        })),
        { placeHolder: haCommandMessages.selectState({ guests: guestsLabel(guests) }) },
      );
      return chosen === undefined ? undefined : { state: chosen.state };
    },

    async change_ha_resource(_active, guests) {
      const current = guests.length === 1 ? resourceOf(guests[0]) : undefined;
      const hasGroups = model.index(clusterId).ids.group.size > 0;
      const chosen = await context.host.pick<SettingPick>(
        [
          {
            key: 'max_restart',
            label: haCommandMessages.maxRestart(),
            description: formatOptional(current?.maxRestart),
            detail: haCommandMessages.maxRestartHint(),
          },
          {
            key: 'max_relocate',
            label: haCommandMessages.maxRelocate(),
            description: formatOptional(current?.maxRelocate),
            detail: haCommandMessages.maxRelocateHint(),
          },
          hasGroups
            ? {
                key: 'group',
                label: haCommandMessages.group(),
                description: current?.group ?? '',
                detail: haCommandMessages.groupHint(),
              }
            : {
                key: 'failback',
                label: haCommandMessages.failback(),
                description:
                  current?.failback == null
                    ? ''
                    : current.failback
                      ? haCommandMessages.failbackOn()
                      : haCommandMessages.failbackOff(),
                detail: haCommandMessages.failbackHint(),
              },
          {
            key: 'comment',
            label: haCommandMessages.comment(),
            description: plainText(current?.comment ?? '', 100),
            detail: '',
          },
        ],
        { placeHolder: haCommandMessages.selectSetting({ guests: guestsLabel(guests) }) },
      );
      return chosen === undefined ? undefined : promptForSetting(context, clusterId, chosen.key, current);
    },

    // HA can move a guest to the same nodes as a regular migration.
    migrate_with_ha: createOptionsPrompt(context, 'migrate', operations.migrate_with_ha.title),
    relocate_with_ha: createOptionsPrompt(context, 'migrate', operations.relocate_with_ha.title),
  };
}

async function promptForSetting(
  context: FlowContext,
  clusterId: string,
  key: keyof Settings,
  current: HaResource | undefined,
): Promise<Settings | undefined> {
  switch (key) {
    case 'group': {
      const group = await pickGroup(context, clusterId, haCommandMessages.selectGroup());
      return group === undefined ? undefined : { group };
    }
    case 'failback': {
      const chosen = await context.host.pick(
        [
          {
            label: haCommandMessages.failbackOn(),
            description: haCommandMessages.failbackOnDescription(),
            failback: true,
          },
          {
            label: haCommandMessages.failbackOff(),
            description: haCommandMessages.failbackOffDescription(),
            failback: false,
          },
        ],
        { placeHolder: haCommandMessages.failback() },
      );
      return chosen === undefined ? undefined : { failback: chosen.failback };
    }
    case 'comment': {
      const comment = await context.host.input({
        title: haCommandMessages.comment(),
        value: current?.comment ?? '',
      });
      return comment === undefined ? undefined : { comment: comment.trim() };
    }
    default: {
      const value = await context.host.input({
        title: key === 'max_restart' ? haCommandMessages.maxRestart() : haCommandMessages.maxRelocate(),
        prompt:
          key === 'max_restart' ? haCommandMessages.maxRestartHint() : haCommandMessages.maxRelocateHint(),
        value: formatOptional(key === 'max_restart' ? current?.maxRestart : current?.maxRelocate),
        validateInput: (text) => (/^\d{1,2}$/.test(text.trim()) ? null : haCommandMessages.invalidAttempts()),
      });
      return value === undefined ? undefined : { [key]: Number(value) };
    }
  }
}

/** Prompts for an HA group. Returns `''` for no group. */
async function pickGroup(
  context: FlowContext,
  clusterId: string,
  placeHolder: string,
): Promise<string | undefined> {
  const { model } = context;
  const groups = [...model.index(clusterId).ids.group].flatMap((id) => model.group(id) ?? []);
  if (groups.length === 0) throw new UserFacingError(haCommandMessages.noGroups());
  const chosen = await context.host.pick(
    [
      { label: haCommandMessages.noGroup(), description: haCommandMessages.noGroupDescription(), name: '' },
      ...groups.map((group) => ({
        label: plainText(group.name, 100),
        description: describeGroup(group),
        name: group.name,
      })),
    ],
    { placeHolder },
  );
  return chosen?.name;
}

function formatOptional(value: number | null | undefined): string {
  return value == null ? '' : String(value);
}
