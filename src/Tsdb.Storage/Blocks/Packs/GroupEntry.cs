using System.Runtime.InteropServices;
using Tsdb.Model.Time;

namespace Tsdb.Storage.Blocks.Packs;

/// <summary>A row group: consecutive rows of a pack. Its layout is part of the file formats (docs/formats/packs.md).</summary>
/// <param name="FirstTagSet">The tag set of its first row, which may also have rows in earlier groups.</param>
/// <param name="TagSetCount">The number of its tag sets.</param>
/// <param name="RowCount">The number of its rows.</param>
/// <param name="Offset">Where its row counts and times are in the section of packed times.</param>
/// <param name="MinTimeNs">Its earliest time.</param>
/// <param name="MaxTimeNs">Its latest time.</param>
/// <param name="LastTimeNs">The time of its last row.</param>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal readonly record struct GroupEntry(int FirstTagSet, int TagSetCount, int RowCount, uint Offset, long MinTimeNs, long MaxTimeNs, long LastTimeNs)
{
    /// <summary>The most rows of a stored group.</summary>
    public const int MaxRows = 4096;

    public int LastTagSet => FirstTagSet + TagSetCount - 1;

    public TimeRange Range => new(MinTimeNs, MaxTimeNs);
}
