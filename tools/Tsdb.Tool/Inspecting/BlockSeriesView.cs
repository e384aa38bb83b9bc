using System.Buffers;
using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;

namespace Tsdb.Tool.Inspecting;

/// <summary>Shows the series of a block with their chunks, and checks each chunk.</summary>
/// <param name="block">The block; the caller holds it.</param>
/// <param name="chunks">Its chunks.dat.</param>
/// <param name="report">The output.</param>
internal sealed class BlockSeriesView(Block block, BlockFrame chunks, InspectionReport report)
{
    private static readonly string[] Columns =
    [
        "chunk", "codec", "unit", "kind", "samples", "first sample", "last sample", "offset", "bytes", "first", "last", "min", "max", "sum", "resets",
        "special", "CRC-32C",
    ];

    private readonly ArrayBufferWriter<byte> _labels = new();
    private readonly HashSet<int> _checkedColumns = []; // of timestamps, which sealed chunks share
    private long _chunkCount;
    private long _corruptCount;

    /// <summary>Verifies all series, optionally shows each, and prints a summary.</summary>
    public void Show(bool showsEach)
    {
        for (uint row = 0; row < block.SeriesCount; row++)
        {
            if (showsEach)
            {
                report.Heading($"Series {row}: {LabelsOf(row)}");
                using PagedTable table = report.CreateTable(Columns);
                Check(row, table);
            }
            else
            {
                Check(row, null);
            }
        }

        report.Heading(
            $"{FieldText.Number(block.SeriesCount)} series, {FieldText.Count(_chunkCount, "chunk", "chunks")}, {_corruptCount} corrupt.");
    }

    private void Check(uint row, PagedTable? table)
    {
        ChunkEntryReader entries = block.ChunkEntriesOf(row);
        while (entries.TryRead(out ChunkEntry entry))
        {
            _chunkCount++;
            CheckTimestamps(entry);
            bool isIntact = ChunkFrame.IsIntact(chunks.BytesAt(entry.OffsetBytes, entry.FrameBytes), entry.Codec);
            if (isIntact)
            {
                table?.Add(CellsOf(entry, "intact"));
                continue;
            }

            _corruptCount++;
            table?.AddCorrupt(CellsOf(entry, "corrupt"));
            report.AddCorruption(chunks.Path, entry.OffsetBytes, $"the checksum of a chunk of {LabelsOf(row)} does not match");
        }
    }

    private void CheckTimestamps(ChunkEntry entry)
    {
        if (entry.IsSealed && _checkedColumns.Add(entry.ColumnNumber))
        {
            report.TryCheck(() => block.ReadTimestamps(entry, new long[entry.Column.Count]));
        }
    }

    private static string[] CellsOf(in ChunkEntry entry, string state)
    {
        ChunkStatistics? statistics = entry.Statistics;
        return
        [
            FieldText.Number(entry.Ordinal),
            entry.Codec.ToString(),
            entry.Unit.ToString(),
            entry.Kind == SampleKind.Float ? "Float" : "Opaque",
            FieldText.Number(entry.Column.Count),
            FieldText.Time(entry.Column.MinTimeNs),
            FieldText.Time(entry.Column.MaxTimeNs),
            FieldText.Number(entry.OffsetBytes),
            FieldText.Number(entry.FrameBytes),
            Value(statistics?.First),
            Value(statistics?.Last),
            Value(statistics?.Min),
            Value(statistics?.Max),
            Value(statistics?.Sum),
            statistics is { ResetCount: int resets } ? FieldText.Number(resets) : FieldText.None,
            SpecialsOf(entry.Flags),
            state,
        ];
    }

    private static string Value(double? value) => value is { } known ? FieldText.Value(known) : FieldText.None;

    private static string SpecialsOf(ChunkFlags flags) => (flags & (ChunkFlags.HasNaN | ChunkFlags.HasStalenessMarker)) switch
    {
        ChunkFlags.HasNaN => "NaN",
        ChunkFlags.HasStalenessMarker => "stale",
        0 => "",
        _ => "NaN, stale",
    };

    private string LabelsOf(uint row)
    {
        _labels.ResetWrittenCount();
        block.CopyLabels(row, _labels);
        return LabelSet.FromTrusted(_labels.WrittenSpan).ToString();
    }
}
