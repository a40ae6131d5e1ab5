import type { PageBlock } from '../../contract/pages/page.ts';
import { lines, section } from '../pages/blocks.ts';
import { alarmViewMessages as messages } from './alarmViewMessages.ts';

const maxLines = 50;

/** Returns the section that says what the checks could not read. */
export function notCheckedSection(reasons: readonly string[], isCollapsed: boolean): PageBlock {
  const title = messages.notCheckedCount({ count: reasons.length });
  return { ...section('not-checked', title, lines(reasons.slice(0, maxLines))), isCollapsed };
}
