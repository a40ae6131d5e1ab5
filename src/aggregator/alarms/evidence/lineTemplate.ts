/** Returns what similar lines of a log have in common. They differ only in their numbers, sizes and durations. */
export function lineTemplate(text: string): string {
  return (text.length > 300 ? text.slice(0, 200) + text.slice(-100) : text)
    .replace(/[\da-f]*\d[\da-f]*/gi, '0')
    .replace(/0(?:\.0)? ?(?:[KMGT]i?)?B\b/g, '0')
    .replace(/0[hms](?: 0[ms])*\b/g, '0')
    .replace(/ +/g, ' ');
}
