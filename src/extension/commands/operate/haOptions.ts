import type * as vscode from 'vscode';
import { plainText } from '../../../base/text.ts';
import type { Guest } from '../../../contract/model/guest.ts';
import type { HaResource } from '../../../contract/model/placement.ts';
import type { HaResourceVerb } from '../../../contract/operate/haVerbNames.ts';
import { type HaResourceVerbOptions, haWishes } from '../../../contract/operate/haVerbs.ts';
import type { FleetModel } from '../../../domain/fleet/fleetModel.ts';
import { groupWords } from '../../../domain/states/placementStates.ts';
import { verbWords } from '../../../domain/text/verbWords.ts';
import { changeLabel } from '../../../ui/changes/planWords.ts';
import { resourceFor, wishWords } from '../../../ui/operations/haMeaning.ts';
import { askLine } from '../../messages.ts';
import { chooseOne } from '../../pick.ts';
import { OperatorError } from '../commandRegistry.ts';
import { type AskFor, askForOptions } from './verbOptions.ts';

type Asked = { readonly [Verb in HaResourceVerb]?: AskFor<HaResourceVerbOptions<Verb>> };
type Settings = HaResourceVerbOptions<'change_ha_resource'>;

interface SettingPick extends vscode.QuickPickItem {
  readonly key: keyof Settings;
}

/** Asks for what an order to HA takes besides its guests. Verbs that are not here take nothing. */
export function askForHaOptions(model: FleetModel, clusterId: string): Asked {
  const resourceOf = (guest: Guest) => resourceFor(model, clusterId, guest);
  return {
    async add_to_ha(_active, guests) {
      const groups = [...model.index(clusterId).ids.group].flatMap((id) => model.group(id) ?? []);
      if (groups.length === 0) return {};
      const group = await pickGroup(model, clusterId, `Add ${whom(guests)} to HA in which group?`);
      return group === undefined ? undefined : group === '' ? {} : { group };
    },

    async set_ha_state(_active, guests) {
      const now = guests.length === 1 ? resourceOf(guests[0])?.requestState : null;
      const chosen = await chooseOne(
        haWishes.map((state) => ({
          label: state,
          description: `${state === now ? 'as it is · ' : ''}${wishWords[state]}`,
          state,
        })),
        { placeHolder: `What should HA do with ${whom(guests)}?` },
      );
      return chosen === undefined ? undefined : { state: chosen.state };
    },

    async change_ha_resource(_active, guests) {
      const now = guests.length === 1 ? resourceOf(guests[0]) : undefined;
      const hasGroups = model.index(clusterId).ids.group.size > 0;
      const chosen = await chooseOne<SettingPick>(
        [
          {
            key: 'max_restart',
            label: 'Max restart',
            description: reported(now?.maxRestart),
            detail: restartHint,
          },
          {
            key: 'max_relocate',
            label: 'Max relocate',
            description: reported(now?.maxRelocate),
            detail: relocateHint,
          },
          hasGroups
            ? {
                key: 'group',
                label: 'Group',
                description: now?.group ?? '',
                detail: 'Nodes that it may use.',
              }
            : {
                key: 'failback',
                label: 'Failback',
                description: now?.failback == null ? '' : now.failback ? 'on' : 'off',
                detail: 'Whether it goes back to a better node by itself.',
              },
          { key: 'comment', label: 'Comment', description: plainText(now?.comment ?? '', 100), detail: '' },
        ],
        { placeHolder: `Change which HA setting of ${whom(guests)}?` },
      );
      return chosen === undefined ? undefined : askForSetting(model, clusterId, chosen.key, now);
    },

    migrate_with_ha: askForTarget('migrate_with_ha'),
    relocate_with_ha: askForTarget('relocate_with_ha'),
  };
}

/** HA moves guests to where they may go without it. */
function askForTarget(verb: 'migrate_with_ha' | 'relocate_with_ha'): AskFor<{ readonly target: string }> {
  const ask = askForOptions('migrate', verbWords[verb].title);
  return async (active, guests) => {
    const options = await ask(active, guests);
    return options === undefined ? undefined : { target: String(options.target) };
  };
}

const restartHint = 'How often its node tries to start it before HA takes another node.';
const relocateHint = 'On how many other nodes HA tries it before it gives up.';

async function askForSetting(
  model: FleetModel,
  clusterId: string,
  key: keyof Settings,
  now: HaResource | undefined,
): Promise<Settings | undefined> {
  switch (key) {
    case 'group': {
      const group = await pickGroup(model, clusterId, 'Which group?');
      return group === undefined ? undefined : { group };
    }
    case 'failback': {
      const chosen = await chooseOne(
        [
          { label: 'on', description: 'goes to a better node as soon as there is one', failback: true },
          { label: 'off', description: 'stays where it is until its node fails', failback: false },
        ],
        { placeHolder: 'Failback' },
      );
      return chosen === undefined ? undefined : { failback: chosen.failback };
    }
    case 'comment': {
      const comment = await askLine({ title: 'Comment', value: now?.comment ?? '' });
      return comment === undefined ? undefined : { comment: comment.trim() };
    }
    default: {
      const value = await askLine({
        title: key === 'max_restart' ? 'Max restart' : 'Max relocate',
        prompt: key === 'max_restart' ? restartHint : relocateHint,
        value: reported(key === 'max_restart' ? now?.maxRestart : now?.maxRelocate),
        validateInput: (text) =>
          /^\d{1,2}$/.test(text.trim()) ? null : 'Enter a whole number from 0 to 99.',
      });
      return value === undefined ? undefined : { [key]: Number(value) };
    }
  }
}

/** `''` for no group. */
async function pickGroup(
  model: FleetModel,
  clusterId: string,
  placeHolder: string,
): Promise<string | undefined> {
  const groups = [...model.index(clusterId).ids.group].flatMap((id) => model.group(id) ?? []);
  if (groups.length === 0) throw new OperatorError('This cluster has no HA groups.');
  const chosen = await chooseOne(
    [
      { label: 'No group', description: 'any node', name: '' },
      ...groups.map((group) => ({
        label: plainText(group.name, 100),
        description: groupWords(group),
        name: group.name,
      })),
    ],
    { placeHolder },
  );
  return chosen?.name;
}

function whom([first, ...others]: readonly [Guest, ...Guest[]]): string {
  return others.length === 0 ? changeLabel(first) : `${others.length + 1} guests`;
}

function reported(value: number | null | undefined): string {
  return value == null ? '' : String(value);
}
