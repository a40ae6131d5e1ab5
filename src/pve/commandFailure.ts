/** Finds the cause of a failed command in a task log. Proxmox reports only the command line and its exit code. */

const commandPattern = /command '.*' failed: (exit code \d+)$/;

const errorPattern =
  /\b(?:error|failed|cannot|can't|unable|denied|no space|quota exceeded|unexpected|premature|truncated|corrupt\w*|read-only)\b/i;

/** Lines that only report the consequence of an earlier error. */
const consequencePattern =
  /^(?:TASK ERROR|WARN)|command '|not recoverable|previous errors|Child returned status|Broken pipe|Failed at |rsync error:|Removing |cleanup/i;

const damagedArchivePattern =
  /Unexpected EOF|premature end|unexpected end of file|short vma extent|wrong vma extent|corrupt|checksum|crc error/i;

/** Whether a line of a task log states the cause of a failure. */
export function isCauseLine(line: string): boolean {
  return errorPattern.test(line) && !consequencePattern.test(line);
}

/** Whether an error consists of a command line and its exit code. */
export function isCommandFailure(error: string): boolean {
  return commandPattern.test(error);
}

/** Replaces the command line in an error with the line of output that states the cause, or else with the exit code. */
export function replaceCommand(error: string, causeLine: string | undefined): string {
  return error.replace(
    commandPattern,
    (_, exitCode: string) =>
      causeLine?.replace(/^(?:INFO|ERROR): /, '').trim() ?? `command failed: ${exitCode}`,
  );
}

/** Whether a line from a restore shows that the archive is truncated or corrupt. */
export function indicatesDamagedArchive(line: string): boolean {
  return damagedArchivePattern.test(line) && !line.includes("command '");
}
