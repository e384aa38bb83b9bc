import { formatDuration, timeSince } from "../../text/duration";
import { formatBytes, formatCount } from "../../text/numbers";
import { Card, DescriptionList, Tile } from "../../widgets/Card";
import { Notice } from "../../widgets/Notice";
import { Table } from "../../widgets/Table";

interface Example {
  time: string;
  topic?: string;
  payload?: string;
  result: string;
}

interface Pattern {
  pattern: string;
  messages: number;
  invalid: number;
  retained: number;
  rejectedLines: number;
  skippedMembers: number;
  replacedTimes: number;
  lastMessage?: Example;
  lastError?: Example;
}

export interface MqttStatus {
  enabled: boolean;
  broker: string;
  clientId?: string;
  active: boolean;
  connected: boolean;
  error?: string;
  sessionExpirySeconds?: number;
  queuedBytes: number;
  unmatched: number;
  lastUnmatchedTopic?: string;
  dropped: number;
  sessionsLost: number;
  patterns: Pattern[];
}

const origin = ({ time, topic }: Example) => `${timeSince(Date.parse(time))} ago${topic ? ` on ${topic}` : ""}`;

function Examples({ of: { lastMessage, lastError } }: { of: Pattern }) {
  return (
    <DescriptionList
      of={{
        "Last message": lastMessage && origin(lastMessage),
        Payload: lastMessage?.payload,
        Line: lastMessage?.result,
        "Last error": lastError && `${lastError.result} (${origin(lastError)})`,
        "Its payload": lastError?.payload,
      }}
    />
  );
}

export function Mqtt({ status }: { status: MqttStatus }) {
  if (!status.active) return <Card title="MQTT" description={`Only the primary subscribes to ${status.broker}.`} />;
  return (
    <Card title="MQTT" description={`The messages of ${status.broker} are stored as rows.`}>
      {status.error && (
        <Notice kind="warning" title="The subscriber has a problem, and keeps trying">
          {status.error}.
        </Notice>
      )}
      {status.sessionsLost > 0 && (
        <Notice kind="warning" title="The broker may have lost the session">
          Messages from before the reconnection may be missing. Turn on the broker's persistence.
        </Notice>
      )}
      {status.sessionExpirySeconds && (
        <Notice kind="warning" title={`The broker keeps the session for only ${formatDuration(status.sessionExpirySeconds * 1000)}`}>
          If this server is away for longer, the waiting messages are lost. The limit is a setting of the broker.
        </Notice>
      )}
      <div class="tiles">
        <Tile name="Connection" value={status.connected ? "Up" : "Down"}>
          {status.clientId}
        </Tile>
        <Tile name="Waiting to be stored" value={formatBytes(status.queuedBytes)} />
        <Tile name="Dropped" value={formatCount(status.dropped)}>
          Messages with QoS 0
        </Tile>
        <Tile name="Without a pattern" value={formatCount(status.unmatched)}>
          {status.lastUnmatchedTopic}
        </Tile>
      </div>
      <Table
        label="Patterns"
        rows={status.patterns}
        keyOf={(row) => row.pattern}
        columns={[
          ["Pattern", (row) => <code>{row.pattern}</code>, "main"],
          ["Messages", (row) => formatCount(row.messages), "number"],
          ["Invalid", (row) => formatCount(row.invalid), "number"],
          ["Replayed", (row) => formatCount(row.retained), "number"],
          ["Rejected lines", (row) => formatCount(row.rejectedLines), "number"],
          ["Skipped values", (row) => formatCount(row.skippedMembers), "number"],
          ["Unreadable times", (row) => formatCount(row.replacedTimes), "number"],
        ]}
        detailsOf={(row) => (row.lastMessage ?? row.lastError) && <Examples of={row} />}
      />
    </Card>
  );
}
