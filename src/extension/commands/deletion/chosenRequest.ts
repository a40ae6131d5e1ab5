import * as z from 'zod';
import type { IntentClient } from '../../../client/intentClient.ts';
import type { DeletionRequest } from '../../../contract/intent/deletionRequest.ts';
import type { DeletionAddress } from '../../../ui/approvals/deletionRows.ts';
import { allowanceOf, deletionState } from '../../../ui/changes/deletionStates.ts';
import { asShown, guestLabel } from '../../../ui/changes/guestLabel.ts';
import { intentSentence } from '../../../ui/changes/intentErrors.ts';
import { wordsOf } from '../../../ui/changes/requestWords.ts';
import type { WriteViews } from '../../deletion/writeViews.ts';
import { chooseOne } from '../../pick.ts';
import { OperatorError, rowIdOf } from '../commandRegistry.ts';

const addressSchema = z.object({
  connectionId: z.string().min(1),
  requestId: z.number().int().min(1),
});

export type Verb = 'approve' | 'reject' | 'execute';

/** A request that somebody wants to do something about, as it is now and with its cluster named as on screen. */
export interface Chosen {
  readonly address: DeletionAddress;
  readonly request: DeletionRequest;
}

/** The request as it is now; told why when the person at the keyboard may not do this to it. */
export async function readChosen(views: WriteViews, address: DeletionAddress, verb: Verb): Promise<Chosen> {
  const read = await ask(views, address, (intent) => intent.deletionRequest(address.requestId));
  const request = asShown(views.services.model, address.connectionId, read);
  const allowance = allowanceOf(request, verb);
  if (allowance?.allowed !== true)
    throw new OperatorError(
      `${guestLabel(request)}: ${verb} is off. ${allowance?.message ?? 'The server did not report whether you may.'}`,
    );
  return { address, request };
}

/** Asks the server of a request; rejects with a sentence for the operator. */
export async function ask<T>(
  { services }: WriteViews,
  { connectionId }: DeletionAddress,
  question: (intent: IntentClient) => Promise<T>,
): Promise<T> {
  const active = services.registry.active.get(connectionId);
  if (active === undefined)
    throw new OperatorError('The connection of this request is off. Switch it on first.');
  try {
    return await question(active.intent);
  } catch (error) {
    throw new OperatorError(intentSentence(error, active.setting.name));
  }
}

/** Sends a decision, and shows what came of it; rejects with a sentence for the operator. */
export async function send(
  views: WriteViews,
  { address }: Chosen,
  decide: (intent: IntentClient) => Promise<unknown>,
): Promise<void> {
  try {
    await ask(views, address, decide);
  } finally {
    await views.desk.refresh();
  }
}

/** The request that a command was called on, or one that is picked from those to which it applies. */
export async function chooseAddress(
  views: WriteViews,
  argument: unknown,
  verb: Verb | null,
): Promise<DeletionAddress | undefined> {
  const given = addressOf(argument);
  if (given !== null) return given;
  const items = views.desk.pictures.flatMap(({ connectionId, connectionName, requests }) =>
    requests
      .filter((request) => verb === null || allowanceOf(request, verb)?.allowed === true)
      .map((request) => ({
        label: guestLabel(request),
        description: `${connectionName} · ${wordsOf(request).noun} · ${deletionState(request).label}`,
        address: { connectionId, requestId: request.id },
      })),
  );
  if (items.length === 0)
    throw new OperatorError(
      verb === null ? 'Nothing waits for a second person.' : `There is no request that you may ${verb}.`,
    );
  return (await chooseOne(items, { placeHolder: 'Which request?' }))?.address;
}

/** Pages hand over an address, menus of the view the row, notices its id. */
function addressOf(argument: unknown): DeletionAddress | null {
  const given = addressSchema.safeParse(argument);
  if (given.success) return given.data;
  const [, connectionId, requestId] =
    /^request\/([a-z0-9-]+)\/(\d{1,15})$/.exec(rowIdOf(argument) ?? '') ?? [];
  return connectionId === undefined || requestId === undefined
    ? null
    : { connectionId, requestId: Number(requestId) };
}

/** Requests among the rows that are selected, when several rows are. */
export function selectedAddresses(all: unknown): DeletionAddress[] {
  return Array.isArray(all) ? all.map(addressOf).filter((address) => address !== null) : [];
}
