import { get } from "../../api/client";
import type { Tenant } from "../../api/status";
import { second } from "../../text/duration";
import { formatBytes, formatCompact } from "../../text/numbers";
import { Card, DescriptionList, Tile } from "../../widgets/Card";
import { usePolled } from "../../widgets/usePolled";

const limitText = (limit: number | undefined, format: (value: number) => string, per = "") =>
  limit === undefined ? "Unlimited" : `Limit: ${format(limit)}${per}`;

/** The server page for a tenant-scoped user. */
export function OwnTenant({ allow }: { allow: string }) {
  const { data, notice } = usePolled((signal) => get<Tenant>("status/tenant", signal), 5 * second);
  if (!data) return notice;
  const { name, usage, limits } = data;
  return (
    <>
      {notice}
      <div class="tiles">
        <Tile name="Series" value={formatCompact(usage.series)}>
          {limitText(limits.series, formatCompact)}
        </Tile>
        <Tile name="Disk usage" value={formatBytes(usage.bytes)}>
          {limitText(limits.bytes, formatBytes)}
        </Tile>
        <Tile name="Samples written" value={formatCompact(usage.samples)}>
          {limitText(limits.samplesPerSecond, formatCompact, "/s")}
        </Tile>
        <Tile name="Queries" value={formatCompact(usage.queries)}>
          {limitText(limits.queries, formatCompact, " concurrent")}
        </Tile>
      </div>
      <Card title={`Tenant ${name}`} description="Your access is scoped to tenants, so server-wide information is hidden.">
        <DescriptionList
          of={{
            Permissions: allow.replaceAll(",", ", "),
            Retention: limits.retention ?? "Server default",
            "Query memory": limitText(limits.queryBytes, formatBytes),
          }}
        />
      </Card>
    </>
  );
}
