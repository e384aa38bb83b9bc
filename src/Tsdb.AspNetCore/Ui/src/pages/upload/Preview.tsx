import { listDatabases } from "../../api/influx";
import { previewTable } from "../../api/tables";
import { Button } from "../../widgets/Button";
import { Card } from "../../widgets/Card";
import { useRequest } from "../../widgets/hooks";
import { Columns } from "./Columns";
import { describeRows, Findings, ImportError } from "./Findings";
import { type ColumnEdit, inFileOrder, type Mapping, queryOf, withColumn, withOption } from "./mapping";
import { FormatOptions, Questions, TextOption } from "./options";
import { type Draft, draft, startImport } from "./state";

export function Preview({ file, mapping }: Draft) {
  const load = async (signal: AbortSignal) => ({ mapping, report: await previewTable(file, queryOf(mapping), signal) });
  const { data, error, reload } = useRequest(load, [mapping], { after: 250 });
  const { data: databases } = useRequest(listDatabases, []);
  const report = data?.report;
  const change = (changed: Mapping) => {
    draft.value = { file, mapping: changed };
  };
  const changeColumn = (key: string, edit: ColumnEdit) => {
    const changed = withColumn(mapping, key, edit);
    const keys = report?.columns.map((column) => column.key) ?? [];
    change(edit.role === "time" ? inFileOrder(changed, keys) : changed);
  };
  const options = { values: mapping.options, onChange: (parameter: string, value: string) => change(withOption(mapping, parameter, value)) };

  // Only a mapping whose preview is shown can be imported.
  const isCurrent = data?.mapping === mapping;
  const hasQuestions = Boolean(report?.questions.length);
  const status = () => {
    if (error) return "";
    if (!report || !isCurrent) return "Reading the start of the file…";
    return hasQuestions ? "Answer the questions above to continue." : `Checked the first ${describeRows(report)}.`;
  };
  return (
    <Card title="Preview" description="Tags identify a series, such as a room or a device. Fields hold its values.">
      {report && <Questions report={report} {...options} />}
      <div class="options">
        <TextOption label="Database" parameter="db" suggestions={databases} {...options} />
        <TextOption label="Table" parameter="measurement" {...options} />
      </div>
      {report && report.columns.length > 0 && <Columns columns={report.columns} edits={mapping.columns} onChange={changeColumn} />}
      <FormatOptions inferred={report?.options ?? {}} {...options} />
      <ImportError error={error} />
      {report && !error && <Findings report={report} verb="would be" />}
      <div class="row wrapping">
        <Button class="primary" disabled={!isCurrent || hasQuestions} onClick={() => startImport({ file, mapping })}>
          Import
        </Button>
        {error && <Button onClick={reload}>Retry preview</Button>}
        <p class="muted" role="status">
          {status()}
        </p>
      </div>
    </Card>
  );
}
