using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Query;
using Tsdb.Query.Distributed;

namespace Tsdb.Conformance.Tests.Running;

/// <summary>Presents a database as three shard groups, each of which evaluates the serialized parts of a query on a third of the virtual shards.</summary>
/// <param name="source">The series of all groups.</param>
internal sealed class ShardedSource(ISeriesSource source) : ISeriesSource, IRemoteParts
{
    private static readonly ShardSet[] Groups =
    [
        .. Enumerable.Range(0, VirtualShard.Count).GroupBy(static shard => shard % 3, static shard => new VirtualShard((ushort)shard)).Select(ShardSet.Of),
    ];

    // Default options, so that a case fails if the request omits a setting of the coordinator.
    private readonly QueryEngine _member = new(source, new QueryEngineOptions(), TimeProvider.System);

    /// <summary>Receives the parts of each call.</summary>
    public Action<PartRequest[]>? OnCall { get; init; }

    public ISeriesCursor Select(SeriesSelection selection, CancellationToken cancellationToken) => source.Select(selection, cancellationToken);

    public IReadOnlyList<string> LabelNames(SeriesSelection selection, CancellationToken cancellationToken) => source.LabelNames(selection, cancellationToken);

    public IReadOnlyList<string> LabelValues(string labelName, SeriesSelection selection, CancellationToken cancellationToken) =>
        source.LabelValues(labelName, selection, cancellationToken);

    public (string Group, Stream?[] Results)[] Evaluate(
        TenantId tenant, PartRequest[] parts, IReadPoint? point, ReadingNotes notes, CancellationToken cancellationToken)
    {
        OnCall?.Invoke(parts);
        return [.. Groups.Select((shards, index) => ($"{index + 1}", Array.ConvertAll(parts, part => ResultOf(PartRequest.Read(part.ToBytes()), shards))))];

        Stream? ResultOf(PartRequest part, ShardSet shards)
        {
            try
            {
                using PartResult result = _member.EvaluatePart(part, shards, new QueryParameters { Tenant = tenant }, point, cancellationToken);
                return new MemoryStream([.. result.Chunks.SelectMany(static chunk => chunk)]);
            }
            catch (TsdbException) when (part.IsEarly)
            {
                return null;
            }
        }
    }
}
