import { useState } from "preact/hooks";
import { call } from "../../api/client";
import { mayAdminister } from "../../api/status";
import { groupBy } from "../../series/groupBy";
import { utc } from "../../state/address";
import { second, spokenDuration } from "../../text/duration";
import { counted, formatBytes, formatCount } from "../../text/numbers";
import { formatTime } from "../../text/time";
import { Button } from "../../widgets/Button";
import { Card } from "../../widgets/Card";
import { Dialog } from "../../widgets/Dialog";
import { Form } from "../../widgets/Form";
import { type Column, LongTable } from "../../widgets/LongTable";

interface Block {
  id: string;
  level: number;
  minTime: number;
  maxTime: number;
  series: number;
  samples: number;
  bytes: number;
  rollupMs: number;
}

export interface Disk {
  blocks: Block[];
  blockCount: number;
  blocksBeingWritten: number;
  logBytes: number;
  freeBytes?: number;
  outage?: string;
}

const kindOf = ({ level, rollupMs }: Block) => (rollupMs ? `rollup ${spokenDuration(rollupMs)}` : level === 0 ? "flushed" : `merged, level ${level}`);
const timeText = (time: number) => formatTime(Math.floor(time / second) * second, utc.value);
const figure = (key: "series" | "samples" | "bytes", format: (value: number) => string): Column<Block> => ({
  key,
  title: key,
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
  time("minTime", "from"),
  time("maxTime", "to"),
  { key: "kind", title: "kind", widthPx: 130, sortBy: kindOf, cell: kindOf },
  { key: "id", title: "id", widthPx: 230, fills: true, cell: (block) => <code class="muted">{block.id}</code> },
  figure("series", formatCount),
  figure("samples", formatCount),
  figure("bytes", formatBytes),
];

export function Blocks({ disk: { blocks, blockCount, blocksBeingWritten }, onMerged }: { disk: Disk; onMerged: () => void }) {
  const [isAsking, setAsking] = useState(false);
  const merge = async () => {
    await call("POST", "admin/tsdb/compact");
    setAsking(false);
    onMerged();
  };
  const listed = blocks.length < blockCount ? `, of which ${formatCount(blocks.length)} are shown` : "";
  const work = blocksBeingWritten ? `${formatCount(blocksBeingWritten)} being written by a flush or a merge` : "nothing is being merged";
  return (
    <Card
      title="Blocks"
      about={`${counted(blockCount, "block")}${listed}; ${work}.`}
      actions={mayAdminister() && <Button onClick={() => setAsking(true)}>Merge now</Button>}
    >
      {blocks.length ? (
        <>
          <Timeline blocks={blocks} />
          <details class="blocks">
            <summary>Each block</summary>
            <LongTable label="Blocks" rows={blocks} columns={columns} />
          </details>
        </>
      ) : (
        <p class="muted">New samples stay in memory and in the log until there are enough for a block.</p>
      )}
      {isAsking && (
        <Dialog title="Merge now" onClose={() => setAsking(false)}>
          <Form action="Merge" onSubmit={merge}>
            <p>Writes what is in memory to blocks, and merges them. The server does so by itself in time; at once, it keeps disk and processors busy.</p>
          </Form>
        </Dialog>
      )}
    </Card>
  );
}

/** A lane for each kind of block, with each block over the time that it holds. */
function Timeline({ blocks }: { blocks: Block[] }) {
  const [start, end] = [Math.min(...blocks.map((block) => block.minTime)), Math.max(...blocks.map((block) => block.maxTime))];
  const share = (length: number) => `${(100 * length) / (end - start || 1)}%`;
  const lanes = groupBy(
    blocks.toSorted((a, b) => a.rollupMs - b.rollupMs || a.level - b.level),
    kindOf,
  );
  return (
    <div class="timeline">
      {[...lanes].map(([kind, lane]) => (
        <div key={kind}>
          <p>
            {kind}{" "}
            <span class="muted">
              · {counted(lane.length, "block")} · {formatBytes(lane.reduce((sum, block) => sum + block.bytes, 0))}
            </span>
          </p>
          <div class="lane">
            {lane.map(({ id, minTime, maxTime, bytes }) => (
              <span
                key={id}
                title={`${timeText(minTime)} to ${timeText(maxTime)}: ${formatBytes(bytes)}`}
                style={{ left: share(minTime - start), width: share(maxTime - minTime) }}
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
