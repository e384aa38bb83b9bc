using System.Buffers;
using System.Diagnostics.Metrics;
using System.Text;
using MQTTnet;
using Tsdb.Import.Messages;
using Tsdb.Server.Configuration;
using Tsdb.Server.Transport;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Server.Mqtt;

/// <summary>Counts and logs what becomes of the connection and its messages, since publishers get no response. Safe for concurrent use.</summary>
internal sealed partial class MqttReport
{
    private const int MaxExampleBytes = 1000;

    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new(); // guards the fields below, and the patterns
    private readonly Dictionary<string, LogThrottle> _warnings = [];
    private readonly TopicPattern[] _patterns;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private MqttStatus _status;
    private string? _connectionError;
    private string? _writeError;
    private bool _hasWarnedOfQos0;

    public MqttReport(MqttOptions options, IMeterFactory meters, TimeProvider time, ILogger<MqttReport> logger)
    {
        (_patterns, _time, _logger) = (options.Patterns, time, logger);
        _status = new MqttStatus(Enabled: true) { Broker = options.Url, Patterns = [.. options.Patterns.Select(one => new MqttPatternStatus(one.Text))] };
        Meter meter = meters.Create("Tsdb.Mqtt");
        meter.CreateObservableGauge(
            "mqtt_up",
            () => Read() is { Active: true } now ? new Measurement<int>[] { new(now is { Connected: true, Error: null } ? 1 : 0) } : [],
            description: "1 if the subscriber is connected and can store messages. Only the primary has it.");
        meter.CreateObservableGauge("mqtt_queued_bytes", () => Read().QueuedBytes, "By", "Memory of the messages that are not stored yet.");
        Count("mqtt_messages_received", "Messages that match a pattern.", now => now.Patterns.Sum(one => one.Messages));
        Count("mqtt_messages_unmatched", "Messages that match no pattern.", now => now.Unmatched);
        Count("mqtt_messages_invalid", "Messages that are too large, unreadable or have an unreadable row.", now => now.Patterns.Sum(one => one.Invalid));
        Count("mqtt_messages_retained", "Retained messages, which are not stored.", now => now.Patterns.Sum(one => one.Retained));
        Count("mqtt_messages_dropped", "QoS 0 messages that were received but could not be kept.", now => now.Dropped);
        Count("mqtt_lines_rejected", "Lines of messages that the database has rejected.", now => now.Patterns.Sum(one => one.RejectedLines));
        Count("mqtt_members_skipped", "Values that were left out of their rows.", now => now.Patterns.Sum(one => one.SkippedMembers));
        Count("mqtt_times_replaced", "Rows whose time could not be read.", now => now.Patterns.Sum(one => one.ReplacedTimes));
        Count("mqtt_sessions_lost", "Connections at which the broker had lost the session, or may have.", now => now.SessionsLost);

        void Count(string name, string description, Func<MqttStatus, long> read) => meter.CreateObservableCounter(name, () => read(Read()), null, description);
    }

    /// <inheritdoc cref="MqttStatus.Active"/>
    public bool IsActive
    {
        get => Read().Active;
        set => Change(now => now with { Active = value });
    }

    /// <summary>That of the last connection.</summary>
    public MessageQueue? Queue { private get; set; }

    /// <summary>Returns true once that connection has ended, which is before <see cref="Disconnected"/> if its messages are still to be stored.</summary>
    public Func<bool> HasEnded { private get; set; } = () => false;

    public MqttStatus Read()
    {
        lock (_gate)
        {
            return _status with
            {
                Connected = _status.Connected && !HasEnded(),
                Error = _status.Active ? _writeError ?? _connectionError : null,
                QueuedBytes = Queue?.Bytes ?? 0,
                Patterns = Array.ConvertAll(_status.Patterns, pattern => pattern with { }),
            };
        }
    }

    /// <param name="clientId">The ID of the session.</param>
    /// <param name="refusal">What is not subscribed; null if nothing.</param>
    /// <param name="expirySeconds">See <see cref="MqttStatus.SessionExpirySeconds"/>.</param>
    public void Connected(string clientId, string? refusal, long? expirySeconds)
    {
        lock (_gate)
        {
            if (!_status.Connected)
            {
                LogConnected(_logger, _status.Broker, clientId);
            }

            if (expirySeconds is { } seconds && seconds != _status.SessionExpirySeconds)
            {
                LogShortExpiry(_logger, seconds);
            }

            (_status, _connectionError) = (_status with { Connected = true, ClientId = clientId, SessionExpirySeconds = expirySeconds }, refusal);
            Warn("A subscription is incomplete", refusal);
        }
    }

    /// <param name="reason">Null if this server has ended the connection.</param>
    public void Disconnected(string? reason)
    {
        lock (_gate)
        {
            (_status, _connectionError, _writeError) = (_status with { Connected = false }, reason, null);
            Warn($"No connection to {_status.Broker}", reason);
        }
    }

    /// <summary>Counts a possible gap.</summary>
    public void SessionLost(string reason)
    {
        Change(now => now with { SessionsLost = now.SessionsLost + 1 });
        Warn("Messages may be missing", reason);
    }

    /// <summary>Warns once. It is no error, because some brokers have no other QoS.</summary>
    public void GrantedOnlyQos0(string filter)
    {
        if (!Interlocked.Exchange(ref _hasWarnedOfQos0, true))
        {
            LogOnlyQos0(_logger, filter);
        }
    }

