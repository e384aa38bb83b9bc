import { formatBytes, formatCount, pluralize } from "../../text/numbers";
import { Card, DescriptionList } from "../../widgets/Card";
import { Notice } from "../../widgets/Notice";

export interface TierStatus {
  localBytes: number;
  tieredBytes: number;
  tieredBlocks: number;
  pendingBlocks: number;
  cacheBytes: number;
  lastError?: string;
}

export const Tier = ({ status }: { status: TierStatus }) => (
  <Card title="Storage tier" description="Old blocks are in object storage. Their indexes stay local, and queries cache what they read.">
    {status.lastError && (
      <Notice kind="warning" title="Tiering is delayed">
        {status.lastError}
      </Notice>
    )}
    <DescriptionList
      of={{
        Local: formatBytes(status.localBytes),
        Tiered: `${formatBytes(status.tieredBytes)} in ${pluralize(status.tieredBlocks, "block")}`,
        Cached: formatBytes(status.cacheBytes),
        "Blocks to upload": formatCount(status.pendingBlocks),
      }}
    />
  </Card>
);
