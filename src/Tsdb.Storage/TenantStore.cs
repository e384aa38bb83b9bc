using System.Runtime.CompilerServices;
using Tsdb.Model.Elections;
using Tsdb.Model.Exemplars;
using Tsdb.Model.Matching;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage.Databases;
using Tsdb.Storage.Postings;
using Tsdb.Storage.State;
using Tsdb.Storage.Statistics;
using Tsdb.Storage.Tenants;

namespace Tsdb.Storage;

/// <summary>One tenant's part of a database, with its limits. Thread-safe.</summary>
/// <remarks>Limits are not persisted; they apply until the engine is closed.</remarks>
public sealed class TenantStore : ITenantData
{
    private readonly StorageEngine _engine;
    private readonly StatisticsReader _statistics;
    private readonly SeriesNamespace _labels;
    private readonly TenantAppender _appender;

    internal TenantStore(TenantId id, StorageEngine engine, StatisticsReader statistics)
    {
        StoredData stored = engine.Stored;
        _engine = engine;
        _statistics = statistics;
        _labels = SeriesNamespace.Of(id);
        TypedLabels = SeriesNamespace.Of(id, isTyped: true);
        _appender = new TenantAppender(stored.Appender, stored.Rows, id, stored.Retention, stored.Direct, statistics.DeletedCounts);
        TypedSeries = new TenantSeriesSource(stored.Series, stored.Retention, TypedLabels);
        Series = new TenantSeriesSource(stored.Series, stored.Retention, _labels);
        Schema = new TenantSchema(stored, _appender, Series);
        Metadata = new TenantMetadata(stored.Metadata, _labels);
        Exemplars = new TenantExemplars(stored.Exemplars, _labels, stored.Retention);
        Databases = new DatabaseNames(stored.Databases, _labels);
    }

    /// <summary>The tenant.</summary>
    public TenantId Id => _labels.Tenant;

    /// <summary>Writes the tenant's samples.</summary>
    internal IAppender Appender => _appender;

    /// <summary>Reads the tenant's series, ignoring the tenant named in a selection.</summary>
    internal ISeriesSource Series { get; }

    /// <summary>The tenant's metric metadata.</summary>
    internal IMetadataStore Metadata { get; }

    /// <summary>The tenant's latest exemplars.</summary>
    internal IExemplarStore Exemplars { get; }

    /// <summary>The tenant's InfluxDB databases.</summary>
    internal DatabaseNames Databases { get; }

    IReplicaElections ITenantData.Elections => new TenantElections(_engine.Stored.Elections, _appender);

    /// <summary>
    /// The maximum number of head series. Beyond it new series are rejected, while existing ones still accept samples. Null (the default) sets no limit.
    /// </summary>
    public long? MaxSeries
    {
        get => _appender.MaxSeries;
        set => _appender.MaxSeries = value is null or >= 0 ? value : throw new ArgumentOutOfRangeException(nameof(value), "MaxSeries must not be negative.");
    }

    /// <summary>The maximum retention of the tenant's samples and rollups: 1 h to 200 years. Null (the default) uses the engine's settings.</summary>
    public TimeSpan? Retention
    {
        get => _engine.Stored.Retention.Of(Id);
        set
        {
            new StorageOptions { Retention = value }.Validate();
            _engine.Stored.Retention.Set(Id, value);
        }
    }

    /// <summary>The number of samples written since the engine was opened.</summary>
    internal long WrittenSamples => _appender.Samples;

    /// <summary>The written samples whose count was not deferred: a cluster counts a retried write only once.</summary>
    internal long CountedSamples => _appender.CountedSamples;

    /// <summary>The number of series rejected because of <see cref="MaxSeries"/> since the engine was opened.</summary>
    internal long RefusedSeries => _appender.RefusedSeries;

    /// <inheritdoc cref="ITenantData.TypedAppender"/>
    internal IAppender TypedAppender => _appender.Typed;

    /// <inheritdoc cref="ITenantData.TypedSeries"/>
    internal ISeriesSource TypedSeries { get; }

