/**
 * Whether a line is a whole public key of OpenSSH (`ssh-ed25519 AAAA… comment`). Proxmox has each read by `ssh-keygen` when the
 * settings are written, and refuses all of them for one that is cut off.
 */
export function isPublicKey(line: string): boolean {
  const [type = '', text = ''] = line.trim().split(/\s+/);
  if (!/^[A-Za-z0-9+/]+={0,2}$/.test(text)) return false;
  // Parts with their length before them, the first of which is the type once more (RFC 4253, 6.6).
  const blob = Buffer.from(text, 'base64');
  const parts: Buffer[] = [];
  let at = 0;
  while (at < blob.length) {
    if (at + 4 > blob.length) return false;
    const end = at + 4 + blob.readUInt32BE(at);
    if (end > blob.length) return false;
    parts.push(blob.subarray(at + 4, end));
    at = end;
  }
  return parts.length > 1 && parts[0]?.toString('latin1') === type;
}
