import { readFileSync } from 'node:fs';
import { decodeConfig } from '../../../base/decodeConfig.ts';
import { CommandError, codeOf } from '../../commandLine.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';

/** Reads a text file, or standard input for `-`. @throws CommandError */
export function readDocument(file: string): string {
  try {
    return decodeConfig(readFileSync(file === '-' ? 0 : file));
  } catch (error) {
    throw new CommandError(messages.fileUnreadable({ file, code: codeOf(error) }));
  }
}
