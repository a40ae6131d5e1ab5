import { redactText } from '../../../base/redact.ts';
import { plainText } from '../../../base/text.ts';
import { hardwareDiscoveryMessages } from './hardwareDiscoveryMessages.ts';
import type { RunCommand } from './sshSession.ts';

/** Reads a node's serial number, model and network interfaces with read-only shell commands. */

/** A physical network interface. Values are `null` if not reported. */
export interface NicInfo {
  readonly name: string;
  readonly mac: string;
  /** `null` when ethtool could not be run. */
  readonly link: {
    /** Whole Gbit/s, rounded down. */
    readonly speedGbps: number | null;
    readonly duplex: string | null;
    readonly isUp: boolean | null;
  } | null;
}

/** A node's hardware. Values are `null` if not reported. */
export interface HardwareInfo {
  readonly serial: string | null;
  readonly manufacturer: string | null;
  readonly product: string | null;
  readonly nics: readonly NicInfo[];
  /** One message for each command that failed. */
  readonly errors: readonly string[];
}

/** Placeholders that firmware reports for fields that the vendor left empty. */
const placeholderPattern =
  /^(not specified|not applicable|none|n\/a|default string|to be filled by o\.e\.m\.|system (serial number|manufacturer|product name)|chassis serial number|0+|0123456789)$/i;

/** Interface names become part of a command line, so only these characters are accepted. */
const linkLinePattern = /^\d+: ([A-Za-z0-9][\w.-]{0,14}): .*\blink\/ether ((?:[\da-f]{2}:){5}[\da-f]{2})/;

/**
 * Reads a node's hardware with the read-only commands `dmidecode -t 1`, `dmidecode -t 3`, `ip -o link show` and
 * `ethtool NAME`.
 *
 * @param nicNames the interfaces to inspect
 */
export async function readHardware(
  run: RunCommand,
  { usesSudo, nicNames }: { readonly usesSudo: boolean; readonly nicNames: readonly string[] },
): Promise<HardwareInfo> {
  const errors = new Map<string, string>();
  // Try the bare command first, because the plugin's SSH forced command accepts nothing else. Then retry with sudo or
  // /usr/sbin/.
  const runWithFallback = async (command: string, prefix: string): Promise<string | null> => {
    const plain = await run(command);
    const result = plain.isSuccess ? plain : await run(`${prefix}${command}`);
    if (result.isSuccess) return result.stdout;
    const reason = plainText(redactText(result.stderr.trim() || plain.stderr.trim()), 150);
    errors.set(
      command.split(' ', 1)[0] ?? '',
      reason === ''
        ? hardwareDiscoveryMessages.commandFailed({ command })
        : hardwareDiscoveryMessages.commandFailedWithReason({ command, reason }),
    );
    return null;
  };
  const rootPrefix = usesSudo ? 'sudo -n ' : '/usr/sbin/';
  const system = await runWithFallback('dmidecode -t 1', rootPrefix);
  const chassis = await runWithFallback('dmidecode -t 3', rootPrefix);
  const nics: NicInfo[] = [];
  for (const line of ((await runWithFallback('ip -o link show', '/usr/sbin/')) ?? '').split('\n')) {
    const [, name, current] = linkLinePattern.exec(line.slice(0, 1_000)) ?? [];
    if (
      name === undefined ||
      current === undefined ||
      !nicNames.includes(name) ||
      nics.some((nic) => nic.name === name)
    )
      continue;
    // A member of a bond carries the bond's address and reports its own as `permaddr`.
    const mac = /\bpermaddr ((?:[\da-f]{2}:){5}[\da-f]{2})/.exec(line)?.[1] ?? current;
    const settings = await runWithFallback(`ethtool ${name}`, '/usr/sbin/');
    nics.push({ name, mac: mac.toUpperCase(), link: settings === null ? null : parseLink(settings) });
  }
  return {
    serial: fieldValue(chassis, 'Serial Number') ?? fieldValue(system, 'Serial Number'),
    manufacturer: fieldValue(system, 'Manufacturer'),
    product: fieldValue(system, 'Product Name'),
    nics,
    errors: [...errors.values()],
  };
}

function parseLink(ethtool: string): NicInfo['link'] {
  const megabits = /^(\d{1,7})Mb\/s$/.exec(fieldValue(ethtool, 'Speed') ?? '')?.[1];
  const detected = fieldValue(ethtool, 'Link detected');
  return {
    speedGbps: megabits === undefined ? null : Math.floor(Number(megabits) / 1000),
    duplex: /^(full|half)$/.exec(fieldValue(ethtool, 'Duplex')?.toLowerCase() ?? '')?.[0] ?? null,
    isUp: detected === null ? null : detected.startsWith('yes'),
  };
}

/** Returns the value of the first `Name: value` line. */
function fieldValue(output: string | null, name: string): string | null {
  const line = output?.split('\n').find((candidate) => candidate.trimStart().startsWith(`${name}:`));
  const value = plainText(line?.slice(line.indexOf(':') + 1).trim() ?? '', 250);
  return value === '' || placeholderPattern.test(value) ? null : value;
}
