using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Writing;
using Tsdb.Storage.Deletion;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Retention;

namespace Tsdb.Storage.Tenants;

/// <summary>Writes and counts the samples of one tenant, and enforces its series limit. Thread-safe.</summary>
/// <param name="stored">The appender for series in stored form.</param>
/// <param name="owner">Writes the rows that have a rule.</param>
/// <param name="tenant">The tenant. This appender resolves series in its main namespace.</param>
/// <param name="retention">The per-tenant retention limits.</param>
/// <param name="direct">Closed once writes must be routed.</param>
/// <param name="deleted">Counts the series that no longer hold the limit.</param>
internal sealed class TenantAppender(
    EngineAppender stored, RowOwner owner, TenantId tenant, TenantRetention retention, DirectWrites direct, DeletedCounts deleted)
    : IAppender, ISeriesLimit, IMonitoringAppender
{
    /// <summary>The reason for rejecting labels that <see cref="SeriesNamespace.MayWrite"/> does not accept.</summary>
    public const string Reserved = "a label name starts with U+10FFFE, which is reserved";

    private const int StackBytes = 1024;
    private const int MaxDeletedLimits = 4; // deleted series stay in memory for hours, so deleting must not lift the limit altogether

    private static long s_created;

    private readonly long _number = Interlocked.Increment(ref s_created);
    private readonly Lock _gate = new(); // held from counting the series until one is added; acquired before a shard lock
    private readonly SeriesNamespace[] _namespaces = SeriesNamespace.BothOf(tenant);
    private readonly AsyncLocal<StrongBox<long>?> _deferred = new();
    private readonly Dictionary<SeriesPriority, SeriesReserve> _reserves = []; // since the tenant was last within its limit; guarded by _gate
    private volatile SeriesLimit? _limit;
    private long _samples;
    private long _countedSamples;
    private long _rejectedSeries;
    private long _otherSeries;
    private int _appending; // batches in flight
    private bool _isClosed;

    /// <summary>The maximum number of head series in both namespaces; null for no limit.</summary>
    public long? MaxSeries
    {
        get => _limit?.Max;
        set => _limit = value is { } max ? new SeriesLimit(max, $"new series rejected: the tenant has reached its limit of {max} (limit series)") : null;
    }

    /// <summary>Added to the number of head series when <see cref="MaxSeries"/> is checked: the series in other shard groups.</summary>
    public long OtherSeries
    {
        get => Volatile.Read(ref _otherSeries);
        set => Volatile.Write(ref _otherSeries, value);
    }

    /// <summary>Samples appended so far.</summary>
    public long Samples => Interlocked.Read(ref _samples);

    /// <summary>The appended samples whose count was not deferred.</summary>
    public long CountedSamples => Interlocked.Read(ref _countedSamples);

    /// <summary>The number of series rejected because of <see cref="MaxSeries"/>.</summary>
    public long RefusedSeries => Interlocked.Read(ref _rejectedSeries);

    /// <summary>Resolves series in the typed namespace. Everything else, including handles and batches, is shared with this appender.</summary>
    public IAppender Typed => field ??= new NamespaceAppender(this, _namespaces[1]);

    /// <inheritdoc/>
    public TenantId Tenant => tenant;

    /// <inheritdoc/>
    public int ShardCount => stored.ShardCount;

    /// <inheritdoc/>
    public long OldestAcceptedTimestampNs => Math.Max(stored.OldestAcceptedTimestampNs, retention.OldestKeptNs(Tenant));

    /// <inheritdoc/>
    public long Forgettings => stored.Forgettings;

    /// <inheritdoc/>
    public HandleReview ReviewHandles(long since) => stored.ReviewHandles(since);

    /// <inheritdoc/>
    public bool AreKnown(ReadOnlySpan<SeriesHandle> handles) => stored.AreKnown(handles);

    /// <inheritdoc/>
    public SeriesHandle Resolve(ReadOnlySpan<byte> canonicalLabels) => Resolve(_namespaces[0], canonicalLabels);

    /// <inheritdoc/>
    public bool TryResolve(ReadOnlySpan<byte> canonicalLabels, out SeriesHandle series, [NotNullWhen(false)] out string? rejection) =>
        TryResolve(_namespaces[0], canonicalLabels, out series, out rejection);

    /// <inheritdoc/>
    public bool TryAdmit(ReadOnlySpan<byte> canonicalLabels, SeriesPriority priority, out SeriesHandle series, [NotNullWhen(false)] out string? rejection) =>
        TryResolve(_namespaces[0], canonicalLabels, priority, isRetried: false, out series, out rejection);

    /// <inheritdoc/>
    public void Append(WriteBatch batch) => Append(rows: null, batch);

    /// <inheritdoc/>
    public void AppendRows(RowBatch rows, WriteBatch batch) => Append(rows, batch);

    /// <inheritdoc/>
    public ValueTask WaitAsync(WriteBatch batch, Durability durability, CancellationToken cancellationToken) =>
        stored.WaitAsync(batch, durability, cancellationToken);

    /// <inheritdoc/>
    public FullLimit? FindFull() =>
        _limit is { } limit && !HasRoom(limit.Max) ? new FullLimit(_number, stored.CountSeries(_namespaces), Forgettings, limit.Refusal) : null;

    /// <inheritdoc/>
    public void CountRejected(int series) => Interlocked.Add(ref _rejectedSeries, series);

    /// <summary>Adds to the written samples.</summary>
    public void Count(long samples)
    {
        Interlocked.Add(ref _samples, samples);
        Interlocked.Add(ref _deferred.Value is { } deferred ? ref deferred.Value : ref _countedSamples, samples);
    }

    /// <exception cref="UnavailableException">The tenant was deleted.</exception>
    public void ThrowIfClosed()
    {
        if (Volatile.Read(ref _isClosed))
        {
            throw new UnavailableException("The tenant was deleted.", TimeSpan.FromSeconds(1));
        }
    }

    /// <summary>Counts the samples that the calling async method appends in the result instead of <see cref="CountedSamples"/>.</summary>
    public StrongBox<long> DeferSampleCount() => _deferred.Value = new();

    /// <summary>Rejects further samples and waits for in-flight appends, so that a subsequent deletion sees all samples.</summary>
    public void Close()
    {
        Interlocked.Exchange(ref _isClosed, true);
        WaitForAppends();
    }

    /// <summary>Returns once no append is in flight.</summary>
    public void WaitForAppends() => SpinWait.SpinUntil(() => Volatile.Read(ref _appending) == 0);

    private void Append(RowBatch? rows, WriteBatch batch)
    {
        int count = rows?.Cells.Length ?? batch.Count;
        Interlocked.Increment(ref _appending);
        try
        {
            ThrowIfClosed();
            direct.ThrowIfClosed();
            if (rows is null)
            {
                stored.Append(batch);
            }
            else
            {
                owner.Append(tenant, rows, batch);
            }

            Count(count);
        }
        finally
        {
            Interlocked.Decrement(ref _appending);
        }
    }

    private SeriesHandle Resolve(SeriesNamespace space, ReadOnlySpan<byte> canonicalLabels) =>
        TryResolve(space, canonicalLabels, out SeriesHandle series, out string? rejection) ? series
        : rejection == Reserved ? throw new ArgumentException($"The series is rejected: {Reserved}.", nameof(canonicalLabels))
        : throw new LimitExceededException("The tenant needs another series", MaxSeries.GetValueOrDefault(), nameof(MaxSeries));

    private bool TryResolve(SeriesNamespace space, ReadOnlySpan<byte> canonicalLabels, out SeriesHandle series, [NotNullWhen(false)] out string? rejection) =>
        TryResolve(space, canonicalLabels, SeriesPriority.Ordinary, isRetried: true, out series, out rejection);

    private bool TryResolve(
        SeriesNamespace space, ReadOnlySpan<byte> canonicalLabels, SeriesPriority priority, bool isRetried, out SeriesHandle series,
        [NotNullWhen(false)] out string? rejection)
    {
        (series, rejection) = (default, null);
        if (!space.MayWrite(canonicalLabels))
        {
            rejection = Reserved;
            return false;
        }

        ReadOnlySpan<byte> asStored = space.Stored(canonicalLabels, stackalloc byte[space.IsDefault ? 0 : StackBytes]);
        if (stored.Admission is { } admission && !admission.HasMemoryFor(asStored.Length) && !stored.Contains(asStored)
            && !TryReserveMemory(admission, priority, asStored.Length))
        {
            // The exception is retryable, unlike a rejected series: a client must keep its samples.
            rejection = isRetried ? throw admission.Reject() : admission.CountRejection();
            return false;
        }

        if (_limit is not { } limit)
        {
            series = stored.Resolve(asStored);
            return true;
        }

        lock (_gate)
        {
            if (stored.Contains(asStored))
            {
                series = stored.Resolve(asStored);
                return true;
            }

            if (HasRoom(limit.Max))
            {
                _reserves.Clear();
                series = stored.Resolve(asStored);
                return true;
            }

            if (priority != SeriesPriority.Ordinary && ReserveOf(priority) is var reserve && reserve.HasRoom(limit.Max))
            {
                series = stored.Resolve(asStored);
                reserve.Add(series);
                return true;
            }
        }

        CountRejected(1);
        rejection = limit.Refusal;
        return false;
    }

    private SeriesReserve ReserveOf(SeriesPriority priority) =>
        _reserves.TryGetValue(priority, out SeriesReserve? reserve) ? reserve : _reserves[priority] = new SeriesReserve(stored, priority);

    // The reserve of ordinary series is for the tenants that did not fill the heap.
    private bool TryReserveMemory(SeriesAdmission admission, SeriesPriority priority, int labelBytes) =>
        (priority != SeriesPriority.Ordinary && admission.TryReserve(tenant, priority, labelBytes))
        || (!HasMostSeries() && admission.TryReserve(tenant, SeriesPriority.Ordinary, labelBytes));

    private bool HasRoom(long max) => stored.CountSeries(_namespaces) + OtherSeries - max is var excess
        && (excess < 0 || (excess / MaxDeletedLimits < max && excess < deleted.Of(tenant)));

    // The total is read first, so that the concurrent writes of an only tenant cannot make it look smaller.
    private bool HasMostSeries() => stored.SeriesCount <= 2 * stored.CountSeries(_namespaces);

    private sealed record SeriesLimit(long Max, string Refusal);

    private sealed class NamespaceAppender(TenantAppender main, SeriesNamespace space) : IAppender, ISeriesLimit
    {
        public TenantId Tenant => main.Tenant;

        public int ShardCount => main.ShardCount;

        public long OldestAcceptedTimestampNs => main.OldestAcceptedTimestampNs;

        public long Forgettings => main.Forgettings;

        public HandleReview ReviewHandles(long since) => main.ReviewHandles(since);

        public bool AreKnown(ReadOnlySpan<SeriesHandle> handles) => main.AreKnown(handles);

        public SeriesHandle Resolve(ReadOnlySpan<byte> canonicalLabels) => main.Resolve(space, canonicalLabels);

        public bool TryResolve(ReadOnlySpan<byte> canonicalLabels, out SeriesHandle series, [NotNullWhen(false)] out string? refusal) =>
            main.TryResolve(space, canonicalLabels, out series, out refusal);

        public FullLimit? FindFull() => main.FindFull();

        public void CountRejected(int series) => main.CountRejected(series);

        public void Append(WriteBatch batch) => main.Append(batch);

        public ValueTask WaitAsync(WriteBatch batch, Durability durability, CancellationToken cancellationToken) =>
            main.WaitAsync(batch, durability, cancellationToken);
    }
}
