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
import { haCommandMessages as messages } from './haCommandMessages.ts';
import { createOptionsPrompt, type OptionsPrompt } from './optionPrompts.ts';

/** Prompts for the options of operations on HA resources. */

type HaOptionPrompts = Partial<Record<OperationOn<'haResource'>, OptionsPrompt>>;

interface SettingPick extends PickItem {
  readonly key: keyof OperationOptions<'change_ha_resource'>;
  /** Resolves to the new value, or to `undefined` on cancel. */
  prompt(): Promise<unknown>;
}

/** Returns the option prompt for each HA resource operation. Operations without options are omitted. */
export function haOptionPrompts(context: FlowContext, clusterId: string): HaOptionPrompts {
  const { model } = context;
  const resourceOf = (guest: Guest) => resourceFor(model, clusterId, guest);
  return {
    async add_to_ha(_active, guests) {
      if (model.index(clusterId).ids.group.size === 0) return {};
      const group = await pickGroup(
        context,
        clusterId,
        messages.selectGroupForGuests({ guests: guestsLabel(guests) }),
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
              ? messages.currentState({ description: requestStateDescriptions[state] })
              : requestStateDescriptions[state],
          state,
        })),
        { placeHolder: messages.selectState({ guests: guestsLabel(guests) }) },
      );
      return chosen === undefined ? undefined : { state: chosen.state };
    },

    async change_ha_resource(_active, guests) {
      const current = guests.length === 1 ? resourceOf(guests[0]) : undefined;
      const chosen = await context.host.pick(settingPicks(context, clusterId, current), {
        placeHolder: messages.selectSetting({ guests: guestsLabel(guests) }),
      });
      const value = await chosen?.prompt();
      return chosen === undefined || value === undefined ? undefined : { [chosen.key]: value };
    },

    // HA can move a guest to the same nodes as a regular migration.
    migrate_with_ha: createOptionsPrompt(context, 'migrate', operations.migrate_with_ha.title),
    relocate_with_ha: createOptionsPrompt(context, 'migrate', operations.relocate_with_ha.title),
  };
}

const failbackChoices = [
  { label: messages.failbackOn(), description: messages.failbackOnDescription(), value: true },
  { label: messages.failbackOff(), description: messages.failbackOffDescription(), value: false },
];

function settingPicks(
  context: FlowContext,
  clusterId: string,
  current: HaResource | undefined,
): SettingPick[] {
  const { host, model } = context;
  const attempts = (key: SettingPick['key'], label: string, detail: string, count?: number | null) => ({
    key,
    label,
    description: String(count ?? ''),
    detail,
    async prompt() {
      const value = await host.input({
        title: label,
        prompt: detail,
        value: String(count ?? ''),
        validateInput: (text) => (/^\d{1,2}$/.test(text.trim()) ? null : messages.invalidAttempts()),
      });
      return value === undefined ? undefined : Number(value);
    },
  });
  return [
    attempts('max_restart', messages.maxRestart(), messages.maxRestartHint(), current?.maxRestart),
    attempts('max_relocate', messages.maxRelocate(), messages.maxRelocateHint(), current?.maxRelocate),
    model.index(clusterId).ids.group.size > 0
      ? {
          key: 'group',
          label: messages.group(),
          description: current?.group ?? '',
          detail: messages.groupHint(),
          prompt: () => pickGroup(context, clusterId, messages.selectGroup()),
        }
      : {
          key: 'failback',
          label: messages.failback(),
          description: failbackChoices.find(({ value }) => value === current?.failback)?.label ?? '',
          detail: messages.failbackHint(),
          prompt: async () => (await host.pick(failbackChoices, { placeHolder: messages.failback() }))?.value,
        },
    {
      key: 'comment',
      label: messages.comment(),
      description: plainText(current?.comment ?? '', 100),
      detail: '',
      prompt: async () =>
        (await host.input({ title: messages.comment(), value: current?.comment ?? '' }))?.trim(),
    },
  ];
}

/** Prompts for an HA group. Returns `''` for no group. */
async function pickGroup(
  context: FlowContext,
  clusterId: string,
  placeHolder: string,
): Promise<string | undefined> {
  const { model } = context;
  const groups = [...model.index(clusterId).ids.group].flatMap((id) => model.group(id) ?? []);
  if (groups.length === 0) throw new UserFacingError(messages.noGroups());
  const chosen = await context.host.pick(
    [
      { label: messages.noGroup(), description: messages.noGroupDescription(), name: '' },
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
