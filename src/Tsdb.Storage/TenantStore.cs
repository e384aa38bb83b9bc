using System.Runtime.CompilerServices;
using Tsdb.Model.Exemplars;
using Tsdb.Model.Matching;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage.Databases;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Statistics;
using Tsdb.Storage.Tenants;

namespace Tsdb.Storage;

/// <summary>One tenant's part of a <see cref="StorageEngine"/>: nothing here shows or touches what is another's. Safe for concurrent use.</summary>
/// <remarks>Limits hold while the engine is open; they are not stored.</remarks>
public sealed class TenantStore
{
    private readonly StorageEngine _engine;
    private readonly StatisticsReader _statistics;
    private readonly TenantLabels _labels;
    private readonly TenantAppender _appender;

    internal TenantStore(TenantId id, StorageEngine engine, StatisticsReader statistics)
    {
        StoredData stored = engine.Stored;
        _engine = engine;
        _statistics = statistics;
        _labels = TenantLabels.Of(id);
        _appender = new TenantAppender(stored.Appender, _labels, stored.Retention);
        Series = new TenantSeriesSource(stored.Series, stored.Retention, _labels);
        Metadata = new TenantMetadata(stored.Metadata, _labels);
        Exemplars = new TenantExemplars(stored.Exemplars, _labels, stored.Retention);
        Databases = new DatabaseNames(stored.Databases, _labels);
    }

    /// <summary>The tenant.</summary>
    public TenantId Id => _labels.Tenant;

    /// <summary>Where its samples are written.</summary>
    public IAppender Appender => _appender;

    /// <summary>Where its series are read, whichever tenant a selection names.</summary>
    public ISeriesSource Series { get; }

    /// <summary>What its senders say of their metrics.</summary>
    public IMetadataStore Metadata { get; }

    /// <summary>Its latest exemplars.</summary>
    public IExemplarStore Exemplars { get; }

    /// <summary>The InfluxDB databases that its senders name.</summary>
    public DatabaseNames Databases { get; }

    /// <summary>Most series that it may have in memory: further ones are refused, and those it has go on. Null, the default, for any number.</summary>
    public long? MaxSeries
    {
        get => _appender.MaxSeries;
        set => _appender.MaxSeries = value is null or >= 0 ? value : throw new ArgumentOutOfRangeException(nameof(value), "MaxSeries must not be negative.");
    }

    /// <summary>How long its samples and rollups are kept at most: 1 h to 200 years. Null, the default, for as long as the engine's settings say.</summary>
    public TimeSpan? Retention
    {
        get => _engine.Stored.Retention.Of(Id);
        set
        {
            new StorageOptions { Retention = value }.Validate();
            _engine.Stored.Retention.Set(Id, value);
        }
    }

    /// <summary>Samples that it has written since the engine was opened.</summary>
    public long WrittenSamples => _appender.Samples;

    /// <summary>Those of them whose count was not deferred: a cluster counts a write that it retries once.</summary>
    internal long CountedSamples => _appender.CountedSamples;

    /// <summary>How often a series was refused for <see cref="MaxSeries"/> since then.</summary>
    public long RefusedSeries => _appender.RefusedSeries;

    /// <summary>Measures what it holds. Takes time in proportion to its series in memory, and once for each block to that one's series.</summary>
    public TenantSize Measure(CancellationToken cancellationToken = default) => _statistics.Measure(_labels, cancellationToken);

    /// <inheritdoc cref="StorageEngine.ReadCardinality"/>
    public SeriesCardinality ReadCardinality(int limit, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        return _statistics.ReadCardinality(_labels, limit, cancellationToken);
    }

    /// <inheritdoc cref="StorageEngine.DeleteAsync"/>
    public Task DeleteAsync(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range, CancellationToken cancellationToken) =>
        _engine.DeleteStoredAsync([.. selectors.Select(_labels.Stored)], range, shards: null, cancellationToken);

    /// <summary>Takes no more samples, for good.</summary>
    internal void Close() => _appender.Close();

    /// <inheritdoc cref="TenantAppender.DeferSampleCount"/>
    internal StrongBox<long> DeferSampleCount() => _appender.DeferSampleCount();
}
