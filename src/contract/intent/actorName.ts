/** Converts a user name to the closest valid actor name. */
export function toActorName(name: string, fallback = 'operator'): string {
  const normalized = name
    .normalize('NFKD')
    .replace(/\p{M}/gu, '')
    .replace(/[^A-Za-z0-9 ._@+-]+/g, '-')
    .slice(0, 80)
    .replace(/^[^A-Za-z0-9]+|[^A-Za-z0-9]+$/g, '');
  return normalized === '' ? fallback : normalized;
}
