import { useMemo } from "preact/hooks";
import type { Panel } from "../../../api/dashboards";
import { keyOf } from "../../../dashboards/layout";
import { distinctNames, namesOf } from "../../../dashboards/legends";
import type { PanelData } from "../../../dashboards/loading";
import { type Field, fieldResolver } from "../../../dashboards/overrides";
import type { Bindings } from "../../../dashboards/variables";
import { type Line, linesOf } from "../../../series/lines";
import { compare } from "../../../text/strings";

export interface BodyProps {
  panel: Panel;
  bindings: Bindings;
  data: PanelData;
}

export interface NamedLine extends Line {
  name: string;
  field: Field;
}

/** The series of a panel, with their options. Their IDs differ from those of other panels, whose charts share the highlighted ID. */
export const useLines = ({ panel, bindings, data }: BodyProps): NamedLine[] =>
  useMemo(() => {
    const lines = ranked(linesOf(data.responses).lines, panel);
    const resolve = fieldResolver(panel, bindings);
    const fields = namesOf(lines, panel, bindings).map((name, i) => resolve({ ...lines[i], name }));
    const names = distinctNames(lines, (i) => fields[i].name);
    return lines.map((line, i) => ({ ...line, id: `${keyOf(panel)}.${line.id}`, name: names[i], field: fields[i] }));
  }, [data, bindings, panel]);

/** Orders the values of a query that ranks them. */
function ranked(lines: Line[], { type, queries = [] }: Panel): Line[] {
  if (type === "timeseries") return lines;
  const directions = queries.map(({ query }) => (/^\s*(sort_desc|topk)\b/.test(query) ? -1 : /^\s*(sort|bottomk)\b/.test(query) ? 1 : 0));
  return lines.toSorted((a, b) => a.position - b.position || directions[a.position] * compare(a.reduced || 0, b.reduced || 0));
}
