/** Moves the focus within a group of controls for two arrow keys, Home and End. It wraps around at both ends. */
export function moveFocus(
  event: KeyboardEvent,
  controls: Iterable<HTMLElement>,
  previousKey: string,
  nextKey: string,
): void {
  const list = [...controls];
  const index = list.findIndex((control) => control.matches(':focus'));
  const target = { [previousKey]: index - 1, [nextKey]: index + 1, Home: 0, End: -1 }[event.key];
  if (target === undefined) return;
  event.preventDefault();
  list.at(target % list.length)?.focus();
}
