import { excludedOptions } from '../../src/contract/intent/options/excludedOptions.ts';
import { exclusionMessages } from '../../src/contract/intent/options/exclusionMessages.ts';
import { type GuestOption, guestOptions } from '../../src/contract/intent/options/guestOptions.ts';
import { optionRisks } from '../../src/contract/intent/options/optionRisks.ts';
import { deviceOptionTables } from './deviceOptionTables.ts';
import { table } from './markdownTable.ts';

const takesEffect = { running: 'at once', restart: 'at the next start', creation: 'only for a new guest' };

/** Returns the reference page of the option table. */
export function guestOptionsPage(): string[] {
  const head = ['Field', 'Meaning', 'In Proxmox', 'Default', 'Takes effect', 'A plan warns if', 'Privilege'];
  return [
    '# Guest options',
    'An entry of an [intent document](../guide/documents.md) accepts these options when it creates, clones or updates a guest. The default is the value that Proxmox uses if the option is not set. Cloud-init settings are saved at once, and the VM reads them at its next start. Before Proxmox VE 9.3, `VM.Config.Network` is enough for all of them.',
    '## VMs',
    table(head, guestOptions.qemu.filter(({ isRepetition }) => !isRepetition).map(toRow)),
    '## Containers',
    table(head, guestOptions.lxc.map(toRow)),
    ...deviceOptionTables(),
    '## Settings that are not options',
    table(
      ['In Proxmox', 'Reason'],
      Object.entries(excludedOptions).map(([reason, names]) => [
        `\`${names.replaceAll(' ', '`, `')}\``,
        exclusionMessages[reason as keyof typeof excludedOptions](),
      ]),
    ),
  ];
}

function toRow(option: GuestOption): string[] {
  const code = (text: string): string => (text === '' ? '' : `\`${text}\``);
  const { key, part, isMainPart, rootPrivilege } = option;
  const privileges = option.privileges.map(code).join(' or ');
  return [
    [option.field, option.lastKey ?? []].flat().map(code).join(' to '),
    option.reset === 'explicit'
      ? `${option.description} Kept if a complete entry omits it.`
      : option.description,
    part === undefined || isMainPart === true ? code(key) : `${code(part)} in ${code(key)}`,
    code(Array.isArray(option.default) ? `[${option.default.join(', ')}]` : String(option.default ?? '')),
    takesEffect[option.applies],
    option.risks.map((risk) => optionRisks[risk]).join(', or '),
    rootPrivilege === undefined ? privileges : `${privileges}, and ${code(rootPrivilege)} on \`/\``,
  ];
}
