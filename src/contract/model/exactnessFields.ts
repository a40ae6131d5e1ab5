import * as z from 'zod';
import { lenientRows } from '../schemas/lenient.ts';
import { wireName } from '../wireNames.ts';

/** Returns the fields that say how far a prediction can be trusted. */
export function exactnessFields() {
  return {
    isExact: z
      .boolean()
      .catch(false)
      .default(false)
      .describe('True if HA uses the basic or static scheduler and every input was reported.'),
    missingInputs: wireName('unknowns', lenientRows(z.string())).describe(
      'One sentence for each missing input.',
    ),
  };
}
