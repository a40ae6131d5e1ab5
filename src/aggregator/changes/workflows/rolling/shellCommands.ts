/** Root shell commands that the user runs on a node when a rolling update cannot perform a step through the API. */

export const upgradeCommand = 'apt update && apt dist-upgrade';
export const rebootCommand = 'systemctl reboot';

export function nooutCommand(action: 'set' | 'unset'): string {
  return `ceph osd ${action} noout`;
}