    /// <inheritdoc cref="ITenantData.Schema"/>
    internal ISchemaCatalog Schema { get; }

    /// <summary>Knows which durations of retention policies apply.</summary>
    internal Retention.PolicyRetention Policies => _engine.Stored.Policies;

    IAppender ITenantData.Appender => Appender;

    ISeriesSource ITenantData.Series => Series;

    IMetadataStore ITenantData.Metadata => Metadata;

    IExemplarStore ITenantData.Exemplars => Exemplars;

    DatabaseNames ITenantData.Databases => Databases;

    SeriesCardinality ITenantData.ReadCardinality(int limit, CancellationToken cancellationToken) => ReadCardinality(limit, cancellationToken);

    IAppender ITenantData.TypedAppender => TypedAppender;

    ISeriesSource ITenantData.TypedSeries => TypedSeries;

    ISchemaCatalog ITenantData.Schema => Schema;

    /// <summary>The tenant's main namespace.</summary>
    internal SeriesNamespace Labels => _labels;

    /// <summary>The tenant's typed namespace.</summary>
    internal SeriesNamespace TypedLabels { get; }

    /// <summary>Both namespaces.</summary>
    internal SeriesNamespace[] Namespaces => [Labels, TypedLabels];

    /// <summary>The appender, with the tenant's limit and counters.</summary>
    internal TenantAppender Writer => _appender;

    /// <summary>The tenant's last measured size in this engine, and its usage in the other shard groups of a cluster.</summary>
    internal ClusterUsage Usage { get; } = new();

    /// <summary>Held by InfluxQL while it reads and changes the tenant's catalog entries.</summary>
    internal Lock Definitions { get; } = new();

    /// <summary>Measures the tenant's usage. Scans its head series, and each block's series on first use.</summary>
    public TenantSize Measure(CancellationToken cancellationToken = default) => Usage.Local = _statistics.Measure(Id, cancellationToken);

    /// <inheritdoc cref="StorageEngine.ReadCardinality"/>
    internal SeriesCardinality ReadCardinality(int limit, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        return _statistics.ReadCardinality(Id, limit, cancellationToken);
    }

    /// <inheritdoc cref="Retention.TenantRetention.SetName"/>
    internal void SetName(string name) => _engine.Stored.Retention.SetName(Id, name);

    /// <inheritdoc cref="StorageEngine.DeleteAsync"/>
    internal Task DeleteAsync(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range, CancellationToken cancellationToken)
    {
        _engine.Stored.Direct.ThrowIfClosed();
        return _engine.DeleteStoredAsync(InBothNamespaces(selectors), range, shards: null, cancellationToken);
    }

    Task ITenantData.DeleteAsync(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range, CancellationToken cancellationToken) =>
        DeleteAsync(selectors, range, cancellationToken);

    async Task<long> ITenantData.RaiseReceiptAsync(ReceiptRequest request, CancellationToken cancellationToken)
    {
        StateLog state = _engine.Stored.State;
        long receipt;
        lock (state.Gate) // the fence of a move closes direct writes under it
        {
            _appender.ThrowIfClosed();
            _engine.Stored.Direct.ThrowIfClosed();
            receipt = ReceiptRecords.Raise(state, Id, request, _engine.Log.LastSequence);
        }

        await state.SaveAsync(StateKind.Receipt, cancellationToken).ConfigureAwait(false);
        return receipt;
    }

    /// <summary>Returns the stored form of selectors, once for each of the tenant's namespaces.</summary>
    internal IReadOnlyList<IReadOnlyList<LabelMatcher>> InBothNamespaces(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors) =>
        [.. selectors.Select(_labels.Stored), .. selectors.Select(TypedLabels.Stored)];

    /// <summary>Permanently rejects further samples.</summary>
    internal void Close() => _appender.Close();

    /// <inheritdoc cref="TenantAppender.DeferSampleCount"/>
    internal StrongBox<long> DeferSampleCount() => _appender.DeferSampleCount();
}
