using System.Diagnostics.Metrics;
using System.Net;
using Tsdb.Server.Configuration;
using Tsdb.Server.Transport;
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
    public void Responded(IPAddress sender, InProcessResponse response)
    {
        if (response.Status == StatusCodes.Status400BadRequest)
        {
            _linesRejected.Add(response.RejectedLines);
            if (_lineWarnings.IsDue())
            {
                LogRejectedLines(_logger, sender, response.Error);
            }
        }
        else if (!response.IsSuccess)
        {
            Dropped(sender, response.Describe(UdpSettings.Token));
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "Dropped a UDP datagram from {Sender}: {Reason}. This is logged at most once a minute")]
    private static partial void LogDropped(ILogger logger, IPAddress sender, string reason);

    [LoggerMessage(2, LogLevel.Warning, "Rejected lines of a UDP datagram from {Sender}: {Reason}. This is logged at most once a minute")]
    private static partial void LogRejectedLines(ILogger logger, IPAddress sender, string reason);
}
