using Tsdb.Model.Files;

namespace Tsdb.Embedded.Forwarding;

/// <summary>Decides when a forwarder probes its route, and passes on the probes of others. Thread-safe.</summary>
/// <remarks>
/// A cycle is complete once its last link comes up, so a sender probes at its start and after each failure. A link of remote write sends no probe, so a sender
/// also probes when it gets the data of another TsdbServer. A database without a host probes only then, since it usually cannot receive anything.
/// </remarks>
internal sealed class CycleGuard(ForwardOptions options, IFileSystem files, TimeProvider time, Random random) : IDisposable
{
    public const string Error =
        "the target sends its data back to this database, directly or through other servers, so nothing is forwarded: "
        + "remove Forward:Url or remote_write from one server of that cycle";

    private static readonly TimeSpan RecheckInterval = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new(); // guards the fields below
    private readonly TargetConnections _connections = new(options, files); // its own, since a probe passes while a request is in flight
    private bool _isDue = options.Serving is not null;
    private long? _receivedAt; // of the last write that made a probe due

    /// <summary>Identifies this run of the forwarder.</summary>
    public string Id { get; } = $"{random.NextInt64():x16}";

    /// <summary>Call it before storing the data of another TsdbServer.</summary>
    public void OnReceiving()
    {
        lock (_gate)
        {
            if (_receivedAt is not { } at || time.GetElapsedTime(at) >= RecheckInterval)
            {
                (_isDue, _receivedAt) = (true, time.GetTimestamp());
            }
        }
    }

    /// <summary>Call it when a request has failed, or a probe has not cleared the route.</summary>
    public void OnFailure()
    {
        lock (_gate)
        {
            _isDue = options.Serving is not null || _receivedAt is not null;
        }
    }

    /// <summary>Returns the probe that must precede the next data; null if none is due.</summary>
    public RouteProbe? TakeProbe()
    {
        lock (_gate)
        {
            (bool wasDue, _isDue) = (_isDue, false);
            return wasDue ? new RouteProbe([Id], IsSelective: options.Match.Count > 0) : null;
        }
    }

    /// <summary>Passes on a probe that this database has received, and returns where it ends.</summary>
    public async Task<RouteEnd> PassOnAsync(RouteProbe probe, CancellationToken cancellationToken)
    {
        if (probe.EndAt(Id) is { } end)
        {
            return end;
        }

        using var timeout = new CancellationTokenSource(RouteProbe.Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        using HttpRequestMessage request = TargetClient.CreateRequest(options, body: null);
        request.Headers.Add(RouteProbe.Header, probe.Through(Id, isSelective: options.Match.Count > 0).ToString());
        try
        {
            using HttpResponseMessage response = await Connect().SendAsync(request, either.Token).ConfigureAwait(false);
            return RouteProbe.EndOf(response);
        }
        catch (Exception error) when (error is HttpRequestException or IOException or OperationCanceledException or ObjectDisposedException)
        {
            return RouteEnd.Unknown;
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _connections.Dispose();
        }
    }

    private HttpMessageInvoker Connect()
    {
        lock (_gate)
        {
            return _connections.Get();
        }
    }
}
