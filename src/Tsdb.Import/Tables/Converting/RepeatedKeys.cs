using Tsdb.Model.Duplicates;

namespace Tsdb.Import.Tables.Converting;

/// <summary>Notes, in one pass, the rows of a file that have the tags and time of an earlier one. It decides nothing: their owner does.</summary>
/// <param name="window">At least this many rows are remembered.</param>
/// <param name="reserveMemory">Called with the bytes by which it grows; null for no budget.</param>
internal sealed class RepeatedKeys(int window, Action<long>? reserveMemory)
{
    private const int MaxListedKeys = 1000;

    private RecentPoints _points = new(window, reserveMemory);
    private EqualRows _equal = new(reserveMemory); // only the rows of repeated keys

    /// <summary>The rows that have a field, the tags and the time of an earlier row, but other values.</summary>
    public long DifferentRows { get; private set; }

    /// <summary>Those that equal an earlier row.</summary>
    public long IdenticalRows { get; private set; }

    /// <summary>All rows with the tags and time of an earlier one.</summary>
    public long Rows { get; private set; }

    /// <summary>Those that share a field with it, and so are no further part of that row.</summary>
    public long SharingRows { get; private set; }

    /// <summary>The rows that may equal a forgotten one.</summary>
    public long UncertainRows { get; private set; }

    /// <summary>The first keys of <see cref="DifferentRows"/>.</summary>
    public HashSet<(ulong Tags, long TimeNs)> DifferentKeys { get; } = [];

    /// <summary>Frees the remembered rows, after the last.</summary>
    public void Release() => (_points, _equal) = (new RecentPoints(window: 1), new EqualRows());

    /// <summary>Notes a row, and returns the number of identical ones before it.</summary>
    /// <param name="tags">A hash of its tags.</param>
    /// <param name="timeNs">Its time.</param>
    /// <param name="row">Its fields.</param>
    public int Add(ulong tags, long timeNs, PointUse row)
    {
        PointUse earlier = _points.Find(tags, timeNs);
        if (earlier == default)
        {
            UncertainRows += _points.MayHaveForgotten(tags, timeNs) ? 1 : 0;
            _points.Set(tags, timeNs, row);
            return 0;
        }

        // The point keeps the content of the first row, which the table of repeated ones lacks.
        _points.Set(tags, timeNs, earlier with { Fields = earlier.Fields | row.Fields });
        int ordinal = _equal.Next(EqualRows.Mix(EqualRows.Mix(tags, (ulong)timeNs), row.Content)) + (row.Content == earlier.Content ? 1 : 0);
        bool shares = (row.Fields & earlier.Fields) != 0;
        bool differs = shares && row.Content != earlier.Content;
        SharingRows += shares ? 1 : 0;
        IdenticalRows += ordinal > 0 ? 1 : 0;
        DifferentRows += differs ? 1 : 0;
        Rows++;
        if (differs && DifferentKeys.Count < MaxListedKeys)
        {
            DifferentKeys.Add((tags, timeNs));
        }

        return ordinal;
    }
}
