import { compareNatural } from '../../base/text.ts';
import type { PlannedGuest, RecoveryPlan } from '../../contract/operate/recovery.ts';
import { planRowId } from '../../contract/operate/recovery.ts';
import { fieldInputPrefix } from '../../contract/pages/form.ts';
import type { Block, ListRow } from '../../contract/pages/page.ts';
import type { ActionButton, PageAction } from '../../contract/pages/pageElements.ts';
import type { Tone } from '../../contract/stateView.ts';
import { formatGuestLabel } from '../changes/planText.ts';
import type { PlanNotice } from '../forms/form.ts';
import type { FormFields } from '../forms/formFields.ts';
import { buttons, text } from '../pages/blocks.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { guestField } from './recoveryFields.ts';
import {
  backupText,
  groupFindings,
  placeText,
  rootStepsOf,
  statusWithDoubt,
  withoutRowDoubts,
} from './recoveryText.ts';
import { recoveryViewMessages as messages } from './recoveryViewMessages.ts';

const tones: Readonly<Record<PlannedGuest['status'], Tone>> = {
  ready: 'ok',
  standby: 'neutral',
  blocked: 'fail',
  skipped: 'off',
  recovered: 'ok',
  unknown: 'unknown',
};

const maxNames = 3;
/** The input of Select All and Select None. */
const skipAllInput = 'skip_all';

function copy(label: string, command: string): ActionButton {
  return { label, action: { kind: 'copy', text: command } };
}

/** Returns the commands of a step for `root`, with a button that copies them. */
export function commandBlocks(commands: readonly string[]): Block[] {
  return [
    {
      kind: 'section',
      title: messages.showCommands(),
      isCollapsed: true,
      blocks: commands.map((code) => text([{ code }])),
    },
    buttons(copy(messages.copyCommands(), `${commands.join('\n')}\n`)),
  ];
}

/** Returns the steps for `root` and the guests' findings, each once and with its commands. */
export function guestNotices(plan: RecoveryPlan): PlanNotice[] {
  const steps = rootStepsOf(plan).map(({ text: instruction, commands }): PlanNotice => {
    return { tone: 'warn', text: instruction, blocks: commands.length === 0 ? [] : commandBlocks(commands) };
  });
  const findings = groupFindings(withoutRowDoubts(plan), maxNames).map(
    ({ verdict, message, commands = [] }): PlanNotice => {
      const label = (index: number): string =>
        commands.length === 1 ? messages.copyCommand() : messages.copyNumbered({ number: index + 1 });
      return {
        // A blocked guest does not prevent the recovery of the others.
        tone: verdict === 'permitted' ? 'neutral' : 'warn',
        text: message,
        blocks: commands.map((command, index) => buttons(copy(label(index), command))),
      };
    },
  );
  return [...steps, ...findings];
}

/** Returns the values that Select All or Select None sets; `undefined` for any other input. */
export function expandSelection(
  guests: readonly PlannedGuest[],
  name: string,
  value: string,
): Record<string, string> | undefined {
  if (name !== skipAllInput) return undefined;
  return Object.fromEntries(guests.map((guest) => [`${planRowId(guest)}.skip`, value]));
}

/** Lays out what a plan proposes for each guest. The checkboxes show a change before it has been planned. */
export function plannedGuestBlocks(guests: readonly PlannedGuest[], fields: FormFields): Block[] {
  if (guests.length === 0) return [];
  return [
    text([
      { strong: messages.guestCount({ count: guests.length }) },
      ' · ',
      { link: messages.selectAll(), action: setField(skipAllInput, false) },
      ' · ',
      { link: messages.selectNone(), action: setField(skipAllInput, true) },
    ]),
    {
      kind: 'list',
      caption: messages.guestCount({ count: guests.length }),
      isDense: true,
      columns: [
        { title: commonMessages.guest() },
        { title: messages.status() },
        { title: messages.backup(), isTitleRequired: true },
        { title: messages.place() },
        { title: messages.storage() },
        { title: messages.start(), isTitleRequired: true },
      ],
      // In the plan's start order, a row would move away when its checkbox changes.
      rows: guests
        .toSorted((a, b) => compareNatural(planRowId(a), planRowId(b)))
        .map((guest) => guestRow(guest, fields)),
    },
  ];
}

function setField(name: string, value: string | boolean): PageAction {
  return { kind: 'input', name: fieldInputPrefix + name, value: String(value) };
}

function guestRow(guest: PlannedGuest, fields: FormFields): ListRow {
  const { status, findings } = guest;
  const id = planRowId(guest);
  const named = { guest: formatGuestLabel(guest) };
  const isCleared = fields.chosen(`${id}.skip`) === 'true';
  // A guest that the plan itself leaves out is included once the user chooses whether it starts.
  const isLeftOut = !isCleared && status === 'skipped' && guest.chosen?.skip !== true;
  const toggle = isLeftOut ? setField(`${id}.start`, false) : setField(`${id}.skip`, !isCleared);
  const starts = (fields.chosen(`${id}.start`) || String(guest.start)) === 'true';
  const canStart = !isCleared && !guest.is_template && status !== 'skipped' && status !== 'recovered';
  const hasWarning = tones[status] === 'ok' && findings.some(({ verdict }) => verdict !== 'permitted');
  const hint = findings.map(({ message }) => message).join(' ');
  return {
    id,
    cells: [
      [
        { checkbox: messages.include(named), isChecked: !isCleared && !isLeftOut, action: toggle },
        { link: named.guest, accessibleLabel: messages.changeNamed(named), action: setField(guestField, id) },
      ],
      [{ coloredText: statusWithDoubt(guest), tone: hasWarning ? 'warn' : tones[status], hint }],
      backupText(guest) ?? '',
      placeText(guest) ?? '',
      guest.storage ?? '',
      canStart
        ? [
            {
              checkbox: messages.startNamed(named),
              isChecked: starts,
              action: setField(`${id}.start`, !starts),
            },
          ]
        : '',
    ],
  };
}
