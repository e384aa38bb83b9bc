using System.Buffers;
using Tsdb.Model.Errors;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Packs;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Blocks.Writing.Columns;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Chunks.Reading;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Blocks.Repair;

/// <summary>
/// Verifies a block's content: its series are sorted, and every chunk decodes to ascending timestamps and matches its index entry. <see cref="BlockScrubber"/>
/// verifies the checksums. Not thread-safe.
/// </summary>
/// <param name="block">The block; the caller holds it.</param>
/// <param name="onCorruption">Called for each corrupt part.</param>
internal sealed class BlockVerifier(Block block, Action<CorruptionException> onCorruption)
{
    private const double SumTolerance = 1e-9;

    private readonly List<ChunkSlice> _chunks = [];
    private readonly ArrayBufferWriter<byte> _labels = new(512);
    private readonly MergedOpaqueReader _opaque = new();
    private byte[] _previousLabels = [];
    private long[] _timestampsNs = [];
    private double[] _values = [];

    /// <summary>Checks the whole block, continuing after corruption.</summary>
    public void Verify()
    {
        for (uint row = 0; row < block.SeriesCount; row++)
        {
            uint current = row;
            Try(() => CheckLabels(current));
            Try(() => CheckOpaque(current));
            Try(() => CheckFloats(current));
        }

        foreach (PackedField[] pack in block.Packs?.All ?? [])
        {
            Try(() => PackVerifier.Verify(block, pack));
        }
    }

    private void Try(Action check)
    {
        try
        {
            check();
        }
        catch (CorruptionException corruption)
        {
            onCorruption(corruption);
        }
    }

    private void CheckLabels(uint row)
    {
        _labels.ResetWrittenCount();
        block.CopyLabels(row, _labels);
        bool isOrdered = CanonicalLabels.IsCanonical(_labels.WrittenSpan)
            && (row == 0 || row >= block.SeriesLimit || CanonicalLabels.Compare(_previousLabels, _labels.WrittenSpan) < 0);
        _previousLabels = _labels.WrittenSpan.ToArray();
        Require(isOrdered, row, "its labels are not in order");
    }

    private void CheckOpaque(uint row)
    {
        _chunks.Clear();
        block.CollectOpaque(row, TimeRange.All, rank: 0, _chunks);
        _opaque.Reset(_chunks, TimeRange.All);
        bool isTyped = SeriesNamespace.KindOf(_labels.WrittenSpan) == NamespaceKind.Typed; // the labels were checked last
        while (_opaque.MoveNext())
        {
            bool isValid = isTyped ? OpaqueValue.IsFieldValue(_opaque.Encoded) : HistogramCodec.TryRead(_opaque.Encoded, out _);
            Require(isValid, row, isTyped ? "a sample is not a valid field value" : "a sample is not a valid histogram");
        }
    }

    private void CheckFloats(uint row)
    {
        _chunks.Clear();
        block.CollectChunks(row, TimeRange.All, rank: 0, _chunks);
        ChunkEntryReader entries = block.ChunkEntriesOf(row);
        foreach (ChunkSlice chunk in _chunks)
        {
            while (entries.TryRead(out ChunkEntry entry))
            {
                if (entry.Kind == chunk.Kind)
                {
                    CheckChunk(row, chunk, entry);
                    break;
                }
            }
        }
    }

    private void CheckChunk(uint row, in ChunkSlice chunk, in ChunkEntry entry)
    {
        if (_values.Length < chunk.Count)
        {
            _timestampsNs = new long[chunk.Count];
            _values = new double[chunk.Count];
        }

        Span<long> timestampsNs = _timestampsNs.AsSpan(0, chunk.Count);
        Span<double> values = _values.AsSpan(0, chunk.Count);
        ChunkLayer.Decode(chunk, timestampsNs, values);
        bool timestampsMatch = ChunkInspector.IsAscending(timestampsNs) && TimestampColumn.Of(timestampsNs) == entry.Column;
        Require(timestampsMatch, row, "a chunk's timestamps do not match the index");
        bool valuesMatch = entry.Statistics is not { } statistics || Agree(ChunkStatistics.Of(values), statistics);
        Require(valuesMatch, row, "a chunk's values do not match the statistics in the index");
    }

    // The sum depends on the order of additions, which may differ between releases.
    private static bool Agree(in ChunkStatistics found, in ChunkStatistics written) =>
        BitConverter.DoubleToInt64Bits(found.First) == BitConverter.DoubleToInt64Bits(written.First)
        && BitConverter.DoubleToInt64Bits(found.Last) == BitConverter.DoubleToInt64Bits(written.Last)
        && found.Min == written.Min
        && found.Max == written.Max
        && found.ResetCount == written.ResetCount
        && (found.Sum == written.Sum || !(Math.Abs(found.Sum - written.Sum) > SumTolerance * Math.Abs(written.Sum)));

    private void Require(bool condition, uint row, string detail)
    {
        if (!condition)
        {
            throw new CorruptionException(block.Meta.Id.ToString(), 0, $"series {row}: {detail}");
        }
    }
}
