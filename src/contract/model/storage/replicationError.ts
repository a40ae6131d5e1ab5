import { plainText } from '../../../base/text.ts';

/** Returns a job's error on one line, without the options of `ssh`. A long one loses its middle, because the cause is last. */
export function formatReplicationError(error: string): string {
  const line = error
    .replace(/ -e none| -o '[^']{0,200}'/g, '')
    .trim()
    .replace(/\.?\r?\n/g, '. ');
  return plainText(line.length > 300 ? `${line.slice(0, 120)} … ${line.slice(-170)}` : line);
}
