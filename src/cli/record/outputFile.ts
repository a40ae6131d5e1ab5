import { randomBytes } from 'node:crypto';
import { existsSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { cliMessages } from '../cliMessages.ts';
import { CommandError, codeOf } from '../commandLine.ts';
import { recordMessages } from './recordMessages.ts';

/**
 * Checks now that a file can be written later, and returns the function that writes it. A file that may be replaced
 * stays intact until the new one is complete.
 *
 * @throws CommandError
 */
export function prepareOutputFile(file: string, mayReplace: boolean): (text: string) => void {
  const partialFile = `${file}.${randomBytes(4).toString('hex')}.partial`;
  const write = (text: string, finish?: () => void): void => {
    if (existsSync(file) && !statSync(file).isFile())
      throw new CommandError(recordMessages.outputNotAFile({ file }));
    if (existsSync(file) && !mayReplace) throw new CommandError(recordMessages.outputExists({ file }));
    try {
      writeFileSync(partialFile, text, { flag: 'wx', mode: 0o600 });
      finish?.();
    } catch (error) {
      throw new CommandError(cliMessages.cannotCreate({ file, code: codeOf(error) }));
    } finally {
      if (existsSync(partialFile)) rmSync(partialFile);
    }
  };
  write('\n');
  return (text) => write(text, () => renameSync(partialFile, file));
}
