/**
 * Returns whether a line is a complete OpenSSH public key (`ssh-ed25519 AAAA… comment`). Proxmox checks each key with
 * `ssh-keygen` when the settings are written, and rejects all of them if one is truncated.
 */
export function isPublicKey(line: string): boolean {
  const [type = '', text = ''] = line.trim().split(/\s+/);
  if (!/^[A-Za-z0-9+/]+={0,2}$/.test(text)) return false;
  // The blob consists of length-prefixed parts, the first of which repeats the key type (RFC 4253, 6.6).
  const blob = Buffer.from(text, 'base64');
  const parts: Buffer[] = [];
  let offset = 0;
  while (offset < blob.length) {
    if (offset + 4 > blob.length) return false;
    const end = offset + 4 + blob.readUInt32BE(offset);
    if (end > blob.length) return false;
    parts.push(blob.subarray(offset + 4, end));
    offset = end;
  }
  return parts.length > 1 && parts[0]?.toString('latin1') === type;
}
