import type { PageController } from '../pages/pageController.ts';
import { type DraftStorage, loadDraft, saveDraft } from './formDrafts.ts';
import { type FormRequest, formPageKey } from './formRequest.ts';

/** The input that makes an open form load its presets again. Its value is the field to focus. */
export const reopenInput = 'reopen';

interface FormHost {
  readonly drafts: DraftStorage;
  openPage(type: 'proxbox.plan', pageKey: string): Promise<Pick<PageController, 'handle'>>;
}

/** Implements `Host.form` with a host's pages and its storage for drafts. */
export async function openForm(host: FormHost, request: FormRequest, nowMs: number): Promise<void> {
  const { presets = {}, focus = '' } = request;
  const pageKey = formPageKey(request);
  const edits = Object.entries(loadDraft(host.drafts, pageKey, nowMs).edits).filter(
    ([name]) => !Object.hasOwn(presets, name),
  );
  saveDraft(host.drafts, pageKey, { presets, edits: Object.fromEntries(edits) }, nowMs);
  const page = await host.openPage('proxbox.plan', pageKey);
  await page.handle({ kind: 'input', name: reopenInput, value: focus });
}
