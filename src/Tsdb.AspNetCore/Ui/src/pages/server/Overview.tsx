import { get } from "../../api/client";
import { serverMetrics } from "../../api/status";
import { second, timeSince } from "../../text/duration";
import { formatBytes, formatCompact, formatCount, formatSeconds, pluralize } from "../../text/numbers";
import { Card, DescriptionList, Tile } from "../../widgets/Card";
import { Notice } from "../../widgets/Notice";
import { usePolled } from "../../widgets/usePolled";
import { Blocks, type Disk } from "./Blocks";
import { Forwarding, type ForwardingStatus } from "./Forwarding";
import { Mqtt, type MqttStatus } from "./Mqtt";
import { Tier } from "./Tier";

const warningMetrics = {
  storage_damaged_samples: "Corrupt samples excluded from reads",
  wal_quarantined_ranges_total: "Corrupt WAL ranges skipped at startup",
  wal_disk_full_count_total: "Disk-full events",
  storage_flush_failures_total: "Failed flushes",
  storage_compaction_failures_total: "Failed compactions",
};

const load = (signal: AbortSignal) =>
  Promise.all([
    serverMetrics(signal),
    get<Disk>("status/storage", signal),
    get<{ hostname: string; startTime: string; storageRetention: string }>("status/runtimeinfo", signal),
    get<{ applicationVersion: string }>("status/buildinfo", signal),
    get<ForwardingStatus>("status/forwarding", signal),
    get<MqttStatus>("status/mqtt", signal),
  ]);

export function Overview() {
  const { data, notice, reload } = usePolled(load, 5 * second);
  if (!data) return notice;
  const [metric, disk, runtime, build, forwarding, mqtt] = data;
  const blockBytes = disk.tier ? disk.tier.localBytes + disk.tier.cacheBytes : metric("storage_block_bytes") + metric("storage_rollup_bytes");
  const bytes = (name: string) => formatBytes(metric(name));
  const count = (name: string) => formatCount(metric(name));
  const meanTime = (name: string) => formatSeconds(metric(`${name}_sum`) / metric(`${name}_count`));
  return (
    <>
      {notice}
      {disk.outage && (
        <Notice kind="error" title="Writes are being rejected">
          {disk.outage}
        </Notice>
      )}
      {Object.entries(warningMetrics).map(
        ([name, text]) =>
          metric(name) > 0 && (
            <Notice key={name} kind="warning">
              {text}: {count(name)}. See the server log for details.
            </Notice>
          ),
      )}
      <div class="tiles">
        <Tile name="Samples" value={formatCompact(metric("storage_block_samples") + metric("storage_head_samples"))}>
          Retention: {runtime.storageRetention}
        </Tile>
        <Tile name="Disk usage" value={formatBytes(blockBytes + disk.logBytes)}>
          {disk.freeBytes !== undefined && `${formatBytes(disk.freeBytes)} free`}
        </Tile>
        <Tile name="Memory usage" value={bytes("dotnet_process_memory_working_set_bytes")}>
          {pluralize(metric("storage_head_series"), "head series", "head series")}
        </Tile>
        <Tile name="Uptime" value={timeSince(Date.parse(runtime.startTime))}>
          {build.applicationVersion} on {runtime.hostname}
        </Tile>
      </div>
      {forwarding.enabled && <Forwarding status={forwarding} />}
      {mqtt.enabled && <Mqtt status={mqtt} />}
      {disk.tier && <Tier status={disk.tier} />}
      <Blocks disk={disk} onCompacted={reload} />
      <div class="cards small">
        <Card title="Storage">
          <DescriptionList
            of={{
              [disk.tier ? "Blocks, local and tiered" : "Blocks"]: bytes("storage_block_bytes"),
              "Block indexes (included)": bytes("storage_block_index_bytes"),
              "Bytes per sample": formatBytes(metric("storage_block_bytes") / metric("storage_block_samples")),
              Rollups: bytes("storage_rollup_bytes"),
              Tombstones: count("storage_tombstones"),
            }}
          />
        </Card>
        <Card title="Write-ahead log">
          <DescriptionList
            of={{
              "Size on disk": formatBytes(disk.logBytes),
              Written: bytes("wal_written_bytes_total"),
              Fsyncs: count("wal_sync_seconds_count"),
              "Average fsync duration": meanTime("wal_sync_seconds"),
              "Samples replayed": count("wal_replayed_samples_total"),
            }}
          />
        </Card>
        <Card title="Memory">
          <DescriptionList
            of={{
              Head: bytes("storage_head_bytes"),
              "Open blocks": bytes("storage_block_memory_bytes"),
              "Series caches": bytes("ingest_series_cache_bytes"),
              Queries: bytes("query_memory_bytes"),
              "Query memory limit": bytes("query_memory_limit_bytes"),
            }}
          />
        </Card>
        <Card title="Compaction">
          <DescriptionList
            of={{
              Flushes: count("storage_flushes_total"),
              Compactions: count("storage_compactions_total"),
              "Samples compacted": formatCompact(metric("storage_compacted_samples_total")),
              Written: bytes("storage_compacted_bytes_total"),
              "Average duration": meanTime("storage_compaction_duration_seconds"),
            }}
          />
        </Card>
      </div>
      <p class="muted">WAL and compaction counters are totals since the server started.</p>
    </>
  );
}
