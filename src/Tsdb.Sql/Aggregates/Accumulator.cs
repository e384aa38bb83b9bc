using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Aggregates;

/// <summary>Computes an aggregate function, either for groups or for the frames of a window. It sees only the rows that count.</summary>
internal abstract class Accumulator
{
    /// <summary>Adds empty groups, up to a total.</summary>
    public abstract void Grow(int groupCount);

    public abstract void Add(in RowBatch rows, GroupRuns runs);

    /// <summary>Adds the results of some groups to a buffer.</summary>
    public abstract void Write(int start, int end, ColumnBuffer results);

    /// <summary>Adds the result of each frame to a buffer.</summary>
    public abstract void Slide(in RowBatch rows, ReadOnlySpan<RowRange> frames, ColumnBuffer results);
}
