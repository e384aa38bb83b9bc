using Tsdb.Model.Collections;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Writing.Files;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Blocks.Writing.Columns;

/// <summary>Collects the distinct timestamp columns of a block and lays out their section. Used by one thread.</summary>
/// <remarks>
/// <code>
///  column count u32 | zero u32 | per column: id u64 | first timestamp i64 | last timestamp i64 | count u32
///                                            from version 2 on: offset in chunks.dat u64 | length u32
///  id: XxHash3 (64 bits, seed 0) of the timestamps in nanoseconds as i64, 0 replaced by 1
/// </code>
/// Authoritative: docs/formats/blocks.md#timestamp-columns. To bound memory, columns are deduplicated only against the latest 131,072 at most.
/// A column that recurs later is listed and stored again.
/// </remarks>
internal sealed class TimestampColumnsBuilder
{
    private const int MaxCached = 1 << 17; // about 60 bytes each

    private readonly int _version;
    private readonly int _maxCached;
    private readonly ScratchFile _written; // entries of the columns evicted from memory
    private readonly List<TimestampColumn> _columns = []; // the columns still in memory
    private readonly List<(long OffsetBytes, int LengthBytes)> _frames = []; // per column; length 0 until a sealed chunk uses it
    private HashIndex _index = new(); // indexes into _columns, by id
    private int _first; // the number of the first column in memory

    /// <summary>Creates an empty builder.</summary>
    /// <param name="scratch">Buffers the entries until the section is written.</param>
    /// <param name="version">The version of the section's layout.</param>
    /// <param name="maxCached">The maximum number of columns kept in memory for deduplication.</param>
    public TimestampColumnsBuilder(ScratchSpace scratch, int version, int maxCached = MaxCached)
    {
        _version = version;
        _maxCached = maxCached;
        _written = scratch.Create();
    }

    /// <summary>The number of a column, which is added if it is new.</summary>
    public int Add(in TimestampColumn column)
    {
        HashIndex.Candidates candidates = _index.Find((uint)column.Id);
        while (candidates.TryNext(out uint index))
        {
            if (_columns[(int)index] == column)
            {
                return _first + (int)index;
            }
        }

        if (_columns.Count == _maxCached)
        {
            Spill();
        }

        _index.Add((uint)column.Id, (uint)_columns.Count);
        _columns.Add(column);
        _frames.Add(default);
        return _first + _columns.Count - 1;
    }

    /// <summary>Returns true if the timestamps of the most recently added or found column have not been written yet.</summary>
    public bool NeedsFrame(int column) => _frames[column - _first].LengthBytes == 0;

    /// <summary>Records the location in <c>chunks.dat</c> of the most recently added or found column.</summary>
    public void SetFrame(int column, long offsetBytes, int lengthBytes) => _frames[column - _first] = (offsetBytes, lengthBytes);

    /// <summary>Writes the section.</summary>
    public void Write(BlockFileWriter file)
    {
        Spill();
        var head = new PayloadBuilder();
        head.WriteUInt32((uint)_first);
        head.WriteUInt32(0);
        file.WriteSection(SectionType.TimestampColumns, head.Payload, _written, (ushort)_version);
    }

    private void Spill()
    {
        for (int i = 0; i < _columns.Count; i++)
        {
            _written.WriteUInt64(_columns[i].Id);
            _written.WriteUInt64((ulong)_columns[i].MinTimeNs);
            _written.WriteUInt64((ulong)_columns[i].MaxTimeNs);
            _written.WriteUInt32((uint)_columns[i].Count);
            if (_version > 1)
            {
                _written.WriteUInt64((ulong)_frames[i].OffsetBytes);
                _written.WriteUInt32((uint)_frames[i].LengthBytes);
            }
        }

        _first += _columns.Count;
        _columns.Clear();
        _frames.Clear();
        _index = new HashIndex();
    }
}
