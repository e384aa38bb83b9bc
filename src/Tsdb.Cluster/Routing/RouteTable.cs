using Tsdb.Model.Errors;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Head.Shards;

namespace Tsdb.Cluster.Routing;

/// <summary>Numbers the series that this node routes, so that the parsers cache handles as they do for an engine. Safe for concurrent use.</summary>
/// <remarks>
/// Idle series are forgotten by starting a new generation, into which the active ones are resolved again. The former one stays for a while, for requests in
/// flight. A route names no group, so a new map invalidates nothing.
/// </remarks>
/// <param name="admission">Measures the heap; null for no limit.</param>
/// <param name="time">The clock.</param>
internal sealed class RouteTable(SeriesAdmission? admission, TimeProvider time)
{
    private const int MinSeriesUnderPressure = 100_000; // a smaller generation is not what fills the heap

    private static readonly TimeSpan Lifetime = TimeSpan.FromHours(1);
    private static readonly TimeSpan LifetimeUnderPressure = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan GracePeriod = TimeSpan.FromMinutes(10);

    private readonly Lock _gate = new(); // guards additions and rotations
    private volatile RouteGeneration _young = new(first: 0);
    private volatile RouteGeneration? _old;
    private long _rotatedAt = time.GetTimestamp();
    private long _rotations;

    /// <summary>The number of generations that have ended.</summary>
    public long Rotations => Volatile.Read(ref _rotations);

    /// <summary>Returns true if a series is in the current generation.</summary>
    public bool IsCurrent(uint series) => _young.Contains(series);

    /// <summary>Returns the generation of a series.</summary>
    /// <exception cref="UnavailableException">The series was resolved too long ago.</exception>
    public RouteGeneration GenerationOf(uint series) => _young is var young && young.Contains(series) ? young
        : _old is { } old && old.Contains(series) ? old
        : throw new UnavailableException("A series was evicted from memory during this request; retry it.", TimeSpan.FromSeconds(1));

    /// <summary>Finds or adds a series, by its labels in stored form.</summary>
    public uint Resolve(ReadOnlySpan<byte> labels)
    {
        uint hash = SeriesTable.HashOf(labels);
        if (_young.TryFind(labels, hash, out uint series))
        {
            return series;
        }

        Route route = _old is { } old && old.TryFind(labels, hash, out uint former) ? old[former] : Route.Of(labels);
        bool isUnderPressure = admission is not null && _young.Count >= MinSeriesUnderPressure && !admission.HasMemoryFor(labels.Length);
        lock (_gate)
        {
            if (isUnderPressure && time.GetElapsedTime(_rotatedAt) >= LifetimeUnderPressure)
            {
                Rotate();
            }

            return _young.TryFind(labels, hash, out series) ? series : _young.Add(labels, hash, route);
        }
    }

    /// <summary>Ends the generations that are due. Call periodically.</summary>
    public void Expire()
    {
        lock (_gate)
        {
            TimeSpan age = time.GetElapsedTime(_rotatedAt);
            _old = age < GracePeriod ? _old : null;
            if (age >= Lifetime)
            {
                Rotate();
            }
        }
    }

    private void Rotate()
    {
        _old = _young;
        _young = new RouteGeneration(_young.Next);
        _rotatedAt = time.GetTimestamp();
        Volatile.Write(ref _rotations, _rotations + 1);
    }
}
