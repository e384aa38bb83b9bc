import type { ComponentChildren } from "preact";
import type { Subject } from "../../alerts/condition";
import { type ChartVariable, expandQuery, variablesText } from "../../api/charts";
import { selectionsOf } from "../../sql/selections";
import { newQueryView } from "../../state/view";
import { day, parseDuration } from "../../text/duration";
import { Link } from "../../widgets/Button";
import { useRequest } from "../../widgets/hooks";

type Chart = Pick<Subject, "query"> & Partial<Subject>;

/** Opens the chart of an alert. The query page has variables only in SQL, and lists no options, so All matches any value there. */
export function ChartLink({ subject, children }: { subject: Chart; children: ComponentChildren }) {
  const variables = (JSON.parse(subject.variables ?? "[]") as ChartVariable[]).map((one) => (one.options ? { ...one, pattern: ".*" } : one));
  const sql = subject.language === "sql";
  const { data } = useRequest(
    (signal) => expandQuery({ ...subject, variables: variablesText(variables) }, undefined, signal),
    [subject.query, subject.variables],
  );
  const [range = day, step] = [subject.range ?? "", subject.step ?? ""].map(parseDuration);
  const chart = { sql, db: subject.db ?? "", variables: sql ? selectionsOf(variables) : [], display: "chart", range, step, end: undefined } as const;
  return data === undefined ? children : <Link to={{ ...newQueryView, ...chart, queries: [data] }}>{children}</Link>;
}
