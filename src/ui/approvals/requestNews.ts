import { plural } from '../../base/format.ts';
import { capitalized, plainText } from '../../base/text.ts';
import type { DeletionRequest, DeletionState } from '../../contract/intent/deletionRequest.ts';
import type { Notice, NoticeSettings } from '../../domain/notifications/noticeKinds.ts';
import { linkFree } from '../../domain/notifications/noticeWords.ts';
import { nameOf } from '../../domain/text/actorName.ts';
import type { DeskPicture } from '../changes/changesPoller.ts';
import { needsMyDecision } from '../changes/deletionStates.ts';
import { guestLabel } from '../changes/guestLabel.ts';
import { toSnapshot, wordsOf } from '../changes/requestWords.ts';

/** Requests of a server as they were seen last, and as whom. */
interface Seen {
  readonly actor: string | null;
  readonly states: ReadonlyMap<number, DeletionState>;
}

/**
 * Tells what others did to deletion requests: one that waits for our decision has come, or one of ours was decided. What is
 * found at the first look, or as somebody else, is no news: the badge counts it.
 */
export class RequestNews {
  readonly #settings: Pick<NoticeSettings, 'isOn'>;
  readonly #seen = new Map<string, Seen>();

  constructor(settings: Pick<NoticeSettings, 'isOn'>) {
    this.#settings = settings;
  }

  /** What is new in the pictures against those of the last look. */
  look(pictures: readonly DeskPicture[]): Notice[] {
    const news = pictures.flatMap((picture) => this.#newsOf(picture));
    return this.#settings.isOn('deletion') ? news : [];
  }

  #newsOf({ connectionId, nameCluster, me, requests, readAtMs }: DeskPicture): Notice[] {
    if (me === null || readAtMs === null) return [];
    const before = this.#seen.get(connectionId);
    this.#seen.set(connectionId, {
      actor: me.actor,
      states: new Map(requests.map(({ id, state }) => [id, state])),
    });
    if (before === undefined || before.actor !== me.actor) return [];
    const tell = (text: string, request: DeletionRequest): Notice => ({
      kind: 'deletion',
      edge: 'deletion',
      text: linkFree(text),
      buttons: [
        {
          label: 'Review',
          command: 'proxbox.deletion.open',
          argument: `request/${connectionId}/${request.id}`,
        },
      ],
      holds: () => this.#seen.get(connectionId)?.states.get(request.id) === request.state,
    });
    const shown = (request: DeletionRequest): DeletionRequest => ({
      ...request,
      cluster: request.cluster && nameCluster(request.cluster),
    });
    const [first, ...others] = requests.filter(
      (request) => needsMyDecision(request) && !before.states.has(request.id),
    );
    const decided = requests.filter((request) => {
      const was = before.states.get(request.id);
      return (
        request.requested_by === me.actor &&
        (was === 'pending' || was === 'approved') &&
        was !== request.state &&
        (request.state === 'approved' || request.state === 'rejected') &&
        deciderOf(request) !== me.actor
      );
    });
    return [
      ...(first === undefined ? [] : [tell(`${askedText(shown(first))}${moreText(others.length)}`, first)]),
      ...decided.map((request) => tell(decidedText(shown(request)), request)),
    ];
  }
}

function askedText(request: DeletionRequest): string {
  const reason = request.reason === null ? '' : `: "${plainText(request.reason, 120)}"`;
  return `${nameOf(request.requested_by)} asks to ${wordsOf(request).verb} ${guestLabel(request)}${toSnapshot(request)}${reason}. It waits for your decision.`;
}

function moreText(count: number): string {
  return count === 0 ? '' : ` So ${count === 1 ? 'does' : 'do'} ${plural(count, 'other request')}.`;
}

function decidedText(request: DeletionRequest): string {
  const which = `your request ${request.id} (${guestLabel(request)})`;
  if (request.state === 'rejected' && request.reject_reason === 'TTL')
    return `${capitalized(which)} was not decided or not executed in time, so it is rejected.`;
  if (request.state === 'approved')
    return `${nameOf(request.authorizer)} approved ${which}. Nothing is ${wordsOf(request).done} before somebody executes it.`;
  return `${nameOf(deciderOf(request))} rejected ${which}: "${plainText(request.reject_reason ?? 'no reason given', 120)}".`;
}

/** Who decided last; a rejection names nobody but in the history. */
function deciderOf({ history, state, authorizer }: DeletionRequest): string | null {
  return history.findLast(({ to_state }) => to_state === state)?.actor ?? authorizer;
}
