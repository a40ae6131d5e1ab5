import { UserFacingError } from '../ui/host/userFacingError.ts';
import { webMessages } from './webMessages.ts';

type DeferredCode = typeof import('./deferredCode.ts');

let loading: Promise<DeferredCode> | null = null;

/** Loads the commands and all pages except the Overview. Firefox repeats a failed load only after a reload. */
export function loadDeferredCode(): Promise<DeferredCode> {
  loading ??= import('./deferredCode.ts').catch(() => {
    loading = null;
    throw new UserFacingError(webMessages.loadFailed());
  });
  return loading;
}
