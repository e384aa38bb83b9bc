using System.Collections.Concurrent;
using Tsdb.Model.Placement;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest.SeriesKeys;

/// <summary>
/// The entries of a <see cref="TwoGenerationCache{TGeneration}"/>: a young and an old generation for each tenant, within one limit. When the young ones are
/// full, or when the engine's series grow older (<see cref="Follow"/>), they become the old ones and these are dropped. Safe for concurrent use.
/// </summary>
/// <remarks>
/// They serve all requests of an engine. Readers take no lock; only new series and series coming back from idleness do. Entries per request or per thread
/// would need no lock either, but would keep every series in memory once per thread.
/// </remarks>
/// <typeparam name="TGeneration">Holds the entries.</typeparam>
/// <param name="appender">The engine, which knows which series left memory.</param>
/// <param name="maxBytes">Memory they may take, about.</param>
internal sealed class CacheGenerations<TGeneration>(IAppender appender, long maxBytes)
    where TGeneration : class, ICacheGeneration, new()
{
    private readonly ConcurrentDictionary<TenantId, Pair> _tenants = [];
    private readonly TGeneration _empty = new(); // stands for all that have no entries, and never gets one
    private long _reviewed = appender.ReviewHandles(since: 0).Moment; // written under Gate
    private long _youngBytes; // of all tenants, as last counted; guarded by Gate
    private ulong _lastNumber;

    /// <summary>Memory held, in bytes.</summary>
    public long SizeBytes => _tenants.Values.Sum(pair => SizeOf(pair.Young) + SizeOf(pair.Old));

    /// <summary>Held by writers; taken alone.</summary>
    public Lock Gate { get; } = new();

    /// <summary>The generations of a tenant.</summary>
    public Pair Of(TenantId tenant) => _tenants.GetOrAdd(tenant, static (_, empty) => new Pair(empty), _empty);

    /// <summary>A number above 0 that is never given again, for entries that others refer to.</summary>
    public ulong NextNumber() => Interlocked.Increment(ref _lastNumber);

    /// <summary>Says whether the engine still knows the series of an old entry.</summary>
    public bool AreKnown(ReadOnlySpan<SeriesHandle> handles) => appender.AreKnown(handles);

    /// <summary>Asks the engine whether series have left memory; entries are then checked before they are used again.</summary>
    public void Follow()
    {
        if (appender.ReviewHandles(Volatile.Read(ref _reviewed)).Trust == HandleTrust.Full)
        {
            return;
        }

        lock (Gate)
        {
            HandleReview review = appender.ReviewHandles(_reviewed); // another thread may have been here meanwhile
            if (review.Trust != HandleTrust.Full)
            {
                BeginGeneration();
            }

            if (review.Trust == HandleTrust.None)
            {
                BeginGeneration();
            }

            Volatile.Write(ref _reviewed, review.Moment);
        }
    }

    /// <summary>The generation that a tenant's new entry goes to. To be called with the gate held.</summary>
    public TGeneration MakeRoom(Pair pair)
    {
        long sizeBytes = SizeOf(pair.Young);
        _youngBytes += sizeBytes - pair.CountedBytes;
        pair.CountedBytes = sizeBytes;
        if (_youngBytes >= maxBytes / 2)
        {
            BeginGeneration();
        }

        return pair.Young == _empty ? pair.Young = new TGeneration() : pair.Young;
    }

    private long SizeOf(TGeneration generation) => generation == _empty ? 0 : generation.SizeBytes;

    private void BeginGeneration()
    {
        _youngBytes = 0;
        foreach (Pair pair in _tenants.Values)
        {
            (pair.Old, pair.Young, pair.CountedBytes) = (pair.Young, _empty, 0);
        }
    }

    /// <summary>The generations of one tenant; written with the gate held.</summary>
    internal sealed class Pair(TGeneration empty)
    {
        /// <summary>Where entries are looked for first.</summary>
        public volatile TGeneration Young = empty;

        /// <summary>Where idle entries are.</summary>
        public volatile TGeneration Old = empty;

        /// <summary>The size of the young one when it was last looked at.</summary>
        public long CountedBytes;
    }
}
