using System.Runtime.InteropServices;
using Tsdb.Codecs.Entropy;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Packs;
using Tsdb.Storage.Blocks.Writing.Columns;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Blocks.Writing.Packs;

/// <summary>Writes a <see cref="Pack"/> from rows that are sorted by tags and time. Single use; not thread-safe.</summary>
/// <remarks>It holds one row group, and all tag sets. No codebooks are trained, because fixed-width frames decode faster.</remarks>
internal sealed class PackWriter
{
    private const int MaxGroupValues = 1 << 18; // bounds the memory of a reader of all fields
    private const int MinGroupRows = 256;
    private const int MaxGroupBytes = 1 << 20; // of opaque values; a group has at least one row

    private readonly TenantId _tenant;
    private readonly IPackOutput _output;
    private readonly int _groupRows;
    private readonly ColumnPacker[] _columns;
    private readonly SealedColumnWriter _encoder = new(CodebookSet.Empty);
    private readonly List<GroupEntry> _groups = [];
    private readonly List<FrameEntry> _frames = [];
    private readonly List<long> _timesNs = []; // of the current group
    private readonly List<long> _rowCounts = []; // of each of its tag sets
    private int _firstTagSet;
    private long _opaqueBytes;

    /// <param name="tenant">The owner.</param>
    /// <param name="fields">The columns.</param>
    /// <param name="maxGroupRows">The most rows of a group.</param>
    /// <param name="output">Receives the bytes.</param>
    public PackWriter(TenantId tenant, RowField[] fields, int maxGroupRows, IPackOutput output)
    {
        (_tenant, _output) = (tenant, output);
        _columns = Array.ConvertAll(fields, field => new ColumnPacker(field));
        _groupRows = Math.Min(maxGroupRows, Math.Max(MinGroupRows, MaxGroupValues / Math.Max(1, fields.Length)));
    }

    /// <summary>The tag sets so far. The caller adds each before its first row, in ascending order.</summary>
    public TagSetsBuilder TagSets { get; } = new();

    /// <summary>Adds rows, each of which has a value in some column.</summary>
    /// <param name="rows">Their indexes in the other arguments.</param>
    /// <param name="tagSets">The tag set of each row.</param>
    /// <param name="timesNs">The time of each row.</param>
    /// <param name="columns">The fields.</param>
    public void Add(ReadOnlySpan<int> rows, ReadOnlySpan<int> tagSets, ReadOnlySpan<long> timesNs, RowColumn[] columns)
    {
        RowColumn[] opaque = Array.FindAll(columns, column => column.EntryCount > 0);
        while (!rows.IsEmpty)
        {
            int count = 0;
            for (; count < rows.Length && !IsGroupFull; count++)
            {
                AddRow(tagSets[rows[count]], timesNs[rows[count]]);
                _opaqueBytes += LengthOf(opaque, rows[count]);
            }

            for (int i = 0; i < columns.Length; i++)
            {
                _columns[i].Add(columns[i], rows[..count]);
            }

            rows = rows[count..];
            if (IsGroupFull)
            {
                EndGroup();
            }
        }
    }

    /// <summary>Completes the pack. Without rows, nothing is written.</summary>
    public void Finish()
    {
        if (_timesNs.Count > 0)
        {
            EndGroup();
        }

        if (_groups.Count == 0)
        {
            return;
        }

        var range = new TimeRange(_groups.Min(group => group.MinTimeNs), _groups.Max(group => group.MaxTimeNs));
        var directory = new PayloadBuilder();
        directory.WriteVarint(_tenant.Value);
        directory.WriteZigZag(range.MinTimeNs);
        directory.WriteZigZag(range.MaxTimeNs);
        (int[] sorted, int[] starts) = TagSets.Write(directory);
        if (starts.Length <= sorted.Length || !sorted.SequenceEqual(Enumerable.Range(0, sorted.Length)))
        {
            throw new InvalidOperationException("BUG: the tag sets of a pack were not added in ascending order.");
        }

        directory.WriteVarint((uint)_columns.Length);
        Array.ForEach(_columns, column => column.Describe(TagSets.Count, directory));
        directory.WriteVarint((uint)_groups.Count);
        directory.Write(MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(_groups)));
        directory.Write(MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(_frames)));
        var totals = new PackTotals(_columns.Sum(column => column.SeriesCount), _frames.Count, _columns.Sum(column => column.SampleCount), range);
        _output.WriteDirectory(directory.Payload, totals);
    }

    private bool IsGroupFull => _timesNs.Count == _groupRows || _opaqueBytes >= MaxGroupBytes;

    private static long LengthOf(RowColumn[] opaque, int row)
    {
        long lengthBytes = 0;
        foreach (RowColumn column in opaque)
        {
            lengthBytes += column.IsPresent[row] ? column.Entries.EntryAt((int)column.Bits[row]).Length : 0;
        }

        return lengthBytes;
    }

    private void AddRow(int tagSet, long timeNs)
    {
        if (_timesNs.Count == 0)
        {
            _firstTagSet = tagSet;
        }

        if (tagSet - _firstTagSet == _rowCounts.Count)
        {
            _rowCounts.Add(0);
        }
        else if (timeNs <= _timesNs[^1])
        {
            throw new InvalidOperationException("BUG: the rows of a tag set were not added in ascending order.");
        }

        _rowCounts[^1]++;
        _timesNs.Add(timeNs);
    }

    private void EndGroup()
    {
        ReadOnlySpan<long> rowCounts = CollectionsMarshal.AsSpan(_rowCounts);
        var times = new PayloadBuilder();
        times.WriteSized(_encoder.EncodeTimestamps(rowCounts));
        times.WriteSized(_encoder.EncodeTimestamps(CollectionsMarshal.AsSpan(_timesNs)));
        uint offset = _output.WriteTimes(times.Payload);
        _groups.Add(new GroupEntry(_firstTagSet, rowCounts.Length, _timesNs.Count, offset, _timesNs.Min(), _timesNs.Max(), _timesNs[^1]));
        foreach (ColumnPacker column in _columns)
        {
            _frames.Add(column.EndGroup(_firstTagSet, rowCounts, _encoder, _output));
        }

        _timesNs.Clear();
        _rowCounts.Clear();
        _opaqueBytes = 0;
    }
}
