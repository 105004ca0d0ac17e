// The parts that the lists of objects and images share.
import { visible } from "../format";
import { Copy, Notice } from "./page";

const SHOWN_DIGITS = 12;

/** It shows the first digits, and copies the whole digest. */
export function Digest({ digest }: { digest: string }) {
  const whole = visible(digest);
  return <span class="whole"><code title={whole}>{whole.slice(whole.indexOf(":") + 1).slice(0, SHOWN_DIGITS)}</code> <Copy text={whole} /></span>;
}

export const StillLoading = () => <Notice kind="note">The list is not complete. The broker is still reading the index, or the index is too large for this page. The command below lists everything.</Notice>;
