/** Formats the local time in 24-hour form: "12:03". */
export function clockText(epochMs: number): string {
  const date = new Date(epochMs);
  return `${two(date.getHours())}:${two(date.getMinutes())}`;
}

/** Formats the local time with seconds: "12:03:14". */
export function clockTextWithSeconds(epochMs: number): string {
  return `${clockText(epochMs)}:${two(new Date(epochMs).getSeconds())}`;
}

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** Formats the local date: "21 Nov". */
export function dayText(epochMs: number): string {
  const date = new Date(epochMs);
  return `${date.getDate()} ${months[date.getMonth()]}`;
}

function two(value: number): string {
  return String(value).padStart(2, '0');
}
