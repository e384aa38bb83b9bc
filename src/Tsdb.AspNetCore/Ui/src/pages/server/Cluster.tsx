import { get } from "../../api/client";
import { second, timeSince } from "../../text/duration";
import { formatCount, formatSeconds, pluralize } from "../../text/numbers";
import { Card, DescriptionList, Snippet } from "../../widgets/Card";
import { Notice } from "../../widgets/Notice";
import { usePolled } from "../../widgets/usePolled";
import { ClusterDiagram, hostOf, type Node } from "./ClusterDiagram";
import { Moves, ShardGroups } from "./Shards";
import { type Group, isSharded, type Move } from "./shardMap";

interface Status {
  nodes: Node[];
  hasMajority?: boolean;
  missing?: string[];
  pendingRestarts?: string[];
  groups?: Group[];
  moves?: Move[];
}

async function load(signal: AbortSignal): Promise<Status> {
  const settings = await get<Record<string, string>>("status/flags", signal);
  const isMember = settings["cluster-init"] === "true" || settings["cluster-join"] !== "none" || settings["cluster-listen"] !== "none";
  return isMember ? get<Status>("status/cluster", signal) : { nodes: [] };
}

export function Cluster() {
  const { data, notice } = usePolled(load, (status) => (status.nodes.length ? 2 * second : undefined));
  if (!data) return notice;
  if (!data.nodes.length) return <Standalone />;
  const groups = data.groups && isSharded(data.groups) ? data.groups : [];
  const moves = data.moves ?? [];
  return (
    <>
      {notice}
      {data.hasMajority === false && (
        <Notice kind="error" title="No quorum">
          Too few nodes are reachable to commit cluster changes.
        </Notice>
      )}
      {[...(data.missing ?? []), ...(data.pendingRestarts ?? [])].map((text) => (
        <Notice key={text} kind="warning">
          {text}
        </Notice>
      ))}
      {groups.length > 0 && <ShardGroups groups={groups} moves={moves} />}
      {moves.length > 0 && <Moves moves={moves} />}
      <Card title="Cluster" description={`${pluralize(data.nodes.length, "node")}. Arrows show the direction of replication.`}>
        <ClusterDiagram nodes={data.nodes} groups={groups} />
      </Card>
      <div class="cards small">
        {data.nodes.map((node, i) => (
          <Card key={node.clusterAddress} title={hostOf(node.clusterAddress) + (i ? "" : " (this node)")} description={node.trouble ?? node.task}>
            <DescriptionList
              of={{
                Role: node.isDrained ? "drained" : node.role,
                "Shard group": groups.length && node.group ? `${node.group}, ${node.isInSync ? "in sync" : "out of sync"}` : undefined,
                Zone: node.zone,
                "Client address": node.clientAddress,
                "Primary shards": node.copies ? formatCount(node.leads ?? 0) : undefined,
                "In-sync shards": node.copies ? `${formatCount(node.copiesInSync ?? 0)} of ${formatCount(node.copies)}` : undefined,
                "Replication lag": node.completeThrough && node.lastHeard ? formatSeconds(Math.max(0, node.lastHeard - node.completeThrough)) : undefined,
                "Last seen": node.lastHeard ? `${timeSince(node.lastHeard * second)} ago` : "never",
                Version: node.version,
              }}
            />
          </Card>
        ))}
      </div>
    </>
  );
}

const Standalone = () => (
  <Card title="Standalone server" description="A 3-node cluster stays available if one node fails. This server keeps its data when it becomes the first node.">
    <Snippet
      title="1. Restart this server as the first node, keeping its other flags. It accepts writes again when a second node has joined"
      text="Tsdb.Server --cluster-init"
    />
    <Snippet title="2. Create a join token for each additional node" text="tsdb cluster token" />
    <Snippet title="3. Start each additional node" text="Tsdb.Server --cluster-join FIRST:9202 --cluster-token TOKEN" />
  </Card>
);
