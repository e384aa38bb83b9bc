import { useMemo } from "preact/hooks";
import type { Panel } from "../../../api/dashboards";
import { keyOf } from "../../../dashboards/layout";
import { namesOf } from "../../../dashboards/legends";
import type { PanelData } from "../../../dashboards/loading";
import { withUnit } from "../../../dashboards/units";
import type { Bindings } from "../../../dashboards/variables";
import { type Line, linesOf } from "../../../series/lines";

export interface BodyProps {
  panel: Panel;
  bindings: Bindings;
  data: PanelData;
}

export interface NamedLine extends Line {
  name: string;
}

/** The series of a panel, in its unit. Their IDs differ from those of other panels, whose charts share the highlighted ID. */
export const useLines = ({ panel, bindings, data }: BodyProps): NamedLine[] =>
  useMemo(() => {
    const { lines } = linesOf(data.responses, data.grid);
    const names = namesOf(lines, panel, bindings);
    return lines.map((line, i) => ({ ...withUnit(line, panel.unit), id: `${keyOf(panel)}.${line.id}`, name: names[i] }));
  }, [data, bindings, panel.queries, panel.unit, panel.title]);
