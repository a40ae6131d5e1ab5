import { formatAge } from '../../base/format.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { capitalized, plainText } from '../../base/text.ts';
import type { Allowance, DeletionRequest } from '../../contract/intent/deletionRequest.ts';
import type { Me } from '../../contract/intent/identity.ts';
import type { Line, PageInput } from '../../contract/page.ts';
import type { ActionButton } from '../../contract/panels.ts';
import type { StateView } from '../../contract/stateView.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
import { nameOf } from '../../domain/text/actorName.ts';
import { verbButton } from '../../domain/text/verbButton.ts';
import type { ChangesPoller } from '../changes/changesPoller.ts';
import { allowanceOf, deletionState } from '../changes/deletionStates.ts';
import { asShown, guestLabel } from '../changes/guestLabel.ts';
import { intentSentence } from '../changes/intentErrors.ts';
import { wordsOf } from '../changes/requestWords.ts';
import { taskOfRequest } from '../changes/taskLogText.ts';
import { BasePage } from '../pages/basePage.ts';
import { buttons, explained, lines, ownButton, section, text } from '../pages/blocks.ts';
import type { ConsolePage, PageContent, PageSurroundings } from '../pages/consolePage.ts';
import { deletionBanners } from './deletionBanners.ts';
import { type ComparisonReading, comparisonSection } from './deletionComparison.ts';
import { alongLines, haLines, lostLines } from './deletionLoss.ts';
import type { DeletionAddress } from './deletionRows.ts';

/** How long a comparison says something about a guest that somebody may change meanwhile, milliseconds. */
const comparedForMs = 15_000;

/** What the page of a request is about, as text. */
export function aboutDeletion({ connectionId, requestId }: DeletionAddress): string {
  return `${connectionId}/${requestId}`;
}

/** Opens the page of a deletion request: what would be lost, whether it is still the same guest, who may do what. */
export function openDeletionPage(
  about: string,
  surroundings: PageSurroundings,
  desk: ChangesPoller,
): ConsolePage | null {
  const [, connectionId, requestId] = /^([a-z0-9-]+)\/(\d{1,15})$/.exec(about) ?? [];
  if (connectionId === undefined || requestId === undefined) return null;
  return new DeletionPage({ connectionId, requestId: Number(requestId) }, surroundings, desk);
}

/** The request as the desk reads it, compared with its guest whenever it changed or the last comparison is old. */
class DeletionPage extends BasePage implements ConsolePage {
  readonly about: string;
  readonly #address: DeletionAddress;
  readonly #surroundings: PageSurroundings;
  readonly #desk: ChangesPoller;
  #watch: Disposable | null = null;
  #request: DeletionRequest | null = null;
  #failure: string | null = null;
  #comparison: ComparisonReading = { kind: 'reading' };
  #comparedVersion = '';
  #comparedAtMs = 0;

