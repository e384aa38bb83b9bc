using System.ComponentModel;

namespace Tsdb.Server.Mqtt;

[Description("The MQTT subscriber of this node. Counts are since its start.")]
internal sealed record MqttStatus(bool Enabled)
{
    public string? Broker { get; init; }

    public string? ClientId { get; init; }

    [Description("False on a node that leaves the subscription to the primary.")]
    public bool Active { get; init; }

    public bool Connected { get; init; }

    [Description("Why messages are not received or not stored at present.")]
    public string? Error { get; init; }

    [Description("How long the broker keeps the session and its messages while this server is away, if that is less than the 7 days that it asks for.")]
    public long? SessionExpirySeconds { get; init; }

    public long QueuedBytes { get; init; }

    [Description("Messages that match no pattern.")]
    public long Unmatched { get; init; }

    public string? LastUnmatchedTopic { get; init; }

    [Description("QoS 0 messages that were received but could not be kept.")]
    public long Dropped { get; init; }

    [Description("Connections at which the broker had lost the session, or may have, and so any messages in it.")]
    public long SessionsLost { get; init; }

    public MqttPatternStatus[] Patterns { get; init; } = [];
}

internal sealed record MqttPatternStatus(string Pattern)
{
    public long Messages { get; set; }

    [Description("Messages that are too large or unreadable, or have an unreadable row.")]
    public long Invalid { get; set; }

    [Description("Retained messages, which are not stored.")]
    public long Retained { get; set; }

    public long RejectedLines { get; set; }

    public long SkippedMembers { get; set; }

    [Description("Rows whose own time could not be read, and which have the time of receipt.")]
    public long ReplacedTimes { get; set; }

    public MqttExample? LastMessage { get; set; }

    public MqttExample? LastError { get; set; }
}

internal sealed record MqttExample(
    DateTime Time, string? Topic, [property: Description("At most its first 1,000 bytes.")] string? Payload,
    [property: Description("The start of the resulting lines, or the error.")] string Result);
