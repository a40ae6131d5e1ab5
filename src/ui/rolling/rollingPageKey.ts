import * as z from 'zod';
import type { RollingPreviewRequest } from '../../contract/rolling/rollingRoutes.ts';
import { parsePageParams } from '../pages/pageParams.ts';
import { rollingPageMessages as messages } from './rollingPageMessages.ts';

/** Builds and parses the key of a rolling update page, which identifies either a preview or a run. */

export const rollingChoiceNames = ['update', 'updateAndReboot', 'reboot'] as const;
export type RollingChoice = (typeof rollingChoiceNames)[number];

/** The kinds of run that a user can choose from. */
export const rollingChoices: Readonly<
  Record<
    RollingChoice,
    {
      readonly label: string;
      readonly detail: string;
      readonly request: Pick<RollingPreviewRequest, 'mode' | 'always_reboot'>;
    }
  >
> = {
  update: { label: messages.modeUpdate(), detail: messages.modeUpdateDetail(), request: { mode: 'update' } },
  updateAndReboot: {
    label: messages.modeUpdateAndReboot(),
    detail: messages.modeUpdateAndRebootDetail(),
    request: { mode: 'update', always_reboot: true },
  },
  reboot: { label: messages.modeReboot(), detail: messages.modeRebootDetail(), request: { mode: 'reboot' } },
};

const runAddressSchema = z.strictObject({ connectionId: z.string(), runUuid: z.string().min(1) });
export type RunAddress = z.infer<typeof runAddressSchema>;

const previewAddressSchema = z.strictObject({
  clusterId: z.string(),
  choice: z.enum(rollingChoiceNames),
  /** The nodes that are selected at first, in their order. */
  nodes: z.array(z.string()).optional(),
});
export type PreviewAddress = z.infer<typeof previewAddressSchema>;

export function runPageKey({ connectionId, runUuid }: RunAddress): string {
  return JSON.stringify({ connectionId, runUuid });
}

export function previewPageKey({ clusterId, choice, nodes }: PreviewAddress): string {
  return JSON.stringify({ clusterId, choice, nodes });
}

/** Returns `null` if the key is invalid. */
export function parseRollingPageKey(pageKey: string): RunAddress | PreviewAddress | null {
  return parsePageParams(pageKey, z.union([runAddressSchema, previewAddressSchema]));
}
