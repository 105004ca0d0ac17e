// The menu that exports the matches of a search, and the dialog with its progress.
import { useEffect, useState } from "preact/hooks";
import { type ApiError, save } from "../api";
import { Export, type ExportFormat } from "../export";
import { count } from "../format";
import type { Parameters } from "../route";
import type { Closes } from "./change";
import { Dialog } from "./dialog";
import { Menu } from "./menu";
import { Command, Failure, Notice } from "./page";

interface ExportProps {
  asked: Parameters;
  /** It exports the same records, without a limit. */
  command: string;
}

function ExportDialog({ asked, command, format, onClose }: ExportProps & Closes & { format: ExportFormat }) {
  const [job] = useState(() => new Export(asked, format));
  const [{ isSaved, error }, setState] = useState<{ isSaved?: boolean; error?: ApiError }>({});
  const name = `${asked.topic}.${format}`;
  useEffect(() => {
    let isClosed = false;
    const finish = () => {
      if (!isClosed) save(job.file(), name);
      setState({ isSaved: true });
    };
    job.run(() => setState({})).then(finish, (error) => setState({ error }));
    return () => (job.isStopped = isClosed = true);
  }, []);
  const records = count(job.lines.length, "record");
  return (
    <Dialog title="Export" onClose={onClose}>
      <p role="status">{error ? "Nothing was saved." : isSaved ? `${name} has ${records}.` : `Searching back to the start: ${records} so far.`}</p>
      <Failure error={error} always />
      {!isSaved && !error && <p><button onClick={() => (job.isStopped = true)}>Stop and save</button></p>}
      {isSaved && !job.isWhole && <Notice kind="warning" label="Not all">The file has only the newest matches. This command exports all: <Command text={command} /></Notice>}
      {job.leftOut > 0 && <Notice kind="warning" label="Left out">{count(job.leftOut, "row")} could not be read whole, or lacked the commit of a transaction.</Notice>}
    </Dialog>
  );
}

export function ExportMenu(props: ExportProps) {
  const item = (label: string, format: ExportFormat) => ({ label, dialog: (close: () => void) => <ExportDialog {...props} format={format} onClose={close} /> });
  return <Menu label="Export" items={[item("JSON lines, byte for byte", "jsonl"), item("CSV, decoded", "csv")]} />;
}
