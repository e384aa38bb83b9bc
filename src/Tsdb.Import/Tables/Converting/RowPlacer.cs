using Tsdb.Model.Collections;

namespace Tsdb.Import.Tables.Converting;

/// <summary>
/// Finds rows that would overwrite an earlier one, in one pass. <see cref="Ingest.Writing.RowTimes"/> takes two, and so never moves a row twice.
/// </summary>
/// <param name="points">Remembers the rows.</param>
/// <param name="overwrites">True to leave such rows at their time.</param>
internal sealed class RowPlacer(RecentPoints points, bool overwrites)
{
    /// <summary>The rows that had a field, the tags and the time of an earlier row, but other values.</summary>
    public long DifferentRows { get; private set; }

    /// <summary>Those that had its values too.</summary>
    public long IdenticalRows { get; private set; }

    /// <summary>The rows that stay at the tags and time of an earlier row, and so are stored as one with it.</summary>
    public long MergedRows { get; private set; }

    /// <summary>The rows that may equal a forgotten one.</summary>
    public long UncertainRows { get; private set; }

    /// <summary>Frees the remembered rows, after the last.</summary>
    public void Release() => points = new RecentPoints(window: 1);

    /// <summary>Returns the time at which to store a row. Rows without a common field merge.</summary>
    /// <param name="tags">A hash of its tags.</param>
    /// <param name="timeNs">Its time.</param>
    /// <param name="row">Its fields.</param>
    public long Place(ulong tags, long timeNs, PointUse row)
    {
        PointUse earlier = points.Find(tags, timeNs);
        bool isEqual = (earlier.Fields & row.Fields) != 0;
        UncertainRows += earlier == default && points.MayHaveForgotten(tags, timeNs) ? 1 : 0;
        IdenticalRows += earlier == row ? 1 : 0;
        DifferentRows += isEqual && earlier != row ? 1 : 0;
        if (isEqual && !overwrites)
        {
            return points.Take(tags, timeNs, row);
        }

        MergedRows += earlier == default ? 0 : 1;
        points.Set(tags, timeNs, row with { Fields = earlier.Fields | row.Fields });
        return timeNs;
    }
}
