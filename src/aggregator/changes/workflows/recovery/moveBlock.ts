import { safeLinePattern, shellWord } from '../../../../base/shellLine.ts';
import { bootOffScript } from '../../../../domain/backups/guestCommands.ts';
import { moveBlockMessages as messages } from './sharedDiskMessages.ts';

/** Builds the block with which `root` moves the configurations of an offline node's guests. */

/** A guest of the offline node. */
interface MarkedGuest {
  readonly kind: 'qemu' | 'lxc';
  readonly vmid: number;
  /** A text that only its current settings have, such as its UUID. */
  readonly mark: string;
}

/** A guest that the block moves. */
export interface BlockGuest extends MarkedGuest {
  readonly target: string;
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
  /** The guests that the run restores elsewhere. The block turns off their Start at boot. */
  readonly originals: readonly MarkedGuest[];
}

const delimiter = 'PROXBOX';

/**
 * Returns the lines of the block. It runs in a shell of its own, and moves nothing unless every check has passed. A guest
 * that is already on its target is skipped. The LRM of an online node rewrites `lrm_status` every few seconds, even
 * without HA, which shows a node that has come and gone since the confirmation.
 *
 * Returns `null` if a value has a control character, because a line break could end the here-document.
 */
export function moveBlock({
  cluster,
  node,
  confirmedAtSeconds,
  guests,
  originals,
}: MoveBlock): string[] | null {
  const values = [
    cluster,
    node,
    ...guests.flatMap(({ target, storages }) => [target, ...storages]),
    ...[...guests, ...originals].map(({ mark }) => mark),
  ];
  if (!values.every((value) => safeLinePattern.test(value))) return null;
  const stop = (text: string): string => `stop ${shellWord(text)}`;
  const stopAtGuest = (text: string): string => `stop "$2:" ${shellWord(text)}`;
  const rows = guests.map(({ kind, vmid, target, mark, storages }) =>
    [folderOf(kind), vmid, target, mark, storages.map(toPattern).join('|')].map(shellWord).join(' '),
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
    `settings() { sed -e '/^\\[/,$d' -e '/^#/d' -e '/^description:/d' "$1"; }`,
    'check_node() {',
    `  grep -qF "\\"cluster\\": { \\"name\\": \\"$cluster\\"," "$pve/.members" || ${stop(messages.otherCluster({ cluster }))}`,
    `  grep -q '"quorate": 1 ' "$pve/.members" || ${stop(messages.noQuorum())}`,
    `  member "$node" | grep -q '"online": 0' || ${stop(messages.isMember({ node }))}`,
    '}',
    'check_guest() {',
    '  local file="$pve/nodes/$node/$1/$2.conf"',
    '  [ -e "$file" ] || file="$pve/nodes/$3/$1/$2.conf"',
    `  [ -e "$file" ] || ${stopAtGuest(messages.elsewhere({ node }))}`,
    `  settings "$file" | grep -qiwF -e "$4" || ${stopAtGuest(messages.otherGuest())}`,
    `  member "$3" | grep -q '"online": 1' || ${stopAtGuest(messages.targetOffline())}`,
    `  settings "$file" | grep -E '^((ide|sata|scsi|virtio|efidisk|tpmstate|mp|unused|virtiofs)[0-9]+|rootfs):' |`,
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
    ...keepOffLines(originals),
    'guests move',
    `echo ${shellWord(messages.done())}`,
    delimiter,
  ];
}

/** The run continues once the files have moved, so this comes first. Another guest with an original's VMID is left alone. */
function keepOffLines(originals: readonly MarkedGuest[]): string[] {
  if (originals.length === 0) return [];
  return [
    'keep_off() {',
    '  local file="$pve/nodes/$node/$1/$2.conf"',
    '  [ -e "$file" ] || return 0',
    `  settings "$file" | grep -qiwF -e "$3" || { echo "$2:" ${shellWord(messages.otherOriginal())} >&2; return 0; }`,
    `  ${bootOffScript} "$file" || stop "$2:" ${shellWord(messages.keepOffFailed())}`,
    '}',
    ...originals.map(({ kind, vmid, mark }) => `keep_off ${folderOf(kind)} ${vmid} ${shellWord(mark)}`),
  ];
}

function folderOf(kind: MarkedGuest['kind']): string {
  return kind === 'lxc' ? 'lxc' : 'qemu-server';
}

/** Of the characters in a storage's name, only the dot has a meaning in a pattern. */
function toPattern(storage: string): string {
  return storage.replaceAll('.', '[.]');
}
