import { haCaptureNames, readCompressedFixture, readHaCapture } from '../fixtureFiles.ts';

export interface RealReply {
  readonly path: string;
  readonly data: unknown;
}

/** Reads the successful GET replies of real Proxmox and Ceph clusters. */
export function readRealReplies(): RealReply[] {
  const captured = haCaptureNames()
    .flatMap((name) => readHaCapture<{ changed: object }>(name))
    .flatMap(({ changed }) => Object.entries(changed))
    .flatMap(([path, data]) => (data == null ? [] : { path, data }));
  return [...readCompressedFixture<RealReply[]>('clusterReplies'), ...captured];
}
