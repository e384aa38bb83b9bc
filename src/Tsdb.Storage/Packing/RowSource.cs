using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Packs;

namespace Tsdb.Storage.Packing;

/// <summary>The rows that one block or memtable has of a table, in groups that are sorted by tags and time. Safe for concurrent use.</summary>
internal abstract class RowSource
{
    public abstract TagSets TagSets { get; }

    public abstract RowField[] Fields { get; }

    /// <summary>Bounds of the times of the rows.</summary>
    public abstract TimeRange Range { get; }

    public abstract int GroupCount { get; }

    /// <summary>Returns the number of values of a field, or an upper bound.</summary>
    public abstract long CountSamples(int column);

    public abstract GroupEntry GroupAt(int group);

    /// <summary>Returns the statistics of a field in a group; null if there are none, or if values may be hidden.</summary>
    public virtual FrameEntry? Describe(int group, int column) => null;

    /// <inheritdoc cref="IPackStore.Confirm"/>
    public virtual void Confirm()
    {
    }

    /// <summary>Opens a reader for one thread. It may leave out the rows beyond a range.</summary>
    public abstract GroupReader OpenReader(TimeRange range);
}
