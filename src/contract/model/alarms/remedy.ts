import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientRows, lenientText, openEnum } from '../../schemas/lenient.ts';

/** A way to fix the problem of an alarm or an attention item. */
export const remedySchema = lazyObject(() => ({
  type: openEnum(['operation', 'command', 'rootCommand']).describe(
    '`operation`: Proxbox makes the change. `command`: `root` runs a command on `node`. `rootCommand`: `proxbox` checks an operation, and prints its command for `root`.',
  ),
  title: z.string().describe('What it does, such as `Start`.'),
  command: lenientText.describe(
    'The command line: that of `proxbox` for an operation. A word in capitals is a value to choose. `null` if `proxbox` has no such command.',
  ),
  advice: z
    .string()
    .optional()
    .catch(undefined)
    .describe(
      'What to consider before running the command, such as the data that it deletes. Show it with the command.',
    ),
  node: lenientText.describe('The node that it acts on, if it does not act on guests.'),
  verb: lenientText.describe('The operation, as in a step of `POST /operate`.'),
  replaces: z
    .string()
    .optional()
    .catch(undefined)
    .describe('For `rootCommand`: the operation, as in a step of `POST /operate/root-command`.'),
  followUp: z
    .string()
    .optional()
    .catch(undefined)
    .describe('The operation to run on the same guests afterward.'),
  vmids: lenientRows(z.number()).describe('The guests that the operation acts on.'),
  options: z
    .record(z.string(), z.string())
    .catch({})
    .describe('The options of the operation that are known.'),
}));
export type Remedy = z.infer<typeof remedySchema>;

/** The field that lists the remedies of a problem. */
export const remediesField = () =>
  z
    .array(remedySchema)
    .optional()
    .catch(undefined)
    .describe(
      'The ways to fix it, the best first. Empty if none can work now. Omitted if the fix is a step outside the software, and for an alarm that is an advisory without any.',
    );
