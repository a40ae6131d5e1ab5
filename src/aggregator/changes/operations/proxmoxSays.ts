/** Proxmox's error when a backup without pruning would exceed the retention of its storage. */
export const backupLimit = /There is a max backup limit/;

/** What somebody can do about errors of Proxmox that do not say so. */
const nextSteps: readonly (readonly [RegExp, string])[] = [
  [/^can't lock file '.*lock-\d+\.conf'/, 'Another task is at work on the guest: wait until that has ended.'],
  [
    backupLimit,
    'No backup was deleted. Delete an old one in Proxmox, choose another storage, or make a protected backup, which the limit does not count.',
  ],
  [/Wide character/, 'Proxmox cannot store some characters in this comment. Use ASCII letters.'],
  [
    /^No wake on LAN MAC address defined/,
    'Enter it in Proxmox among the options of the node, or press its power button.',
  ],
];

/** An error as Proxmox words it, with the next step where one is known: "Proxmox: got timeout." */
export function proxmoxSays(error: string): string {
  const said = `Proxmox: ${error.replace(/(?<![.!\s])[.!\s]+$/, '')}.`;
  const step = nextSteps.find(([form]) => form.test(error))?.[1];
  return step === undefined ? said : `${said} ${step}`;
}
