import type { PlanNode } from "../../../api/queries";
import { newQueryView } from "../../../state/view";
import { formatBytes, formatCompact, formatSeconds } from "../../../text/numbers";
import { Link } from "../../../widgets/Button";
import { Bar } from "../../../widgets/Card";
import { Table } from "../../../widgets/Table";

type PlanRow = PlanNode & { depth: number };

const flatten = (node: PlanNode, depth = 0): PlanRow[] => [{ ...node, depth }, ...node.children.flatMap((child) => flatten(child, depth + 1))];

export function Explain({ plans }: { plans: PlanNode[] }) {
  const rows = plans.flatMap((plan) => flatten(plan));
  const cost = (name: keyof NonNullable<PlanNode["measured"]>, format: (value: number) => string) => {
    const max = Math.max(...rows.map((row) => row.measured?.[name] ?? 0));
    return ({ measured }: PlanRow) =>
      measured ? (
        <>
          {format(measured[name])}
          <Bar share={measured[name] / max} />
        </>
      ) : (
        "–"
      );
  };
  return (
    <div class="explain padded stack">
      <Table
        label="Query plan"
        rows={rows}
        keyOf={(row) => rows.indexOf(row)}
        columns={[
          ["Operator", operatorCell, "main"],
          ["Time", cost("seconds", formatSeconds), "number"],
          ["Series", cost("series", formatCompact), "number"],
          ["Samples", cost("samples", formatCompact), "number"],
          ["Memory", cost("peakBytes", formatBytes), "number"],
        ]}
      />
      <p class="muted">The cost of an operator includes its children. Click an expression to graph it.</p>
    </div>
  );
}

const operatorCell = ({ operator, expression, rollups, group, depth }: PlanRow) => (
  <div class="part" style={{ marginLeft: `${Math.min(depth, 10) * 16}px` }}>
    <p class="muted">
      {operator}
      {group && ` · shard group ${group}`}
      {rollups && ` · rollups: ${rollups}`}
    </p>
    <Link to={{ ...newQueryView, queries: [expression], display: "chart" }}>
      <code>{expression}</code>
    </Link>
  </div>
);
