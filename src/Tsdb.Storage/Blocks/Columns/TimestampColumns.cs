using System.Runtime.CompilerServices;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Writing.Columns;

namespace Tsdb.Storage.Blocks.Columns;

/// <summary>The timestamp columns of a block (see <see cref="TimestampColumnsBuilder"/>). Safe for concurrent use.</summary>
internal sealed class TimestampColumns
{
    private const int HeaderBytes = 8;
    private const int DescriptionBytes = 28;
    private const int FrameBytes = 12;

    private readonly Section _section;
    private readonly int _entryBytes;

    /// <summary>Wraps the section and validates its header.</summary>
    /// <param name="section">The section.</param>
    /// <param name="version">The version of its layout.</param>
    public TimestampColumns(Section section, int version)
    {
        _section = section;
        _entryBytes = version == 1 ? DescriptionBytes : DescriptionBytes + FrameBytes;
        uint count = section.UInt32At(0);
        section.Require(HeaderBytes + ((long)count * _entryBytes) == section.LengthBytes, 0, "the count does not match the section length");
        Count = (int)count;
    }

    public int Count { get; }

    /// <summary>Returns a column by its 0-based index.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public TimestampColumn At(int column)
    {
        int offset = OffsetOf(column);
        var found = new TimestampColumn(
            _section.UInt64At(offset), (long)_section.UInt64At(offset + 8), (long)_section.UInt64At(offset + 16), (int)_section.UInt32At(offset + 24));
        bool isPossible = found.Count is > 0 and <= TimestampColumn.MaxCount && found.MinTimeNs <= found.MaxTimeNs;
        _section.Require(isPossible, offset, "a timestamp column has an invalid count or range");
        return found;
    }

    /// <summary>Returns the location of a column's timestamps in <c>chunks.dat</c>. Their checksum follows them.</summary>
    /// <exception cref="Model.Errors.CorruptionException">The column has no stored timestamps, because no sealed chunk uses it.</exception>
    public (long OffsetBytes, int LengthBytes) FrameOf(int column)
    {
        int offset = OffsetOf(column) + DescriptionBytes;
        _section.Require(_entryBytes > DescriptionBytes, offset, "a sealed chunk references a timestamp column without data");
        uint lengthBytes = _section.UInt32At(offset + sizeof(ulong));
        _section.Require(lengthBytes is > 0 and <= int.MaxValue - sizeof(uint), offset, "a sealed chunk references a timestamp column without data");
        return ((long)_section.UInt64At(offset), (int)lengthBytes);
    }

    private int OffsetOf(int column) => HeaderBytes + (column * _entryBytes);
}
