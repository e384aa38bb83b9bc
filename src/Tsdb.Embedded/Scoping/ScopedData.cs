using Tsdb.Model.Elections;
using Tsdb.Model.Exemplars;
using Tsdb.Model.Matching;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage;
using Tsdb.Storage.Databases;
using Tsdb.Storage.Postings;
using Tsdb.Storage.State;

namespace Tsdb.Embedded.Scoping;

/// <summary>The part of a tenant's data that a scope covers (docs/decisions/0157). Thread-safe.</summary>
/// <remarks>The appenders are those of the tenant. The writers of all protocols apply <see cref="Scope"/> to a series before they resolve it.</remarks>
internal sealed class ScopedData : ITenantData
{
    private readonly ITenantData _whole;
    private readonly bool _hasSharedSeries;

    /// <param name="whole">The tenant's data.</param>
    /// <param name="scope">The scope.</param>
    /// <param name="hasSharedSeries">True in a directory whose databases share their series.</param>
    public ScopedData(ITenantData whole, DataScope scope, bool hasSharedSeries)
    {
        (_whole, Scope, _hasSharedSeries) = (whole, scope, hasSharedSeries);
        (Series, TypedSeries) = (new ScopedSource(whole.Series, scope), new ScopedSource(whole.TypedSeries, scope));
        (Schema, Databases) = Restrict(whole.Schema, whole.Databases);
        Exemplars = new ScopedExemplars(whole.Exemplars, scope);
        Elections = new ScopedElections(whole.Elections, scope);
    }

    public DataScope Scope { get; }

    public IAppender Appender => _whole.Appender;

    public IAppender TypedAppender => _whole.TypedAppender;

    public ISeriesSource Series { get; }

    public ISeriesSource TypedSeries { get; }

    public ISchemaCatalog Schema { get; }

    public DatabaseNames Databases { get; }

    public IMetadataStore Metadata { get; } = new NoMetadata();

    public IExemplarStore Exemplars { get; }

    public IReplicaElections Elections { get; }

    public (ISchemaCatalog Schema, DatabaseNames Databases)? FindLastCatalog() =>
        _whole.FindLastCatalog() is var (schema, databases) ? Restrict(schema, databases) : null;

    public SeriesCardinality ReadCardinality(int limit, CancellationToken cancellationToken) => throw Scope.Refusal("count all series in memory");

    public Task DeleteAsync(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range, CancellationToken cancellationToken) =>
        throw Scope.Refusal("delete");

    // Only its site knows the ID of a receipt, so a scope has nothing to restrict.
    public Task<long> RaiseReceiptAsync(ReceiptRequest request, CancellationToken cancellationToken) => _whole.RaiseReceiptAsync(request, cancellationToken);

    // The names of the tenant's list are already as it wrote them, so they need no further translation.
    private (ISchemaCatalog Schema, DatabaseNames Databases) Restrict(ISchemaCatalog schema, DatabaseNames databases)
    {
        ISeriesSource[] sources = [Series, TypedSeries];
        var names = new ScopedDatabases(databases, Scope, sources);
        return (new ScopedCatalog(schema, Scope, sources, names, _hasSharedSeries), new DatabaseNames(names, SeriesNamespace.Of(TenantId.Default)));
    }

    // The type and help text belong to a metric name, which all sites share. One site must neither read nor replace what another has sent.
    private sealed class NoMetadata : IMetadataStore
    {
        public void Set(ReadOnlySpan<byte> family, MetricType type, ReadOnlySpan<byte> help, ReadOnlySpan<byte> unit)
        {
        }

        public ValueTask SaveAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

        public IReadOnlyList<MetricMetadata> List() => [];
    }

    private sealed class ScopedExemplars(IExemplarStore whole, DataScope scope) : IExemplarStore
    {
        public bool Add(ReadOnlySpan<byte> series, ReadOnlySpan<byte> labels, long timestampNs, double value) => whole.Add(series, labels, timestampNs, value);

        public ValueTask SaveAsync(CancellationToken cancellationToken) => whole.SaveAsync(cancellationToken);

        public IReadOnlyList<SeriesExemplars> Select(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range) =>
            whole.Select([.. selectors.Select(scope.Restrict)], range);
    }

    // Two sites may both name their pair of Prometheus servers "main". The replica that one elects must not silence those of the other.
    private sealed class ScopedElections(IReplicaElections whole, DataScope scope) : IReplicaElections
    {
        public Task<ClaimResult[]> ClaimAsync(IReadOnlyList<ReplicaClaim> claims, ElectionRules rules, CancellationToken cancellationToken) =>
            whole.ClaimAsync([.. claims.Select(claim => claim with { Cluster = $"{claim.Cluster} ({scope})" })], rules, cancellationToken);
    }
}
