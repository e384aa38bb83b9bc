import { formatBytes, formatCount } from "../../text/numbers";
import { Card } from "../../widgets/Card";
import { Table } from "../../widgets/Table";
import { type Group, isPending, type Move, parseRanges, virtualShards } from "./shardMap";

const states = { owned: "owned", leaving: "moving out", arriving: "moving in" };

export function ShardGroups({ groups, moves }: { groups: Group[]; moves: Move[] }) {
  const pending = moves.filter(isPending);
  return (
    <Card title="Shard groups" description="Each series belongs to one of 1,024 virtual shards. A bar shows them from 0 on the left to 1023 on the right.">
      <Table
        label="Shard groups"
        rows={groups}
        keyOf={(group) => group.name}
        columns={[
          ["Group", (group) => group.name + (group.isDecommissioned ? " (decommissioned)" : "")],
          ["Primary", (group) => group.primary],
          ["Shards", (group) => formatCount(group.shards), "number"],
          ["Ownership", (group) => <Ownership group={group} pending={pending} />, "main"],
        ]}
      />
      {pending.length > 0 && (
        <p class="row wrapping muted shard-key">
          {Object.entries(states).map(([state, text]) => (
            <span key={state} class="row">
              <span class={`indicator ${state}`} />
              {text}
            </span>
          ))}
        </p>
      )}
    </Card>
  );
}

// The text below the bar and the table of moves have the same information, so screen readers skip the bar.
function Ownership({ group, pending }: { group: Group; pending: Move[] }) {
  const moving = (side: "from" | "to") => pending.flatMap((move) => (move[side] === group.name ? parseRanges(move.ranges) : []));
  const layers = { owned: parseRanges(group.ranges), leaving: moving("from"), arriving: moving("to") };
  return (
    <div class="ownership">
      <svg viewBox={`0 0 ${virtualShards} 1`} preserveAspectRatio="none" aria-hidden="true">
        {Object.entries(layers).flatMap(([state, ranges]) =>
          ranges.map(({ first, count }) => <rect key={state + first} class={state} x={first} width={count} height={1} />),
        )}
      </svg>
      <span class="muted">{group.ranges || "none"}</span>
    </div>
  );
}

export const Moves = ({ moves }: { moves: Move[] }) => (
  <Card title="Moves" description="Virtual shards stay readable and writable while they move. tsdb cluster cancel drops the plan.">
    <Table
      label="Moves"
      rows={moves}
      keyOf={(move) => moves.indexOf(move)}
      columns={[
        ["From", (move) => move.from || "–"],
        ["To", (move) => move.to],
        ["Phase", (move) => move.phase],
        ["Shards", (move) => formatCount(move.shards), "number"],
        ["Received", (move) => (move.phase === "planned" ? "–" : formatBytes(move.bytes)), "number"],
        ["Ranges", rangesCell, "main"],
      ]}
    />
  </Card>
);

const rangesCell = ({ ranges, error }: Move) => (
  <>
    {ranges}
    {error && <p class="move-error">Retrying: {error}</p>}
  </>
);
