import { get } from "../../api/client";
import { second, timeSince } from "../../text/duration";
import { counted, formatCount, formatSeconds } from "../../text/numbers";
import { Card, Facts, Snippet } from "../../widgets/Card";
import { useLoaded } from "../../widgets/hooks";
import { Notice, Problem } from "../../widgets/Notice";
import { ClusterPicture, hostOf, type Node } from "./ClusterPicture";
import { readSettings } from "./Settings";

interface Status {
  nodes: Node[];
  hasMajority?: boolean;
  missing?: string[];
}

async function load(signal: AbortSignal): Promise<Status> {
  const settings = await readSettings(signal);
  const isMember = settings["cluster-init"] === "true" || settings["cluster-join"] !== "none" || settings["cluster-listen"] !== "none";
  return isMember ? get<Status>("status/cluster", signal) : { nodes: [] };
}

export function Cluster() {
  const { data, error } = useLoaded(load, [], { every: (status) => (status.nodes.length ? 2 * second : undefined) });
  if (!data) return <Problem error={error} />;
  if (!data.nodes.length) return <Alone />;
  return (
    <>
      <Problem error={error} />
      {data.hasMajority === false && (
        <Notice kind="wrong" word="No majority">
          Too few nodes answer for anything to be decided.
        </Notice>
      )}
      {data.missing?.map((text) => (
        <Notice key={text} kind="warning">
          {text}
        </Notice>
      ))}
      <Card title="Cluster" about={`${counted(data.nodes.length, "node")}. Arrows show where writes are copied to.`}>
        <ClusterPicture nodes={data.nodes} />
      </Card>
      <div class="cards small">
        {data.nodes.map((node, i) => (
          <Card key={node.clusterAddress} title={hostOf(node.clusterAddress) + (i ? "" : " (this one)")} about={node.trouble ?? node.task}>
            <Facts
              of={{
                Role: node.isDrained ? "drained" : node.role,
                Zone: node.zone,
                Clients: node.clientAddress,
                "Shards led": node.copies ? formatCount(node.leads ?? 0) : undefined,
                "Shards in sync": node.copies ? `${formatCount(node.copiesInSync ?? 0)} of ${formatCount(node.copies)}` : undefined,
                Behind: node.completeThrough && node.lastHeard ? formatSeconds(Math.max(0, node.lastHeard - node.completeThrough)) : undefined,
                Heard: node.lastHeard ? `${timeSince(node.lastHeard * second)} ago` : "never",
                Version: node.version,
              }}
            />
          </Card>
        ))}
      </div>
    </>
  );
}

const Alone = () => (
  <Card title="This server stands alone" about="Three servers behave as one, and go on when a machine dies. The data of this one stays as it is.">
    <Snippet title="1. Start this one as the first, beside its other options" text="Tsdb.Server --cluster-init" />
    <Snippet title="2. Make a token for each further server" text="tsdb cluster token" />
    <Snippet title="3. On each further machine" text="Tsdb.Server --cluster-join FIRST:9202 --cluster-token TOKEN" />
  </Card>
);
