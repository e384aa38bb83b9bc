import type { PlanNode } from "../../../api/queries";
import { afresh } from "../../../state/view";
import { formatBytes, formatRoughly, formatSeconds } from "../../../text/numbers";
import { Link } from "../../../widgets/Button";
import { Bar } from "../../../widgets/Card";
import { Table } from "../../../widgets/Table";

type Part = PlanNode & { depth: number };

const flatten = (node: PlanNode, depth = 0): Part[] => [{ ...node, depth }, ...node.children.flatMap((child) => flatten(child, depth + 1))];

export function Explain({ plans }: { plans: PlanNode[] }) {
  const parts = plans.flatMap((plan) => flatten(plan));
  const cost = (name: keyof NonNullable<PlanNode["measured"]>, format: (value: number) => string) => {
    const most = Math.max(...parts.map((part) => part.measured?.[name] ?? 0));
    return ({ measured }: Part) =>
      measured ? (
        <>
          {format(measured[name])}
          <Bar share={measured[name] / most} />
        </>
      ) : (
        "–"
      );
  };
  return (
    <div class="explain padded stack">
      <Table
        label="Query plan"
        rows={parts}
        keyOf={(part) => parts.indexOf(part)}
        columns={[
          ["Operator", partCell, "main"],
          ["Time", cost("seconds", formatSeconds), "number"],
          ["Series", cost("series", formatRoughly), "number"],
          ["Samples", cost("samples", formatRoughly), "number"],
          ["Memory", cost("peakBytes", formatBytes), "number"],
        ]}
      />
      <p class="muted">The cost of an operator includes its children. Click an expression to graph it.</p>
    </div>
  );
}

const partCell = ({ operator, expression, rollups, depth }: Part) => (
  <div class="part" style={{ marginLeft: `${Math.min(depth, 10) * 16}px` }}>
    <p class="muted">
      {operator}
      {rollups && ` · rollups: ${rollups}`}
    </p>
    <Link to={{ ...afresh, queries: [expression], display: "chart" }}>
      <code>{expression}</code>
    </Link>
  </div>
);
