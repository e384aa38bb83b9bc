import { useEffect, useMemo, useState } from "preact/hooks";
import { tenant } from "../../../state/url";
import { Button } from "../../../widgets/Button";
import { Dialog } from "../../../widgets/Dialog";
import { Menu } from "../../../widgets/Menu";
import { Notice } from "../../../widgets/Notice";
import type { Format } from "../model/exporting";
import { result } from "../model/runner";

export function ExportMenu() {
  const [isBusy, setBusy] = useState(false);
  const [error, setError] = useState<Error>();
  const request = useMemo(() => new AbortController(), [tenant.value]);
  useEffect(() => () => request.abort(), [request]);
  const shown = result.value;
  const responses = shown?.responses ?? [];
  const save = async (format: Format) => {
    setBusy(true);
    try {
      if (shown) await (await import("../model/exporting")).exportResult(shown, format, request.signal);
    } catch (cause) {
      if (!request.signal.aborted) setError(cause as Error);
    }
    setBusy(false);
  };
  const item = (format: Format, title: string) => (
    <Button class="item" onClick={() => save(format)}>
      {title}
    </Button>
  );
  return (
    <>
      <Menu
        class="quiet"
        icon="download"
        disabled={isBusy || responses.every(({ isStatement, rowCount }) => isStatement && !rowCount)}
        label={<span class="button-text">{isBusy ? "Exporting…" : "Export"}</span>}
      >
        {() => (
          <>
            {item("csv", "CSV")}
            {responses.some(({ isStatement }) => isStatement) && item("spreadsheet", "For a spreadsheet")}
            {item("json", "JSON")}
          </>
        )}
      </Menu>
      {error && (
        <Dialog title="Nothing was exported" onClose={() => setError(undefined)}>
          <Notice kind="error">
            <bdi>{error.message}</bdi>
          </Notice>
        </Dialog>
      )}
    </>
  );
}
