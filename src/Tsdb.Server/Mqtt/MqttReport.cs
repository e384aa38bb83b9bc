using System.Buffers;
using System.Diagnostics.Metrics;
using System.Text;
using MQTTnet;
using Tsdb.Ingest.Messages;
using Tsdb.Server.Configuration;
using Tsdb.Server.Transport;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Server.Mqtt;

/// <summary>Counts and logs what becomes of the connection and its messages, since publishers get no response. Safe for concurrent use.</summary>
internal sealed partial class MqttReport
{
    private const int MaxPayloadBytes = 1 << 20;
    private const int MaxExampleBytes = 1000;

    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new(); // guards the fields below, and the patterns
    private readonly Dictionary<string, LogThrottle> _warnings = [];
    private readonly SilentFilters _silent;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private MqttStatus _status;
    private string? _connectionError;
    private string? _writeError;
    private HashSet<string> _unrenewed = [];
    private bool _isGapCounted; // by this connection attempt

    public MqttReport(MqttOptions options, IMeterFactory meters, TimeProvider time, ILogger<MqttReport> logger)
    {
        (_silent, _time, _logger) = (new SilentFilters(options, time), time, logger);
        _status = new MqttStatus(Enabled: true) { Broker = options.Url, Patterns = [.. options.Patterns.Select(one => new MqttPatternStatus(one.Text))] };
        Meter meter = meters.Create("Tsdb.Mqtt");
        meter.CreateObservableGauge(
            "mqtt_up",
            () => Read() is { Active: true } now ? new Measurement<int>[] { new(now is { Connected: true, Error: null } ? 1 : 0) } : [],
            description: "1 if the subscriber is connected and can store messages. Only the primary has it.");
        meter.CreateObservableGauge("mqtt_queued_bytes", () => Read().QueuedBytes, "By", "Memory of the messages that are not stored yet.");
        meter.CreateObservableGauge(
            "mqtt_renewals_omitted", () => Read().OmitsRenewals ? 1 : 0, description: "1 while a missing subscription would be neither noticed nor renewed.");
        meter.CreateObservableGauge(
            "mqtt_silent_filters", () => Read().SilentFilters.Length, description: "Filters that the connection has not renewed, and that deliver nothing.");
        Count("mqtt_messages_received", "Messages that match a pattern.", now => now.Patterns.Sum(one => one.Messages));
        Count("mqtt_messages_unmatched", "Messages that match no pattern.", now => now.Unmatched);
        Count("mqtt_messages_invalid", "Messages that are too large, unreadable or have an unreadable row.", now => now.Patterns.Sum(one => one.Invalid));
        Count("mqtt_messages_retained", "Retained messages, which are not stored.", now => now.Patterns.Sum(one => one.Retained));
        Count("mqtt_messages_dropped", "QoS 0 messages that were received but could not be kept.", now => now.Dropped);
        Count("mqtt_copies_skipped", "Copies of messages that an unknown filter had doubled.", now => now.SkippedCopies);
        Count("mqtt_lines_rejected", "Lines of messages that the database has rejected.", now => now.Patterns.Sum(one => one.RejectedLines));
        Count("mqtt_members_skipped", "Values that were left out of their rows.", now => now.Patterns.Sum(one => one.SkippedMembers));
        Count("mqtt_times_replaced", "Rows whose time could not be read.", now => now.Patterns.Sum(one => one.ReplacedTimes));
        Count("mqtt_overwrites", "Rows that overwrote a recent one, as duplicates=overwrite asks.", now => now.Patterns.Sum(one => one.Overwrites));
        Count("mqtt_sessions_lost", "Connections at which the broker had lost the session, or may have.", now => now.SessionsLost);
        Count("mqtt_large_replays", "Replays of retained messages that may have filled the broker's queue.", now => now.LargeReplays);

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
                OmitsRenewals = _status.Active && _status.OmitsRenewals,
                SilentFilters = _status.Active ? _silent.Value : [],
                QueuedBytes = Queue?.Bytes ?? 0,
                Patterns = Array.ConvertAll(_status.Patterns, pattern => pattern with { }),
            };
        }
    }

    /// <param name="clientId">The ID of the session.</param>
    /// <param name="missing">What is not subscribed; null if nothing.</param>
    /// <param name="unrenewed">The filters that may be missing.</param>
    public void Connected(string clientId, string? missing, string[] unrenewed)
    {
        lock (_gate)
        {
            if (!_status.Connected)
            {
                LogConnected(_logger, _status.Broker, clientId);
            }

            (_status, _connectionError, _isGapCounted) = (_status with { Connected = true, ClientId = clientId }, missing, false);
            _unrenewed = [.. unrenewed];
            WatchSilence();
            Warn("A subscription may be incomplete", missing);
        }
    }

    /// <param name="reason">Null if this server has ended the connection.</param>
    public void Disconnected(string? reason)
    {
        lock (_gate)
        {
            (_status, _connectionError, _writeError, _isGapCounted) = (_status with { Connected = false }, reason, null, false);
            WatchSilence();
            Warn($"No connection to {_status.Broker}", reason);
        }
    }

    /// <summary>Counts a possible gap, once for all the signs that a connection attempt finds.</summary>
    public void SessionLost(string reason)
    {
        lock (_gate)
        {
            (_status, _isGapCounted) = (_status with { SessionsLost = _status.SessionsLost + (_isGapCounted ? 0 : 1) }, true);
            Warn("Messages may be missing", reason);
        }
    }

    public void LargeReplay(string reason)
    {
        Change(now => now with { LargeReplays = now.LargeReplays + 1 });
        Warn("A replay may have displaced messages", reason);
    }

    /// <inheritdoc cref="MqttStatus.OmitsRenewals"/>
    public void OmitsRenewals(bool isSo)
    {
        bool begins = isSo && !Read().OmitsRenewals;
        Change(now => now with { OmitsRenewals = isSo });
        string reason = "the marker sessions that would show that are unavailable; if this lasts, pause the publishers and start once with "
            + $"{MqttSettings.QueueLimit.Option} unlimited; if it returns, use MQTT 5, or remove the broker's queue limit and keep that setting";
        Warn("Subscriptions are not renewed, so a rollback of the broker or this server can leave one missing", begins ? reason : null);
    }

    /// <summary>Warns of <see cref="SilentFilters"/>, unless there are none.</summary>
    public void AreSilent(string[] filters)
    {
        string reason = "if their devices have published, the session may have lost them: pause the publishers, confirm any change of patterns, "
            + $"and send POST {FilterCommands.RenewPath}; if that has not helped, check the broker's access list, or set another "
            + MqttSettings.ClientId.Option;
        Warn($"These filters have delivered nothing for 5 min: {string.Join(", ", filters)}", filters is [] ? null : reason);
    }

    /// <summary>Warns of filters that are removed although their markers may remain, unless there are none.</summary>
    public void MayLeaveMarkers(string[] filters)
    {
        string reason = "the broker has not accepted a second session; that matters only in MQTT 3.1.1, if you want such a filter again "
            + $"after a restore or a rollback of this server or the broker: send POST {FilterCommands.RenewPath} then";
        Warn($"Any markers of the removed {string.Join(", ", filters)} remain", filters is [] ? null : reason);
    }

    /// <summary>Warns, if so, that markers may have outlasted their session.</summary>
    public void MayLeaveGenerations(bool isSo)
    {
        string reason = "a connection to delete them has failed; that matters only if a snapshot of this server has used MQTT 3.1.1: "
            + $"after a restore or a rollback of this server or the broker, send POST {FilterCommands.RenewPath}";
        Warn("Any markers of an earlier session remain", isSo ? reason : null);
    }

    /// <summary>Warns, if so, that the <see cref="MarkerGenerations"/> are exhausted.</summary>
    public void LacksGeneration(bool isSo)
    {
        string reason = $"the broker keeps those of {MarkerGenerations.MaxCount} lost sessions; once the backlog has arrived, restart with another "
            + MqttSettings.ClientId.Option;
        Warn("No more markers are created", isSo ? reason : null);
    }

    /// <summary>Warns of QoS 1 messages that may be stored and stay unacknowledged, unless there are none.</summary>
    public void MayRepeat(int count, string cause)
    {
        string reason = $"{cause} during a batch of {count}, which the broker will repeat, with any earlier messages whose acknowledgments it has missed";
        Warn("A batch may be stored twice", count > 0 ? reason : null);
    }

    public void SkippedCopy() => Change(now => now with { SkippedCopies = now.SkippedCopies + 1 });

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
            WatchSilence();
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
            if (!delivery.IsReplay) // which even a broker that delivers nothing new may send
            {
                _silent.Note(message.Topic, pattern);
            }

            if (pattern is null)
            {
                _status = _status with { Unmatched = _status.Unmatched + 1, LastUnmatchedTopic = message.Topic };
                Warn("Skipped a message", $"its topic {message.Topic} matches no pattern");
                return false;
            }

            MqttPatternStatus status = _status.Patterns[pattern.Value];
            status.Messages++;
            status.Retained += delivery.IsReplay ? 1 : 0;
            if (!delivery.IsReplay && message.Payload.Length > MaxPayloadBytes)
            {
                status.Invalid++;
                Fail(status, message, "Skipped a message", $"it has {message.Payload.Length} bytes, and the limit is {MaxPayloadBytes}");
            }

            return !delivery.IsReplay && message.Payload.Length <= MaxPayloadBytes;
        }
    }

    public void Converted(int pattern, MqttApplicationMessage message, MessageLines lines)
    {
        lock (_gate)
        {
            MqttPatternStatus status = _status.Patterns[pattern];
            status.LastMessage = ExampleOf(message, Excerpt(new ReadOnlySequence<byte>(lines.Text.WrittenMemory)).TrimEnd('\n'));
            status.Invalid += lines.Faults.Exists(fault => fault.Kind == MessageFault.Invalid) ? 1 : 0;
            status.Overwrites += lines.Overwrites;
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
            if (_writeError is not null)
            {
                _writeError = null;
                WatchSilence();
            }

            if (!response.IsSuccess)
            {
                _status.Patterns[pattern].RejectedLines += response.RejectedLines;
                Fail(_status.Patterns[pattern], message: null, "Lines were rejected", response.Error.TrimEnd('.'));
            }
        }
    }

    /// <summary>Logs a warning, at most once a minute for an outcome, and unless the reason is null.</summary>
    public void Warn(string outcome, string? reason)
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

    // An outage or a failing write holds up all filters, and so says nothing about them.
    private void WatchSilence() => _silent.Watch(_status.Connected && _writeError is null ? _unrenewed : []);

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
