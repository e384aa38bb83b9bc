using System.Buffers;
using System.Collections.Concurrent;
using System.IO.Hashing;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Packing;
using Tsdb.Storage.Postings;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Selecting;

/// <summary>Implements <see cref="ISeriesSource.HashTimes"/> from the indexes of blocks, and remembers each block's part. Safe for concurrent use.</summary>
internal static class FieldTimes
{
    private const int MaxUnreadShare = 16; // a block is examined only for a query that reads 1/16 of the table's series

    private static readonly ConditionalWeakTable<Block, ConcurrentDictionary<(TenantId, RowField), ulong?>> Known = [];

    public static ulong?[]? Hash(SourceSnapshot snapshot, RowQuery query, CancellationToken cancellationToken)
    {
        var all = new FieldPostings(new TableFields(query.Selection.Tenant, query.Fields), []);
        ulong?[] hashes = Array.ConvertAll(query.Fields, _ => (ulong?)0);
        foreach (int source in Enumerable.Range(0, snapshot.FirstRollup).Where(source => !snapshot.HeldBy(source).Intersect(query.Selection.Range).IsEmpty))
        {
            ILabelIndex index = snapshot.IndexOf(source);
            ulong?[]? own = index is Block block && snapshot.MaskOf(source) is null ? HashesOf(block, all, query, cancellationToken) : null;
            if (own is null && (all.FindLargest(index).Count > 0 || HasPacks(index, query)))
            {
                return null;
            }

            for (int field = 0; field < own?.Length; field++)
            {
                hashes[field] = (31 * hashes[field]) + own[field];
            }
        }

        return hashes;
    }

    private static bool HasPacks(ILabelIndex index, RowQuery query) =>
        index is Block { Packs: { } packs } && packs.Of(query.Selection.Tenant, query.Fields).Any();

    private static ulong?[]? HashesOf(Block block, FieldPostings all, RowQuery query, CancellationToken cancellationToken)
    {
        TenantId tenant = query.Selection.Tenant;
        ConcurrentDictionary<(TenantId, RowField), ulong?> known = Known.GetOrAdd(block, _ => []);
        if (!Array.TrueForAll(query.Fields, field => known.ContainsKey((tenant, field))))
        {
            int readCount = new FieldPostings(all.Table, query.Selection.Matchers).FindLargest(block).Count;
            if (HasPacks(block, query) || (long)readCount * MaxUnreadShare < all.FindLargest(block).Count)
            {
                return null;
            }

            var series = new PostingBuffer();
            foreach ((int column, RowField field) in query.Fields.Index())
            {
                query.Selection.GiveWay?.Invoke(cancellationToken);
                all.Select(block, column, series, cancellationToken);
                ulong? hash = HashOf(block, series.Items, all.NamespaceOf(field));
                block.ConfirmIndex();
                known[(tenant, field)] = hash;
            }
        }

        return Array.ConvertAll(query.Fields, field => known[(tenant, field)]);
    }

    private static ulong? HashOf(Block block, ReadOnlySpan<uint> series, SeriesNamespace space)
    {
        byte[] metricLabel = Text.UTF8.GetBytes(space.Stored(LabelNames.MetricName));
        byte[] fieldLabel = Text.UTF8.GetBytes(space.Stored(SchemaNames.FieldLabel));
        (var hash, var labels) = (new XxHash3(), new ArrayBufferWriter<byte>());
        foreach (uint row in series)
        {
            labels.ResetWrittenCount();
            block.CopyLabels(row, labels);
            for (ReadOnlySpan<byte> rest = labels.WrittenSpan; !rest.IsEmpty;)
            {
                ReadOnlySpan<byte> from = rest;
                ReadOnlySpan<byte> name = CanonicalLabels.TakeFirst(ref rest).Name;
                hash.Append(name.SequenceEqual(metricLabel) || name.SequenceEqual(fieldLabel) ? [] : from[..^rest.Length]);
            }

            for (ChunkEntryReader entries = block.ChunkEntriesOf(row); entries.TryRead(out ChunkEntry entry);)
            {
                if (entry.Statistics is not { Min: > -OpaqueValue.WideInteger, Max: < OpaqueValue.WideInteger })
                {
                    return null;
                }

                hash.Append(MemoryMarshal.AsBytes<ulong>([entry.Column.Id, (ulong)entry.Column.Count]));
            }
        }

        return hash.GetCurrentHashAsUInt64();
    }
}
