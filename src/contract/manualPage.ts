/** A place in the manual that every package contains. */
export interface ManualPage {
  /** Its path without an extension, such as `guide/recovery`. */
  readonly file: string;
  /** Empty for the top of the page. */
  readonly anchor: string;
}

/** Parses `guide/recovery#limits`. Anything else selects the index. */
export function parseManualPage(reference: unknown): ManualPage {
  const [, file = 'README', anchor = ''] =
    /^((?:guide|admin|reference)\/[a-z-]+)(?:#([\w-]+))?$/.exec(
      typeof reference === 'string' ? reference : '',
    ) ?? [];
  return { file, anchor };
}
