import { useRef, useState } from "preact/hooks";
import { createDashboard, type SavedDashboard } from "../../../api/dashboards";
import { pluralize } from "../../../text/numbers";
import { Link } from "../../../widgets/Button";
import { Dialog } from "../../../widgets/Dialog";
import { Form } from "../../../widgets/Form";
import { viewOf } from "../navigation";

export const Skipped = ({ items }: { items: string[] }) => (
  <ul class="skipped">
    {[...new Set(items)].map((item) => (
      <li key={item}>
        <bdi>{item}</bdi>
      </li>
    ))}
  </ul>
);

export function ImportDialog({ onImported, onClose }: { onImported: () => void; onClose: () => void }) {
  const picker = useRef<HTMLInputElement>(null);
  const [result, setResult] = useState<SavedDashboard>();
  const send = async ({ json }: Record<string, string>) => {
    const file = picker.current?.files?.[0];
    if (Boolean(file) === Boolean(json)) throw new Error("Either choose a file or paste JSON.");
    setResult(await createDashboard(file ?? new Blob([json])));
    onImported();
  };
  return (
    <Dialog title="Import dashboard" onClose={onClose}>
      {result ? (
        <>
          <p role="status">
            Imported {pluralize(result.dashboard.panels.filter(({ type }) => type !== "section").length, "panel")} as{" "}
            <Link to={viewOf(result.id, result.dashboard)}>
              <bdi>{result.dashboard.title}</bdi>
            </Link>
            . {result.skipped.length ? "These parts were skipped or changed:" : "Nothing was skipped."}
          </p>
          {result.skipped.length > 0 && <Skipped items={result.skipped} />}
        </>
      ) : (
        <Form action="Import dashboard" onSubmit={send}>
          <label class="field">
            File, exported from here or from Grafana
            <input ref={picker} type="file" accept=".json,application/json" />
          </label>
          <label class="field">
            Or paste its JSON
            <textarea class="json" name="json" rows={8} spellcheck={false} />
          </label>
        </Form>
      )}
    </Dialog>
  );
}