  constructor(address: DeletionAddress, surroundings: PageSurroundings, desk: ChangesPoller) {
    super();
    this.about = aboutDeletion(address);
    this.#address = address;
    this.#surroundings = surroundings;
    this.#desk = desk;
    this.owned.add(
      desk.onDidChange(() => {
        // A page that is shown again looks anew.
        if (this.#watch !== null) void this.#look();
      }),
    );
    void this.#look();
  }

  build(nowMs: number): PageContent {
    const { connectionId, requestId } = this.#address;
    const picture = this.#desk.picture(connectionId);
    const { model } = this.#surroundings;
    return deletionContent({
      requestId,
      request: this.#request === null ? null : asShown(model, connectionId, this.#request),
      comparison: this.#comparison,
      me: picture?.me ?? null,
      failure: picture?.failure ?? this.#failure,
      clockOffsetMs: model.clockOffsetMs(connectionId),
      nowMs,
      runningGuest: this.#runningGuest(),
    });
  }

  /** Console id of the guest while it runs. */
  #runningGuest(): string | null {
    const { model } = this.#surroundings;
    const entry = model
      .clusters()
      .find(
        ({ connection, record }) =>
          connection.id === this.#address.connectionId && record.key === this.#request?.cluster,
      );
    if (entry === undefined || this.#request === null) return null;
    const id = model.guestId(entry.id, this.#request.vmid);
    return model.guest(id)?.status === 'running' ? id : null;
  }

  async handle({ name }: PageInput): Promise<void> {
    const { run } = this.#surroundings;
    switch (name) {
      case 'approve':
      case 'reject':
      case 'execute':
      case 'compare':
        await run(`proxbox.deletion.${name}`, this.#address);
        return;
      case 'openTaskLog': {
        const task = this.#request === null ? null : taskOfRequest(this.#address.connectionId, this.#request);
        if (task !== null) await run('proxbox.intent.openTaskLog', task);
      }
    }
  }

  setVisible(isVisible: boolean): void {
    this.#watch?.dispose();
    this.#watch = isVisible ? this.#desk.watch() : null;
    if (isVisible) void this.#look();
  }

  override dispose(): void {
    this.#watch?.dispose();
    super.dispose();
  }

  /** Takes the request from the desk, or from its server: those beyond the newest hundred are not in the desk's list. */
  async #look(): Promise<void> {
    const { connectionId, requestId } = this.#address;
    const connection = this.#desk.connection(connectionId);
    try {
      const request =
        this.#desk.request(connectionId, requestId) ?? (await connection?.intent.deletionRequest(requestId));
      this.#failure = null;
      if (request !== undefined) this.#take(request);
    } catch (error) {
      this.#failure = intentSentence(error, connection?.name ?? connectionId);
    }
    this.changed.fire();
  }

  #take(request: DeletionRequest): void {
    this.#request = request;
    const version = `${request.state}/${request.updated_at}`;
    const isOpen = request.state === 'pending' || request.state === 'approved';
    const nowMs = this.#surroundings.clock.now();
    if (version === this.#comparedVersion && !(isOpen && nowMs - this.#comparedAtMs >= comparedForMs)) return;
    this.#comparedVersion = version;
    this.#comparedAtMs = nowMs;
    void this.#compare(version);
  }

  async #compare(version: string): Promise<void> {
    const { connectionId, requestId } = this.#address;
    const connection = this.#desk.connection(connectionId);
    if (connection === undefined) return;
    const reading = await connection.intent.compareDeletion(requestId).then(
      (comparison): ComparisonReading => ({ kind: 'read', comparison }),
      (error: unknown): ComparisonReading => ({
        kind: 'failed',
        message: intentSentence(error, connection.name),
      }),
    );
    if (version !== this.#comparedVersion) return;
    this.#comparison = reading;
    this.changed.fire();
  }
}

export interface DeletionFacts {
  readonly requestId: number;
  /** `null` until it was read. */
  readonly request: DeletionRequest | null;
  readonly comparison: ComparisonReading;
  readonly me: Me | null;
  /** Why the newest reading of the server failed. */
  readonly failure: string | null;
  /** Add to a server time to get the console's, milliseconds. */
  readonly clockOffsetMs: number;
  readonly nowMs: number;
  /** Console id of the guest while it runs: it has to be off to be destroyed. */
  readonly runningGuest?: string | null;
}

/** All that the page of a request shows. */
export function deletionContent(facts: DeletionFacts): PageContent {
  const { requestId, request, comparison, failure } = facts;
  const kind = request === null ? 'Request' : `${capitalized(wordsOf(request).noun)} request`;
  const title = `${kind} ${requestId}`;
  const head = { tab: title, title, buttons: [] };
  if (request === null)
    return {
      ...head,
      subtitle: '',
      state: [{ state: notReportedState(failure ?? 'This request has not been read yet.') }],
      banners: [],
      summary: '',
      blocks: [],
    };
  const state = deletionState(request);
  const serverNowMs = facts.nowMs - facts.clockOffsetMs;
  return {
    ...head,
    subtitle: `${guestLabel(request)}${request.node === null ? '' : ` on ${plainText(request.node, 60)}`}`,
    state: [{ state }],
    banners: deletionBanners(request, comparison, failure),
    summary: state.label,
    blocks: [
      { id: 'asked', ...text(askedLine(request, serverNowMs, facts.clockOffsetMs)) },
      { id: 'buttons', ...buttons(...decisions(request), shutDownButton(facts)) },
      section(
        'lost',
        lossTitle(request),
        lines([...lostLines(request, serverNowMs), ...alongLines(comparison, serverNowMs)]),
      ),
      ...(request.action === 'destroy' ? [section('ha', 'HA impact', lines(haLines(request)))] : []),
      comparisonSection(comparison, request),
      section('history', 'History', lines(historyLines(request, facts.clockOffsetMs), true)),
      section(
        'fourEyes',
        'Four eyes',
        explained(fourEyesState(facts.me)),
        request.upid === null ? null : text(['Task ', { code: request.upid }]),
        request.upid === null
          ? null
          : buttons(ownButton('openTaskLog', 'Open Task Log'), {
              label: 'Copy Task ID',
              action: { kind: 'copy', text: request.upid },
            }),
      ),
    ],
  };
}

function lossTitle({ state, outcome }: DeletionRequest): string {
  if (state === 'succeeded' || outcome === 'partly_done') return 'Lost';
  return state === 'failed' ? 'May be lost' : 'Would be lost';
}

/** Who asked, when and why, and how long the request stands. */
function askedLine(request: DeletionRequest, serverNowMs: number, clockOffsetMs: number): Line {
  const { created_at: createdS, expires_at: expiresS, state } = request;
  const age = createdS === null ? '' : ` ${formatAge(serverNowMs - createdS * 1000)} ago`;
  const reason = request.reason === null ? 'no reason given' : `"${plainText(request.reason, 255)}"`;
  const asked = `Asked by ${nameOf(request.requested_by)}${age}: ${reason}.`;
  if (expiresS === null || (state !== 'pending' && state !== 'approved')) return asked;
  return [
    `${asked} `,
    { quiet: 'Expires in ' },
    { untilMs: expiresS * 1000 + clockOffsetMs },
    { quiet: ` unless ${state === 'pending' ? 'somebody decides' : 'somebody executes it'}.` },
  ];
}

/** What can be done with the request, each with the reason why the person at the keyboard may not. */
function decisions(request: DeletionRequest): (ActionButton | null)[] {
  const isPending = request.state === 'pending';
  const isOpen = isPending || request.state === 'approved';
  const button = (name: 'approve' | 'reject' | 'execute', label: string): ActionButton =>
    ownButton(name, label, whyOff(allowanceOf(request, name)));
  return [
    isPending ? { ...button('approve', 'Approve…'), isMain: true } : null,
    isOpen ? button('reject', 'Reject…') : null,
    ownButton('compare', 'Compare with Live Guest'),
    isOpen
      ? { ...button('execute', `${wordsOf(request).command} ${guestLabel(request)}…`), isDanger: true }
      : null,
  ];
}

function shutDownButton({ request, runningGuest }: DeletionFacts): ActionButton | null {
  const isOpen = request?.state === 'pending' || request?.state === 'approved';
  return isOpen && request.action === 'destroy' && runningGuest != null
    ? verbButton('shutdown', [runningGuest])
    : null;
}

function whyOff(allowance: Allowance | undefined): string | null {
  if (allowance === undefined) return 'The server did not say whether you may.';
  return allowance.allowed ? null : plainText(allowance.message ?? 'Not allowed.', 200);
}

function fourEyesState(me: Me | null): StateView {
  if (me === null) return notReportedState('The server did not say who you are.');
  const who = `You are ${nameOf(me.actor)}${me.permissions.includes('authorize_deletion_request') ? ' (may decide)' : ' (may not decide)'}.`;
  if (!me.four_eyes)
    return stateView(
      'server does not enforce four eyes',
      'warn',
      'unverified',
      `This server does not check who asked. Four eyes rest on trust here. ${who}`,
    );
  if (me.self_approval_allowed === true)
    return stateView(
      'own requests may be approved',
      'warn',
      'unverified',
      `An administrator allowed people to approve their own requests. ${who}`,
    );
  return stateView('four eyes enforced by the server', 'calm', 'shield', who);
}

const stepWords: Readonly<Record<Exclude<DeletionRequest['state'], 'succeeded'>, string>> = {
  pending: 'asked',
  approved: 'approved',
  rejected: 'rejected',
  executing: 'execution begun',
  failed: 'failed',
  unknown: 'not reported',
};

/** "approved by tom (key made by anna)": whoever made a key could have used it. */
function historyLines(request: DeletionRequest, clockOffsetMs: number): Line[] {
  const { done } = wordsOf(request);
  return request.history.map(({ at, to_state: state, actor, key_made_by: maker, note }) => {
    const key = maker === null || maker === actor ? '' : ` (key made by ${nameOf(maker)})`;
    const who = actor === null ? '' : ` by ${nameOf(actor)}${key}`;
    const step = `${state === 'succeeded' ? done : stepWords[state]}${who}${note === null ? '' : `: ${plainText(note, 255)}`}`;
    return at === null ? step : [{ atMs: at * 1000 + clockOffsetMs }, ` ${step}`];
  });
}
