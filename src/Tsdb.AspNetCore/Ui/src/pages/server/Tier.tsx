import { formatBytes, formatCount, pluralize } from "../../text/numbers";
import { Card, Tile } from "../../widgets/Card";
import { Notice } from "../../widgets/Notice";

export interface TierStatus {
  localBytes: number;
  tieredBytes: number;
  tieredBlocks: number;
  pendingBlocks: number;
  cacheBytes: number;
  lastError?: string;
  warnings: string[];
}

export const Tier = ({ status }: { status: TierStatus }) => (
  <Card title="Storage tier" description="Blocks older than --storage-tier-after move to --storage-tier-url.">
    {status.lastError && (
      <Notice kind="warning" title="Tiering is delayed">
        {status.lastError}
      </Notice>
    )}
    {status.warnings.map((warning) => (
      <Notice key={warning} kind="warning" title="The tier needs attention">
        {warning}
      </Notice>
    ))}
    <div class="tiles">
      <Tile name="Tiered" value={formatBytes(status.tieredBytes)}>
        {pluralize(status.tieredBlocks, "block")}
      </Tile>
      <Tile name="Local" value={formatBytes(status.localBytes)}>
        Includes the indexes of tiered blocks
      </Tile>
      <Tile name="Cached" value={formatBytes(status.cacheBytes)}>
        Tiered samples that queries have read
      </Tile>
      <Tile name="Blocks to upload" value={formatCount(status.pendingBlocks)}>
        Old enough, but still local
      </Tile>
    </div>
  </Card>
);
