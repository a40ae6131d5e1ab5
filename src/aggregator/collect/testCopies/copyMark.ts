import { testCopyTag } from '../../../contract/model/guests/testCopy.ts';
import { parseNics } from '../../../pve/guestConfig.ts';

/** Recognizes the copy of a test restore by its settings. The tag alone proves nothing, because it can be set and inherited. */

/** Copies from version 0.5.0 have no VMID in their mark. */
const markPattern = /\bTest [\da-f]{24}(?:, VMID (\d+))?/;

/** Returns the text in a copy's notes that ties it to one test and one VMID. */
export function copyMark(stepId: string, vmid: number): string {
  return `Test ${stepId}, VMID ${vmid}`;
}

/** Whether a guest is still as its test left it: marked, disconnected, and not started at boot. */
export function hasCopySettings(vmid: number, settings: Readonly<Record<string, string>>): boolean {
  const mark = markPattern.exec(settings.description ?? '');
  return (
    mark !== null &&
    Number(mark[1] ?? vmid) === vmid &&
    settings.tags?.includes(testCopyTag) === true &&
    settings.onboot !== '1' &&
    parseNics(settings).every(({ isConnected }) => !isConnected)
  );
}
