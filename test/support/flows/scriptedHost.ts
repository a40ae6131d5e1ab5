import assert from 'node:assert/strict';
import { Emitter } from '../../../src/base/event.ts';
import { joinSentences } from '../../../src/base/text.ts';
import type { ProtectionLevel } from '../../../src/contract/intent/protection.ts';
import type { FleetModel } from '../../../src/domain/fleet/fleetModel.ts';
import { openForm } from '../../../src/ui/forms/openForm.ts';
import type { Host } from '../../../src/ui/host/host.ts';
import type { PageType } from '../../../src/ui/host/pageTypes.ts';
import type { PickItem, PickOptions } from '../../../src/ui/host/prompts.ts';
import { visibleButtons } from '../../../src/ui/host/prompts.ts';
import type { TextSource } from '../../../src/ui/host/textSource.ts';
import type { PageController } from '../../../src/ui/pages/pageController.ts';
import { dialogLines } from '../../../src/ui/preview/previewText.ts';
import type { Review } from '../../../src/ui/preview/review.ts';
import { manifestCommands } from '../manifestMenus.ts';
import { searchFleet } from '../searchFleet.ts';

/** A prompt that a flow showed. */
export interface Prompt {
  readonly kind: 'pick' | 'search' | 'input' | 'modal' | 'typed' | 'ask';
  readonly text: string;
  /** The labels of a picker, the record IDs of a search, or the button IDs of a dialog. */
  readonly choices: readonly string[];
  /** The preview of a confirmation. `text` includes its details. */
  readonly review?: Review;
}

/**
 * A part of a label, a record ID, a button ID or a text to type. `yes` accepts a modal confirmation, and `null` cancels.
 * A function runs while the prompt is open.
 */
export type Answer = string | null | ((prompt: Prompt) => Promise<string | null> | string | null);

/** Creates a host that answers prompts from a list, and records what it shows. A prompt without an answer fails. */
export function createScriptedHost(
  model: FleetModel,
  runCommand: Host['runCommand'],
  showForm: (pageKey: string) => PageController,
) {
  const answers: Answer[] = [];
  const shown = {
    prompts: [] as Prompt[],
    notifications: [] as string[],
    pages: [] as PageType[],
    texts: [] as TextSource[],
    urls: [] as string[],
    clipboard: '',
    newKey: null as string | null,
    /** The stored drafts, as JSON. */
    drafts: '{}',
  };
  const destinations = new Map<string, object>();
  const levels = new Map<string, ProtectionLevel | null>();
  const answer = async (
    kind: Prompt['kind'],
    text: string,
    choices: readonly string[] = [],
    review?: Review,
  ): Promise<string | undefined> => {
    const prompt = { kind, text, choices, ...(review && { review }) };
    shown.prompts.push(prompt);
    const next = answers.shift();
    assert.ok(next !== undefined, `unexpected prompt ${JSON.stringify(prompt)}`);
    return (typeof next === 'function' ? await next(prompt) : next) ?? undefined;
  };
  const choose = async <Item>(
    kind: Prompt['kind'],
    text: string,
    items: readonly Item[],
    nameOf: (item: Item) => string,
  ): Promise<Item[] | undefined> => {
    const names = items.map(nameOf);
    return (await answer(kind, text, names))
      ?.split('|')
      .map(
        (part) =>
          items[names.findIndex((name) => name.includes(part))] ?? assert.fail(`no ${part} in ${names}`),
      );
  };
  const pickMany = <Item extends PickItem>(items: readonly Item[], { title, placeHolder }: PickOptions) =>
    choose('pick', joinSentences(title, placeHolder), items, ({ label }) => label);
  const input: Host['input'] = async ({ title, prompt, validateInput }) => {
    const text = await answer('input', joinSentences(title, prompt));
    if (text !== undefined) assert.equal(validateInput?.(text) ?? null, null);
    return text;
  };
  const unsupported = (): never => assert.fail('the scripted host does not support this call');
  const host: Host = {
    pickMany,
    input,
    runCommand,
    commands: manifestCommands,
    pick: async (items, options) => (await pickMany(items, options))?.[0],
    async search({ queryPrefix, placeHolder, rejectionFor }) {
      const { hits } = searchFleet(model, queryPrefix, Date.now(), new Map(), rejectionFor);
      return (
        await choose(
          'search',
          placeHolder,
          hits.filter(({ isDisabled }) => !isDisabled),
          ({ id }) => id,
        )
      )?.[0];
    },
    form: (request) =>
      openForm({ drafts: host.drafts, openPage: async (_type, key) => showForm(key) }, request, Date.now()),
    drafts: {
      load: () => JSON.parse(shown.drafts),
      save(value) {
        shown.drafts = JSON.stringify(value);
      },
    },
    async confirm(confirmation) {
      const { kind, title, review } = confirmation;
      const text =
        review === undefined
          ? `${title} ${kind === 'modal' ? confirmation.detail : confirmation.prompt}`
          : [review.title, ...dialogLines(review), ...review.preview.details].join('\n');
      const given = await answer(kind, text, [], review);
      return kind === 'modal'
        ? given === 'yes'
        : given !== undefined && [confirmation.expected, review?.name].includes(given);
    },
    ask: async (question, detail, buttons) =>
      (await choose('ask', `${question} ${detail}`, visibleButtons(buttons), ({ id }) => id))?.[0]?.id,
    notify: async (_severity, text) => void shown.notifications.push(text),
    progress: (_title, task) => task(() => undefined, new Emitter<void>().event),
    async openPage(type) {
      shown.pages.push(type);
      return { handle: () => undefined };
    },
    activePageKey: () => undefined,
    isPageVisible: () => false,
    showText: async (source) => void shown.texts.push(source),
    compareText: async (left, right) => void shown.texts.push(left, right),
    async copy(text) {
      shown.clipboard = text;
    },
    async editText(_key, load) {
      const editable = await load();
      const text = editable && (await answer('input', editable.text));
      if (text != null) await editable?.apply(text, unsupported);
    },
    async replaceKey(_connectionId, issue) {
      shown.newKey = await issue();
    },
    showConsole: unsupported,
    saveFile: unsupported,
    openFile: unsupported,
    pickUpload: async () => ({ name: 'test.iso', sizeBytes: 1, read: async () => new Uint8Array(1) }),
    openExternal: async (url) => void shown.urls.push(url),
    settings: {
      protection: (id) => levels.get(id) ?? null,
      setProtection: async (id, level) => void levels.set(id, level),
      sshDestination: (id) => destinations.get(id),
      setSshDestination: async (id, value) => void destinations.set(id, value),
      isTrusted: () => true,
    },
    intentDocuments: { pick: async (key) => String(key), create: unsupported },
  };
  return { host, answers, shown };
}
