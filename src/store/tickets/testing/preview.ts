/** Runs the slices of an amendment's preview on a test replica. */
import { pb } from '../../../proto/index.js';
import { missingPreview, previewAmend } from '../reads/amendment-preview.js';
import type { Replica } from './replica.js';

/** @param between Runs between two slices. */
export function preview(
  replica: Replica,
  command: pb.Amend.$Properties,
  nowMs: number,
  between?: () => void,
): pb.PreviewAmendResponse.$Properties {
  const amend = new pb.Amend(command);
  const slices = previewAmend(amend);
  for (slices.next(); ; between?.()) {
    const { machine, format } = replica;
    replica.load(() => missingPreview(machine, amend));
    const { done, value } = slices.next({ machine, nowMs, format });
    if (done) return value;
  }
}
