using Tsdb.Model.Reading;

namespace Tsdb.Storage.Packing;

/// <summary>Decodes one group of a <see cref="RowSource"/> at a time. What it returns is valid until it moves to another. Not thread-safe.</summary>
internal abstract class GroupReader
{
    /// <summary>The first row of each of the group's tag sets, and then the row count.</summary>
    public abstract ReadOnlySpan<int> Starts { get; }

    public abstract ReadOnlySpan<long> TimesNs { get; }

    /// <summary>Makes a group the current one, and returns the number of its rows.</summary>
    public abstract int MoveTo(int group);

    /// <summary>Returns a field, without its masked values.</summary>
    public abstract RowColumn Read(int column);
}
