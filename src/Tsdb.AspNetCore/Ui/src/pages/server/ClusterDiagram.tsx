import { isPhone } from "../../state/preferences";
import { compare } from "../../text/strings";
import { type Group, virtualShards } from "./shardMap";

export interface Node {
  clusterAddress: string;
  clientAddress?: string;
  number?: number;
  role?: string;
  group?: string;
  isInSync?: boolean;
  zone?: string;
  leads?: number;
  copies?: number;
  copiesInSync?: number;
  isDrained?: boolean;
  version?: string;
  task?: string;
  follows?: string;
  trouble?: string;
  lastHeard?: number;
  completeThrough?: number;
}

const ringPx = 30;
const states = { led: "primary", synced: "in-sync replica", behind: "out-of-sync replica" };

export const hostOf = (address: string) => address.replace(/^\w+:\/\/|\/$/g, "");

/** Draws one diagram for each shard group, and one for the nodes that are in none of them. */
export function ClusterDiagram({ nodes, groups }: { nodes: Node[]; groups: Group[] }) {
  const others = nodes.filter((node) => !groups.some((group) => group.name === node.group));
  return (
    <>
      <div class="diagrams">
        {groups.map((group) => (
          <figure key={group.name}>
            <figcaption>Group {group.name}</figcaption>
            <Diagram nodes={nodes.filter((node) => node.group === group.name)} isPrimary={(node) => hostOf(node.clusterAddress) === group.primary} />
          </figure>
        ))}
        {others.length > 0 && (
          <figure>
            {groups.length > 0 && <figcaption>Other nodes</figcaption>}
            <Diagram nodes={others} isPrimary={(node) => (node.leads === undefined ? !node.follows : node.leads > 0)} />
          </figure>
        )}
      </div>
      {nodes.some((node) => node.copies) && (
        <p class="row wrapping muted shard-key">
          A full ring represents 1,024 virtual shards:
          {Object.entries(states).map(([state, text]) => (
            <span key={state} class="row">
              <span class={`indicator ${state}`} />
              {text}
            </span>
          ))}
        </p>
      )}
    </>
  );
}

/** Shows primaries above the other nodes, each with its virtual shards as a ring. */
function Diagram({ nodes, isPrimary }: { nodes: Node[]; isPrimary: (node: Node) => boolean }) {
  const sorted = nodes.toSorted((a, b) => compare(a.clusterAddress, b.clusterAddress));
  const primaries = sorted.filter(isPrimary);
  const rows = [primaries, sorted.filter((node) => !primaries.includes(node))].filter((row) => row.length);
  const [width, height] = [Math.max(...rows.map((row) => row.length)) * (isPhone.value ? 165 : 260), rows.length * 140 - 16];
  const placed = rows.flatMap((row, level) => row.map((node, i) => ({ node, x: ((i + 0.5) * width) / row.length, y: 80 + level * 104, isTop: level === 0 })));
  return (
    <svg class="cluster" width={width} viewBox={`0 0 ${width} ${height}`} role="img" aria-label="Diagram of nodes and shards; details are listed below">
      {placed.map(({ node, x, y }) => {
        const from = placed.find((other) => hostOf(other.node.clusterAddress) === hostOf(node.follows ?? ""));
        if (!from) return null;
        const [angle, length] = [(Math.atan2(y - from.y, x - from.x) * 180) / Math.PI, Math.hypot(x - from.x, y - from.y)];
        return (
          <path
            key={node.clusterAddress}
            class={node.trouble ? "broken" : undefined}
            transform={`translate(${from.x} ${from.y}) rotate(${angle})`}
            d={`M${ringPx + 10} 0H${length - ringPx - 10}m-7-5 7 5-7 5`}
          />
        );
      })}
      {placed.map(({ node, x, y, isTop }) => (
        <g key={node.clusterAddress} transform={`translate(${x} ${y})`}>
          <circle r={ringPx} class={node.copies === undefined && !node.trouble ? (node.follows ? "synced" : "led") : undefined} />
          {Object.entries({ behind: node.copies, synced: node.copiesInSync, led: node.leads }).map(([state, shards = 0]) => (
            <circle key={state} class={state} r={ringPx} transform="rotate(-90)" pathLength={virtualShards} stroke-dasharray={`${shards} ${virtualShards}`} />
          ))}
          <text y={5}>{node.number}</text>
          <text y={isTop ? -62 : 54}>{hostOf(node.clusterAddress)}</text>
          <text y={isTop ? -44 : 72} class={node.trouble ? "broken" : "muted"}>
            {node.trouble ? "unreachable" : primaries.includes(node) ? "primary" : node.copies === 0 && !node.group ? "no shards" : "replica"}
          </text>
        </g>
      ))}
    </svg>
  );
}
