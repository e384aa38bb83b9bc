using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Writing.Files;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Blocks.Writing.Lookup;

/// <summary>Builds the series section: the labels of each series as pair ids, in row order. Not thread-safe.</summary>
/// <remarks>
/// <code>
///  row count u32 | checkpoint interval u32 | per checkpoint: offset in the payload u32 | rows
///  row: length of the prefix shared with the previous row, varint (0 at a checkpoint) | count of remaining labels, varint
///       per remaining label: zig-zag varint, pair number minus that at the same index in the previous row (0 at a checkpoint or beyond its end)
/// </code>
/// Adjacent rows differ in few labels, usually by adjacent values. Authoritative: docs/formats/blocks.md#series.
/// </remarks>
internal sealed class SeriesRowsBuilder
{
    /// <summary>Rows between checkpoints. A lookup reads half of them on average.</summary>
    private const uint CheckpointInterval = 64;

    private readonly ScratchFile _rows;
    private readonly RowWriter _writer;
    private readonly PartOffsets _checkpoints = new();
    private uint _count;

    /// <summary>Creates an empty builder.</summary>
    /// <param name="scratch">Buffers the rows until the section is written.</param>
    public SeriesRowsBuilder(ScratchSpace scratch)
    {
        _rows = scratch.Create();
        _writer = new RowWriter(_rows);
    }

    /// <summary>Adds the next row: ascending pair numbers.</summary>
    public void Add(ReadOnlySpan<uint> pairs)
    {
        if (_count++ % CheckpointInterval == 0)
        {
            _checkpoints.Add(_rows.LengthBytes);
            _writer.Restart();
        }

        _writer.Write(pairs);
    }

    /// <summary>Writes the section.</summary>
    public void Write(BlockFileWriter file)
    {
        var head = new PayloadBuilder();
        head.WriteUInt32(_count);
        head.WriteUInt32(CheckpointInterval);
        _checkpoints.WriteTo(head);
        file.WriteSection(SectionType.Series, head.Payload, _rows);
    }
}
