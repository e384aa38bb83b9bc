import { get } from "../../api/client";
import type { Tenant } from "../../api/status";
import { second } from "../../text/duration";
import { formatBytes, formatRoughly } from "../../text/numbers";
import { Card, Facts, Tile } from "../../widgets/Card";
import { useLoaded } from "../../widgets/hooks";
import { Problem } from "../../widgets/Notice";

const atMost = (limit: number | undefined, format: (value: number) => string, per = "") =>
  limit === undefined ? "Unlimited" : `Limit: ${format(limit)}${per}`;

/** The server page for a tenant-scoped user. */
export function OwnTenant({ allow }: { allow: string }) {
  const { data, error } = useLoaded((signal) => get<Tenant>("status/tenant", signal), [], { every: 5 * second });
  if (!data || error) return <Problem error={error} />;
  const { name, usage, limits } = data;
  return (
    <>
      <div class="tiles">
        <Tile name="Series" value={formatRoughly(usage.series)}>
          {atMost(limits.series, formatRoughly)}
        </Tile>
        <Tile name="Disk usage" value={formatBytes(usage.bytes)}>
          {atMost(limits.bytes, formatBytes)}
        </Tile>
        <Tile name="Samples written" value={formatRoughly(usage.samples)}>
          {atMost(limits.samplesPerSecond, formatRoughly, "/s")}
        </Tile>
        <Tile name="Queries" value={formatRoughly(usage.queries)}>
          {atMost(limits.queries, formatRoughly, " concurrent")}
        </Tile>
      </div>
      <Card title={`Tenant ${name}`} about="Your access is scoped to tenants, so server-wide information is hidden.">
        <Facts
          of={{
            Permissions: allow.replaceAll(",", ", "),
            Retention: limits.retention ?? "Server default",
            "Query memory": atMost(limits.queryBytes, formatBytes),
          }}
        />
      </Card>
    </>
  );
}