    /// <summary>Warns of QoS 1 messages that may be stored and stay unacknowledged, unless there are none.</summary>
    public void MayRepeat(int count, string cause)
    {
        string reason = $"{cause} during a batch of {count}, which the broker will repeat, with any earlier messages whose acknowledgments it has missed";
        Warn("A batch may be stored twice", count > 0 ? reason : null);
    }

    public void Dropped(int count, string reason)
    {
        Change(now => now with { Dropped = now.Dropped + count });
        Warn("Dropped QoS 0 messages", count > 0 ? reason : null);
    }

    public void CannotWrite(string reason)
    {
        lock (_gate)
        {
            _writeError = $"messages cannot be stored: {reason}";
            Warn("Messages cannot be stored, and stay unacknowledged", reason);
        }
    }

    /// <summary>Counts a message, and returns false if it is not to be stored.</summary>
    /// <param name="delivery">The message.</param>
    /// <param name="pattern">The index of its pattern; null for none.</param>
    public bool Admit(Delivery delivery, int? pattern)
    {
        MqttApplicationMessage message = delivery.Message;
        lock (_gate)
        {
            if (pattern is null)
            {
                _status = _status with { Unmatched = _status.Unmatched + 1, LastUnmatchedTopic = message.Topic };
                Warn("Skipped a message", $"its topic {message.Topic} matches no pattern");
                return false;
            }

            MqttPatternStatus status = _status.Patterns[pattern.Value];
            status.Messages++;
            if (_patterns[pattern.Value].IsIgnored)
            {
                return false;
            }

            if (delivery.IsReplay)
            {
                status.Retained++;
                return false;
            }

            if (message.Payload.Length > PacketReader.MaxPayloadBytes)
            {
                status.Invalid++;
                Fail(status, message, "Skipped a message", $"it is too large; the limit is {PacketReader.MaxPayloadBytes} bytes");
                return false;
            }

            return true;
        }
    }

    public void Converted(int pattern, MqttApplicationMessage message, MessageLines lines)
    {
        lock (_gate)
        {
            MqttPatternStatus status = _status.Patterns[pattern];
            status.LastMessage = ExampleOf(message, Excerpt(new ReadOnlySequence<byte>(lines.Text.WrittenMemory)).TrimEnd('\n'));
            status.Invalid += lines.Faults.Exists(fault => fault.Kind == MessageFault.Invalid) ? 1 : 0;
            foreach ((MessageFault kind, string reason) in lines.Faults)
            {
                status.SkippedMembers += kind == MessageFault.SkippedMember ? 1 : 0;
                status.ReplacedTimes += kind == MessageFault.ReplacedTime ? 1 : 0;
                Fail(status, message, Describe(kind), reason);
            }
        }
    }

    /// <summary>Records a write that is not to be repeated.</summary>
    public void Written(int pattern, InProcessResponse response)
    {
        lock (_gate)
        {
            _writeError = null;
            if (!response.IsSuccess)
            {
                _status.Patterns[pattern].RejectedLines += response.RejectedLines;
                Fail(_status.Patterns[pattern], message: null, "Lines were rejected", response.Error.TrimEnd('.'));
            }
        }
    }

    // Logs a warning, at most once a minute for an outcome, and unless the reason is null.
    private void Warn(string outcome, string? reason)
    {
        lock (_gate)
        {
            if (reason is not null && (_warnings.GetValueOrDefault(outcome) ?? (_warnings[outcome] = new LogThrottle(_time, LogInterval))).IsDue())
            {
                LogWarning(_logger, outcome, reason);
            }
        }
    }

    private static string Describe(MessageFault fault) => fault switch
    {
        MessageFault.SkippedMember => "Skipped a value",
        MessageFault.ReplacedTime => "Used the time of receipt",
        _ => "Skipped a row",
    };

    private static string Excerpt(ReadOnlySequence<byte> text) =>
        System.Text.Encoding.UTF8.GetString(text.Slice(0, Math.Min(text.Length, MaxExampleBytes)));

    [LoggerMessage(1, LogLevel.Information, "Connected to the MQTT broker {Broker} as {ClientId}")]
    private static partial void LogConnected(ILogger logger, string? broker, string clientId);

    [LoggerMessage(2, LogLevel.Warning, "MQTT: {Outcome}: {Reason}. This is logged at most once a minute")]
    private static partial void LogWarning(ILogger logger, string outcome, string reason);

    [LoggerMessage(3, LogLevel.Warning, "MQTT: The broker grants only QoS 0 for {Filter}, so messages are lost while this server is not connected")]
    private static partial void LogOnlyQos0(ILogger logger, string filter);

    [LoggerMessage(4, LogLevel.Warning, "MQTT: The broker keeps the session for only {Seconds} s, so messages are lost if this server is away for longer")]
    private static partial void LogShortExpiry(ILogger logger, long seconds);

    private void Fail(MqttPatternStatus status, MqttApplicationMessage? message, string outcome, string reason)
    {
        status.LastError = ExampleOf(message, $"{outcome}: {reason}");
        Warn($"{outcome} for {status.Pattern}", reason);
    }

    private MqttExample ExampleOf(MqttApplicationMessage? message, string result) =>
        new(_time.GetUtcNow().UtcDateTime, message?.Topic, message is null ? null : Excerpt(message.Payload), result);

    private void Change(Func<MqttStatus, MqttStatus> change)
    {
        lock (_gate)
        {
            _status = change(_status);
        }
    }
}
