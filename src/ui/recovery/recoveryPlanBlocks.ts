import { formatBytes } from '../../base/format.ts';
import { fieldInputPrefix } from '../../contract/form.ts';
import type { PlannedGuest, RecoveryPlan } from '../../contract/operate/recovery.ts';
import { planRowId } from '../../contract/operate/recovery.ts';
import type { Block, ListRow } from '../../contract/page.ts';
import type { Tone } from '../../contract/stateView.ts';
import { formatGuestLabel } from '../changes/planText.ts';
import { buttons, lines, section, text } from '../pages/blocks.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { guestField } from './recoveryFields.ts';
import { findingsOf, placeText, takenText } from './recoveryText.ts';
import { recoveryViewMessages as messages } from './recoveryViewMessages.ts';

const tones: Readonly<Record<PlannedGuest['status'], Tone>> = {
  ready: 'ok',
  standby: 'neutral',
  blocked: 'fail',
  skipped: 'off',
  recovered: 'ok',
  unknown: 'unknown',
};

/** Lays out the commands that give the target access to the backups. */
export function attachBlocks({ attach }: RecoveryPlan): Block[] {
  return attach.flatMap(({ text: instruction, commands }) => [
    text(instruction),
    ...(commands.length === 0
      ? []
      : [
          lines(commands.map((code) => [{ code }])),
          buttons({ label: messages.copyCommands(), action: { kind: 'copy', text: commands.join('\n') } }),
        ]),
  ]);
}

/** Lays out what a plan proposes for each guest. */
export function plannedGuestsBlock(plan: RecoveryPlan): Block | null {
  const { guests } = plan;
  const read = findingsOf(plan);
  if (guests.length === 0) return null;
  return section('guests', messages.guests(), {
    kind: 'list',
    caption: messages.guests(),
    isDense: true,
    columns: [
      { title: commonMessages.guest() },
      { title: messages.status() },
      { title: messages.backup() },
      { title: messages.place() },
      { title: messages.storage(), priority: 2 },
      { title: messages.memory(), align: 'end', priority: 3 },
      { title: messages.notes(), isWrapped: true },
    ],
    rows: guests.map((guest) => guestRow(guest, read(guest))),
  });
}

function guestRow(guest: PlannedGuest, findings: readonly string[]): ListRow {
  const id = planRowId(guest);
  const label = formatGuestLabel(guest);
  const action = { kind: 'input', name: fieldInputPrefix + guestField, value: id } as const;
  const hasWarning =
    guest.status === 'ready' && guest.findings.some(({ verdict }) => verdict !== 'permitted');
  return {
    id,
    ...(guest.status === 'blocked' && { tone: 'fail' }),
    cells: [
      [{ link: label, accessibleLabel: messages.changeNamed({ guest: label }), action }],
      [{ coloredText: guest.status_text, tone: hasWarning ? 'warn' : tones[guest.status] }],
      takenText(guest) ?? '',
      placeText(guest) ?? '',
      guest.storage ?? '',
      guest.memory_bytes === null ? '' : formatBytes(guest.memory_bytes),
      [...findings.map((message) => `${message} `), { muted: guest.settings.join(', ') }],
    ],
  };
}
