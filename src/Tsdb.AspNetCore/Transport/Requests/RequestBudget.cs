using System.Diagnostics.Metrics;
using Tsdb.AspNetCore.Configuration;
using Tsdb.Model.Placement;

namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>The memory that the bodies of all requests share, each through its <see cref="RequestMemory"/>. Safe for concurrent use.</summary>
internal sealed class RequestBudget : IDisposable
{
    private readonly Meter _meter = new("Tsdb.Requests");
    private long _usedBytes;
    private long _rejections;

    /// <summary>Creates an unused budget.</summary>
    public RequestBudget(EndpointOptions options)
    {
        LimitBytes = options.Http.MaxTotalRequestBytes;
        DataDirectory = options.DataDirectory;
        _meter.CreateObservableGauge("request_memory", () => UsedBytes, "By", "Memory in use by request bodies.");
        _meter.CreateObservableCounter(
            "request_memory_rejections", () => Rejections, "{request}", "Requests rejected with 503 at the request body memory limit.");
    }

    /// <summary>The size of the budget.</summary>
    public long LimitBytes { get; }

    /// <summary>The first choice for a body that does not fit in memory.</summary>
    public string TemporaryDirectory { get; set; } = Path.GetTempPath();

    /// <summary>The second choice.</summary>
    public string DataDirectory { get; }

    /// <summary>The bytes currently in use.</summary>
    public long UsedBytes => Volatile.Read(ref _usedBytes);

    /// <summary>How many reservations were rejected.</summary>
    public long Rejections => Volatile.Read(ref _rejections);

    /// <summary>The unit in which <see cref="ArrivingBody"/> measures a pause. Tests shorten it.</summary>
    public TimeSpan PauseSecond { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>Returns the budget that applies to a request.</summary>
    public static RequestBudget Of(HttpContext context) =>
        context.Features.Get<RequestBudget>() ?? context.RequestServices.GetRequiredService<RequestBudget>(); // an application sets the feature

    /// <summary>Reserves bytes; returns false, and reserves nothing, if the budget or a tenant's <see cref="FairShare"/> would be exceeded.</summary>
    public bool TryReserve(long bytes, RequestShare? share = null)
    {
        long usedBytes = Interlocked.Add(ref _usedBytes, bytes);
        if (share is null ? usedBytes <= LimitBytes : FairShare.Allows(share.Add(bytes), usedBytes, LimitBytes))
        {
            return true;
        }

        Release(bytes, share);
        Interlocked.Increment(ref _rejections);
        return false;
    }

    /// <summary>Reserves bytes for an optional buffer; returns false if less than half of the budget would remain free.</summary>
    public bool TryReserveSpare(long bytes)
    {
        if (Interlocked.Add(ref _usedBytes, bytes) <= LimitBytes / 2)
        {
            return true;
        }

        Release(bytes);
        return false;
    }

    /// <summary>Releases reserved bytes.</summary>
    public void Release(long bytes, RequestShare? share = null)
    {
        share?.Add(-bytes);
        Interlocked.Add(ref _usedBytes, -bytes);
    }

    /// <inheritdoc/>
    public void Dispose() => _meter.Dispose();
}
