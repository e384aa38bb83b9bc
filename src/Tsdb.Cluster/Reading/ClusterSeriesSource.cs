using Google.Protobuf;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Query.Distributed;
using Tsdb.Storage.Selecting;

namespace Tsdb.Cluster.Reading;

/// <summary>The series of all shard groups. They are disjoint, so nothing is deduplicated. Reads block. Safe for concurrent use.</summary>
/// <param name="reader">Reads the groups.</param>
/// <param name="allowsPartial">True to omit an unavailable group with a warning, from reads that take warnings.</param>
/// <param name="only">A fixed tenant that overrides the selection's; null to use the selection's.</param>
internal sealed class ClusterSeriesSource(ShardReader reader, bool allowsPartial, TenantId? only = null) : ISeriesSource, IRemoteParts
{
    /// <summary>True to read the typed namespace.</summary>
    public bool IsTyped { get; init; }

    /// <inheritdoc/>
    IReadPoint? ISeriesSource.TakeReadPoint(bool hidesLaterWrites) => new ClusterReadPoint(hidesLaterWrites);

    /// <inheritdoc/>
    public ISeriesCursor Select(SeriesSelection selection, CancellationToken cancellationToken)
    {
        var request = new ShardRead { Tenant = (only ?? selection.Tenant).Value, IsTyped = IsTyped, Series = ReadMessages.ToMessage(selection) };
        List<GroupResponse> responses =
            reader.Open(request, selection.Shards ?? ShardSet.All, selection.ReadPoint, selection.Notes, allowsPartial, cancellationToken);
        if (selection.OnReadAhead is { } report)
        {
            responses.ForEach(response => response.ReportReadAhead(report));
        }

        return new RemoteCursor(responses);
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> LabelNames(SeriesSelection selection, CancellationToken cancellationToken) =>
        Unite(new ShardRead { LabelNames = ReadMessages.ToMessage(selection) }, selection, int.MaxValue, cancellationToken);

    /// <inheritdoc/>
    public IReadOnlyList<string> LabelValues(string labelName, SeriesSelection selection, CancellationToken cancellationToken) => Unite(
        new ShardRead { LabelValues = new Selection(ReadMessages.ToMessage(selection)) { LabelName = labelName } },
        selection, selection.Limit, cancellationToken);

    /// <inheritdoc/>
    public (string Group, Stream?[] Results)[] Evaluate(
        TenantId tenant, PartRequest[] parts, IReadPoint? point, ReadingNotes notes, CancellationToken cancellationToken)
    {
        ByteString[] encoded = Array.ConvertAll(parts, part => UnsafeByteOperations.UnsafeWrap(part.ToBytes()));
        var read = new ShardRead { Tenant = (only ?? tenant).Value, Part = encoded[0], EarlyParts = { encoded[1..] } };
        List<GroupResponse> responses = reader.Open(read, ShardSet.All, point, notes, allowsPartial, cancellationToken);
        try
        {
            return [.. responses.Select(response => (response.Group.Name, PartStream.Open(response, read.EarlyParts.Count)))];
        }
        catch
        {
            responses.ForEach(response => response.Dispose());
            throw;
        }
    }

    private IReadOnlyList<string> Unite(ShardRead request, SeriesSelection selection, int limit, CancellationToken cancellationToken)
    {
        var texts = new Utf8StringSet(selection.Memory, limit);
        (request.Tenant, request.IsTyped) = ((only ?? selection.Tenant).Value, IsTyped);
        reader.Read(request, selection.Shards ?? ShardSet.All, selection.ReadPoint, selection.Notes, allowsPartial, Take, cancellationToken);
        return texts.ToSortedStrings();

        void Take(ShardReadPart part)
        {
            foreach (ByteString text in part.Content)
            {
                texts.Add(text.Span);
            }
        }
    }
}
