import { useState } from "preact/hooks";
import { call } from "../../api/client";
import { isAdmin } from "../../api/status";
import { utc } from "../../state/url";
import { humanizeDuration, second } from "../../text/duration";
import { formatBytes, formatCount, pluralize } from "../../text/numbers";
import { formatTime } from "../../text/time";
import { Button } from "../../widgets/Button";
import { Card } from "../../widgets/Card";
import { Dialog } from "../../widgets/Dialog";
import { Form } from "../../widgets/Form";
import { type Column, VirtualTable } from "../../widgets/VirtualTable";
import type { TierStatus } from "./Tier";

interface Block {
  id: string;
  level: number;
  minTime: number;
  maxTime: number;
  series: number;
  samples: number;
  bytes: number;
  rollupMs: number;
  tiered: boolean;
}

export interface Disk {
  blocks: Block[];
  blockCount: number;
  blocksBeingWritten: number;
  logBytes: number;
  freeBytes?: number;
  outage?: string;
  tier?: TierStatus;
}

const kindOf = ({ level, rollupMs, tiered }: Block) =>
  tiered ? "tiered" : rollupMs ? `rollup ${humanizeDuration(rollupMs)}` : level === 0 ? "flushed" : `compacted, level ${level}`;
const timeText = (time: number) => formatTime(Math.floor(time / second) * second, utc.value);
const numberColumn = (key: "series" | "samples" | "bytes", title: string, format: (value: number) => string): Column<Block> => ({
  key,
  title,
  widthPx: 112,
  isNumber: true,
  sortBy: (block) => block[key],
  cell: (block) => format(block[key]),
});
const time = (key: "minTime" | "maxTime", title: string): Column<Block> => ({
  key,
  title,
  widthPx: 210,
  sortBy: (block) => block[key],
  cell: (block) => timeText(block[key]),
});
const columns: Column<Block>[] = [
  time("minTime", "Min time"),
  time("maxTime", "Max time"),
  { key: "kind", title: "Type", widthPx: 150, sortBy: kindOf, cell: kindOf },
  { key: "id", title: "ID", widthPx: 230, fills: true, cell: (block) => <code class="muted">{block.id}</code> },
  numberColumn("series", "Series", formatCount),
  numberColumn("samples", "Samples", formatCount),
  numberColumn("bytes", "Size", formatBytes),
];

export function Blocks({ disk: { blocks, blockCount, blocksBeingWritten }, onCompacted }: { disk: Disk; onCompacted: () => void }) {
  const [isConfirming, setConfirming] = useState(false);
  const compact = async () => {
    await call("POST", "admin/tsdb/compact");
    setConfirming(false);
    onCompacted();
  };
  const listed = blocks.length < blockCount ? ` (${formatCount(blocks.length)} shown)` : "";
  const work = blocksBeingWritten ? `${formatCount(blocksBeingWritten)} being written by a flush or compaction` : "no compaction in progress";
  return (
    <Card
      title="Blocks"
      description={`${pluralize(blockCount, "block")}${listed}; ${work}.`}
      actions={isAdmin() && <Button onClick={() => setConfirming(true)}>Compact now</Button>}
    >
      {blocks.length ? (
        <>
          <Timeline blocks={blocks} />
          <details class="blocks">
            <summary>Block list</summary>
            <VirtualTable label="Blocks" rows={blocks} columns={columns} />
          </details>
        </>
      ) : (
        <p class="muted">No blocks yet. New samples stay in the head and the WAL until there are enough to flush.</p>
      )}
      {isConfirming && (
        <Dialog title="Compact now" onClose={() => setConfirming(false)}>
          <Form action="Compact" onSubmit={compact}>
            <p>Flushes the head to blocks and compacts them. The server also does this automatically. Running it now increases disk and CPU load.</p>
          </Form>
        </Dialog>
      )}
    </Card>
  );
}

/** Shows one row per block type, with each block spanning its time range. */
function Timeline({ blocks }: { blocks: Block[] }) {
  const [start, end] = [Math.min(...blocks.map((block) => block.minTime)), Math.max(...blocks.map((block) => block.maxTime))];
  const percent = (length: number) => `${(100 * length) / (end - start || 1)}%`;
  const rows = Map.groupBy(
    blocks.toSorted((a, b) => a.rollupMs - b.rollupMs || a.level - b.level),
    kindOf,
  );
  return (
    <div class="timeline">
      {[...rows].map(([kind, row]) => (
        <div key={kind}>
          <p>
            {kind}{" "}
            <span class="muted">
              · {pluralize(row.length, "block")} · {formatBytes(row.reduce((sum, block) => sum + block.bytes, 0))}
            </span>
          </p>
          <div class="lane">
            {row.map(({ id, minTime, maxTime, bytes }) => (
              <span
                key={id}
                title={`${timeText(minTime)} to ${timeText(maxTime)}: ${formatBytes(bytes)}`}
                style={{ left: percent(minTime - start), width: percent(maxTime - minTime) }}
              />
            ))}
          </div>
        </div>
      ))}
      <p class="row muted">
        <span class="grow">{timeText(start)}</span>
        <span class="grow number">{timeText(end)}</span>
      </p>
    </div>
  );
}
