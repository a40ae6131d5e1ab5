/** The name of the input that opens one of the main pages. Its value is a page type. */
export const navigationInput = 'navigation';

/** The name of the input that controls a page's editor tab. Its value is `back`, `keep` or `reuse`. */
export const editorTabInput = 'editorTab';
