using Tsdb.Cluster.Catalogs;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Reading;
using Tsdb.Cluster.Routing;
using Tsdb.Model.Elections;
using Tsdb.Model.Exemplars;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage;
using Tsdb.Storage.Databases;
using Tsdb.Storage.Duplicates;
using Tsdb.Storage.Exemplars;
using Tsdb.Storage.State;
using Exemplar = Tsdb.Model.Exemplars.Exemplar;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Cluster.Sharding;

/// <summary>One tenant's data across all shard groups. Reads block. Safe for concurrent use.</summary>
/// <param name="tenant">The tenant in the local engine.</param>
/// <param name="parts">What all tenants share.</param>
/// <param name="allowsPartial">True to omit an unavailable group with a warning, from reads that take warnings.</param>
internal sealed class RoutedTenant(TenantStore tenant, RoutedTenant.Shared parts, bool allowsPartial)
    : ITenantData, IMetadataStore, IExemplarStore, IReplicaElections
{
    private const int CardinalityDepth = 10; // an entry that is in no group's list of this many times the length is missed

    private static readonly ShardSet Home = ShardSet.Of([default]);

    private readonly RoutedSchema _schema =
        new(tenant, parts.CatalogClient, parts.CatalogCache, parts.Latest, new ClusterSeriesSource(parts.Reader, allowsPartial: true, tenant.Id));

    public IAppender Appender { get; } = new RoutedAppender(tenant, tenant.Labels, parts.Table, parts.Writer)
    {
        Stored = new ValueSources(
            new ClusterSeriesSource(parts.Reader, allowsPartial: false, tenant.Id),
            new ClusterSeriesSource(parts.Reader, allowsPartial: false, tenant.Id) { IsTyped = true }),
    };

    public ISeriesSource Series { get; } = new ClusterSeriesSource(parts.Reader, allowsPartial, tenant.Id);

    public IAppender TypedAppender { get; } = new RoutedAppender(tenant, tenant.TypedLabels, parts.Table, parts.Writer);

    public ISeriesSource TypedSeries { get; } = new ClusterSeriesSource(parts.Reader, allowsPartial, tenant.Id) { IsTyped = true };

    public ISchemaCatalog Schema => _schema;

    public IMetadataStore Metadata => this;

    public IExemplarStore Exemplars => this;

    public DatabaseNames Databases => field ??= new DatabaseNames(_schema, tenant.Labels);

    public IReplicaElections Elections => this;

    /// <inheritdoc/>
    public (ISchemaCatalog Schema, DatabaseNames Databases)? FindLastCatalog() =>
        _schema.FindLast() is { } last ? (last, new DatabaseNames(last, tenant.Labels)) : null;

    public Task<ClaimResult[]> ClaimAsync(IReadOnlyList<ReplicaClaim> claims, ElectionRules rules, CancellationToken cancellationToken) =>
        parts.Elections.ClaimAsync(tenant.Id, claims, rules, cancellationToken);

    public Task DeleteAsync(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range, CancellationToken cancellationToken) =>
        selectors.Count == 0 ? Task.CompletedTask : parts.Writer.DeleteAsync(tenant.InBothNamespaces(selectors), range, cancellationToken);

    public Task<long> RaiseReceiptAsync(ReceiptRequest request, CancellationToken cancellationToken) =>
        parts.Writer.RaiseReceiptAsync(tenant.Id, request, cancellationToken);

    public SeriesCardinality ReadCardinality(int limit, CancellationToken cancellationToken)
    {
        var request = new ShardRead { Cardinality = (int)Math.Min(int.MaxValue, (long)limit * CardinalityDepth) };
        return ReadMessages.Combine([.. Read(request, ShardSet.All, cancellationToken).Select(part => part.Cardinality)], limit);
    }

    public void Set(ReadOnlySpan<byte> family, MetricType type, ReadOnlySpan<byte> help, ReadOnlySpan<byte> unit)
    {
        if (!family.IsEmpty && tenant.Labels.Stored(Text.UTF8.GetString(family)) is { Length: > 0 } name)
        {
            parts.Side.AddFamily(tenant, Messages.ToMessage(new MetricMetadata(name, type, Text.UTF8.GetString(help), Text.UTF8.GetString(unit))));
        }
    }

    ValueTask IMetadataStore.SaveAsync(CancellationToken cancellationToken) => parts.Side.Names.FlushAsync(cancellationToken);

    public IReadOnlyList<MetricMetadata> List() =>
    [
        .. from part in Read(new ShardRead { Metadata = true }, Home, CancellationToken.None)
           from family in part.Extras?.Families ?? []
           select new MetricMetadata(family.Name, (MetricType)family.Type, family.Help, family.Unit),
    ];

    public bool Add(ReadOnlySpan<byte> series, ReadOnlySpan<byte> labels, long timestampNs, double value)
    {
        if (!tenant.Labels.MayWrite(series) || !parts.LocalExemplars.Accepts(labels, timestampNs))
        {
            return false;
        }

        parts.Side.AddExemplar(tenant.Labels.Stored(series, buffer: []), labels, timestampNs, value);
        return true;
    }

    ValueTask IExemplarStore.SaveAsync(CancellationToken cancellationToken) => new(parts.Side.FlushExemplarsAsync(cancellationToken));

    public IReadOnlyList<SeriesExemplars> Select(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range)
    {
        var request = new ShardRead { Exemplars = new Selections { Selectors = { selectors.Select(selector => Messages.ToMessage(selector, range)) } } };
        return selectors.Count == 0 ? [] :
        [
            .. from part in Read(request, ShardSet.All, CancellationToken.None)
               from found in part.Extras?.Exemplars ?? []
               group new Exemplar(LabelSet.FromTrusted(found.Labels.Span), found.TimeNs, found.Value) by LabelSet.FromTrusted(found.Series.Span) into series
               orderby series.Key
               select new SeriesExemplars(series.Key, [.. series]),
        ];
    }

    private List<ShardReadPart> Read(ShardRead request, ShardSet shards, CancellationToken cancellationToken)
    {
        var read = new List<ShardReadPart>();
        request.Tenant = tenant.Id.Value;
        parts.Reader.Read(request, shards, point: null, notes: null, allowsPartial: false, read.Add, cancellationToken);
        return read;
    }

    /// <summary>The components that all tenants share.</summary>
    internal sealed record Shared(
        LatestMap Latest, RouteTable Table, ShardWriter Writer, SideWriter Side, ShardReader Reader, ExemplarStore LocalExemplars, CatalogClient CatalogClient,
        CatalogCache CatalogCache, ElectionRouter Elections);
}
