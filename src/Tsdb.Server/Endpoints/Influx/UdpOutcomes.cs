using System.Diagnostics.Metrics;
using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Server.Endpoints.Influx;

/// <summary>Counts and logs what became of UDP datagrams, since their senders get no response. Safe for concurrent use.</summary>
internal sealed partial class UdpOutcomes
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly Counter<long> _received;
    private readonly Counter<long> _dropped;
    private readonly Counter<long> _linesRejected;
    private readonly LogThrottle _dropWarnings;
    private readonly LogThrottle _lineWarnings;
    private readonly ILogger _logger;

    public UdpOutcomes(IMeterFactory meters, TimeProvider time, ILogger<UdpListener> logger)
    {
        Meter meter = meters.Create("Tsdb.Udp");
        _received = meter.CreateCounter<long>("udp_datagrams_received", "{datagram}", "Datagrams of line protocol received.");
        _dropped = meter.CreateCounter<long>("udp_datagrams_dropped", "{datagram}", "Datagrams dropped because the queue was full or their write failed.");
        _linesRejected = meter.CreateCounter<long>("udp_lines_rejected", "{line}", "Lines of datagrams that were rejected.");
        (_dropWarnings, _lineWarnings, _logger) = (new LogThrottle(time, LogInterval), new LogThrottle(time, LogInterval), logger);
    }

    public void Received() => _received.Add(1);

    public void Dropped(IPAddress sender, string reason)
    {
        _dropped.Add(1);
        if (_dropWarnings.IsDue())
        {
            LogDropped(_logger, sender, reason);
        }
    }

    /// <summary>Records the response to a datagram's write.</summary>
    public void Responded(IPAddress sender, int status, string error)
    {
        if (status == StatusCodes.Status400BadRequest)
        {
            // The response may come from another node, so only its message has the count.
            Match count = RejectedLines().Match(error);
            _linesRejected.Add(count.Success ? long.Parse(count.Groups[1].ValueSpan, CultureInfo.InvariantCulture) : 1);
            if (_lineWarnings.IsDue())
            {
                LogRejectedLines(_logger, sender, error);
            }
        }
        else if (status != StatusCodes.Status204NoContent)
        {
            bool isDenied = status is StatusCodes.Status401Unauthorized or StatusCodes.Status403Forbidden;
            Dropped(sender, isDenied ? $"{UdpSettings.Token.Key} must be a token that may write" : $"status {status}: {error.TrimEnd('.')}");
        }
    }

    [GeneratedRegex(@"\A[a-z ]+: ([0-9]{1,9}) of [0-9]+ lines")]
    private static partial Regex RejectedLines();

    [LoggerMessage(1, LogLevel.Warning, "Dropped a UDP datagram from {Sender}: {Reason}. This is logged at most once a minute")]
    private static partial void LogDropped(ILogger logger, IPAddress sender, string reason);

    [LoggerMessage(2, LogLevel.Warning, "Rejected lines of a UDP datagram from {Sender}: {Reason}. This is logged at most once a minute")]
    private static partial void LogRejectedLines(ILogger logger, IPAddress sender, string reason);
}
