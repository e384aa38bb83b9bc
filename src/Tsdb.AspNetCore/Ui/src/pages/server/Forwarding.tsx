import { second, timeSince } from "../../text/duration";
import { formatBytes, formatCompact, formatCount } from "../../text/numbers";
import { Card, Tile } from "../../widgets/Card";
import { Notice } from "../../widgets/Notice";

export interface ForwardingStatus {
  enabled: boolean;
  url: string;
  lastError?: string;
  lastSuccess?: string;
  oldestUnsentWrite?: string;
  expiresAt?: string;
  sentValues: number;
  sentBytes: number;
  loss?: { values: number; ranges: number; from: string; to: string; lastReason: string; lastTime: string };
}

// The writes of the last moments always wait for the next request.
const usualDelay = 5 * second;

const localTime = (time: string) => new Date(time).toLocaleString();

export function Forwarding({ status }: { status: ForwardingStatus }) {
  const { lastError, lastSuccess, oldestUnsentWrite, expiresAt, loss } = status;
  const unsentSince = oldestUnsentWrite ? Date.parse(oldestUnsentWrite) : Infinity;
  return (
    <Card title="Forwarding" description={`An exact copy of the data goes to ${status.url}.`}>
      {lastError && (
        <Notice kind="warning" title="Forwarding fails, and is retried">
          {lastError}. The data is kept.
        </Notice>
      )}
      {loss && (
        <Notice kind="error" title={`The target lacks values between ${localTime(loss.from)} and ${localTime(loss.to)}`}>
          The last loss was {timeSince(Date.parse(loss.lastTime))} ago: {loss.lastReason}.
        </Notice>
      )}
      <div class="tiles">
        <Tile name="Backlog" value={Date.now() - unsentSince > usualDelay ? timeSince(unsentSince) : "None"}>
          {expiresAt ? `Starts to expire on ${localTime(expiresAt)}` : "The age of the oldest unsent write"}
        </Tile>
        <Tile name="Last delivery" value={lastSuccess ? `${timeSince(Date.parse(lastSuccess))} ago` : "None yet"} />
        <Tile name="Values sent" value={formatCompact(status.sentValues)}>
          {formatBytes(status.sentBytes)} since the start
        </Tile>
        <Tile name="Values rejected" value={formatCount(loss?.values ?? 0)} />
      </div>
    </Card>
  );
}
