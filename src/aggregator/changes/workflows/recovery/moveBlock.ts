import { shellWord } from '../../../../base/shellLine.ts';
import { moveBlockMessages as messages } from './sharedDiskMessages.ts';

/** Builds the block with which `root` moves the configurations of an offline node's guests. */

/** One guest of the block. */
export interface BlockGuest {
  readonly kind: 'qemu' | 'lxc';
  readonly vmid: number;
  readonly target: string;
  /** A text that only its configuration has, such as its UUID. */
  readonly mark: string;
  /** The shared storages that its disks may be on. */
  readonly storages: readonly string[];
}

export interface MoveBlock {
  /** The cluster's name in Corosync. */
  readonly cluster: string;
  readonly node: string;
  /** When the user confirmed that the node is off, in epoch seconds of the cluster's clock. */
  readonly confirmedAtSeconds: number;
  readonly guests: readonly BlockGuest[];
}

const delimiter = 'PROXBOX';

/**
 * Returns the lines of the block. It runs in a shell of its own, and moves nothing unless every check has passed. A guest
 * that is already on its target is skipped. The LRM of an online node rewrites `lrm_status` every few seconds, even
 * without HA, which shows a node that has come and gone since the confirmation.
 */
export function moveBlock({ cluster, node, confirmedAtSeconds, guests }: MoveBlock): string[] {
  const stop = (text: string): string => `stop ${shellWord(text)}`;
  const stopAtGuest = (text: string): string => `stop "$2:" ${shellWord(text)}`;
  const rows = guests.map(({ kind, vmid, target, mark, storages }) =>
    [kind === 'lxc' ? 'lxc' : 'qemu-server', vmid, target, mark, storages.map(toPattern).join('|')]
      .map(shellWord)
      .join(' '),
  );
  return [
    `bash <<'${delimiter}'`,
    'pve=/etc/pve',
    `cluster=${shellWord(cluster)} node=${shellWord(node)} confirmed=${shellWord(confirmedAtSeconds)}`,
    'guests() {',
    ...rows.map((row) => `  "$1" ${row}`),
    '}',
    `stop() { echo "$*" ${shellWord(messages.nothingMoved())} >&2; exit 1; }`,
    `member() { grep -F "\\"$1\\": { \\"id\\":" "$pve/.members"; }`,
    'check_node() {',
    `  grep -qF "\\"cluster\\": { \\"name\\": \\"$cluster\\"," "$pve/.members" || ${stop(messages.otherCluster({ cluster }))}`,
    `  grep -q '"quorate": 1 ' "$pve/.members" || ${stop(messages.noQuorum())}`,
    `  member "$node" | grep -q '"online": 0' || ${stop(messages.isMember({ node }))}`,
    '}',
    'check_guest() {',
    '  local file="$pve/nodes/$node/$1/$2.conf"',
    '  [ -e "$file" ] || file="$pve/nodes/$3/$1/$2.conf"',
    `  [ -e "$file" ] || ${stopAtGuest(messages.elsewhere({ node }))}`,
    `  grep -qiF -e "$4" "$file" || ${stopAtGuest(messages.otherGuest())}`,
    `  member "$3" | grep -q '"online": 1' || ${stopAtGuest(messages.targetOffline())}`,
    `  sed '/^\\[/q' "$file" | grep -E '^((ide|sata|scsi|virtio|efidisk|tpmstate|mp|unused|virtiofs)[0-9]+|rootfs):' |`,
    `    grep -qvE "[ ,](file=|volume=)?($5):|[ ,]media=cdrom" && ${stopAtGuest(messages.otherDisks())}`,
    '}',
    'move() {',
    '  [ ! -e "$pve/nodes/$node/$1/$2.conf" ] || mv "$pve/nodes/$node/$1/$2.conf" "$pve/nodes/$3/$1/$2.conf" ||',
    `    { echo "$2:" ${shellWord(messages.moveFailed())} >&2; exit 1; }`,
    '}',
    'check_node',
    `[ "$(stat -c %Y "$pve/nodes/$node/lrm_status" 2>/dev/null || echo 0)" -le "$confirmed" ] ||`,
    `  ${stop(messages.wasBack({ node }))}`,
    'guests check_guest',
    `addresses=$(member "$node" | sed -n 's/.*"ip": "\\([^"]*\\)".*/\\1/p'`,
    `  awk -v n="$node" '$1 == "name:" { m = $2 "" == n } $1 ~ /^ring[0-9]_addr:$/ { a = a $2 "\\n" }`,
    `    /}/ { if (m) printf "%s", a; m = 0; a = "" }' "$pve/corosync.conf")`,
    `[ -n "$addresses" ] || ${stop(messages.noAddress({ node }))}`,
    'while read -r address; do',
    `  reply=$(LC_ALL=C timeout 5 bash -c ': <"/dev/tcp/$0/8006"' "$address" 2>&1) || [[ $reply = *refused* ]] &&`,
    `    ${stop(messages.responds({ node }))}`,
    'done < <(sort -u <<<"$addresses")',
    'check_node',
    'guests move',
    `echo ${shellWord(messages.done())}`,
    delimiter,
  ];
}

/** Of the characters in a storage's name, only the dot has a meaning in a pattern. */
function toPattern(storage: string): string {
  return storage.replaceAll('.', '[.]');
}
