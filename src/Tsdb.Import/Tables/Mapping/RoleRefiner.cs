using Tsdb.Import.Tables.Sources;

namespace Tsdb.Import.Tables.Mapping;

/// <summary>Corrects the roles that single columns suggest, by what the columns show together.</summary>
/// <param name="samples">All columns.</param>
/// <param name="columns">Their roles, which this changes.</param>
/// <param name="rowCount">The number of rows in the samples.</param>
internal sealed class RoleRefiner(IReadOnlyList<ColumnSample> samples, Dictionary<string, TableColumn> columns, int rowCount)
{
    private const int MaxTagCandidates = 20;
    private const int MinShare = 10; // a tag must tell a tenth of the rows apart, so that one coincidence decides nothing

    private int? _timeCount;

    /// <summary>Returns true if a column is text that could be a tag.</summary>
    public static bool IsTagCandidate(ColumnSample sample) =>
        sample.FitsTag && !ColumnNames.IsText(sample.Key) && sample.Shape is TimeShape.None && sample.Values.Any()
        && (!sample.Values.Any(CellValues.IsNumber) || sample.InferRole() == ColumnRole.String);

    /// <summary>Changes the roles of some columns, which nothing has decided before.</summary>
    /// <param name="inferred">Those columns.</param>
    /// <param name="isOneMoment">Whether all rows get the time of receipt.</param>
    public void Refine(List<ColumnSample> inferred, bool isOneMoment)
    {
        // An occasional remark under the name of a place must not move its row to another series.
        foreach (ColumnSample sample in inferred.Where(one => RoleOf(one) == ColumnRole.Tag && !ColumnNames.IsIdentifier(one.Key) && IsOccasional(one)))
        {
            Assign(sample, ColumnRole.String);
        }

        // A row needs a field. Of events such as "time, door, person", the last column says what happened.
        if (!columns.Values.Any(column => column.IsField)
            && inferred.OrderBy(sample => !ColumnNames.IsIdentifier(sample.Key)).LastOrDefault(CanBeField) is { } last)
        {
            Assign(last, last.Values.Any(CellValues.HasLeadingZero) ? ColumnRole.String : ColumnRole.Field);
        }

        if (isOneMoment || columns.Values.Any(column => column.Role == ColumnRole.Time) || inferred.Exists(sample => ColumnNames.IsIdentifier(sample.Key)))
        {
            TellEqualTimesApart([.. inferred.Where(sample => columns[sample.Key].IsField && IsTagCandidate(sample)).Take(MaxTagCandidates)]);
        }
    }

    /// <summary>Returns true if many rows have equal times, and a column with few values tells all of them apart.</summary>
    public bool TellsRowsApart(ColumnSample sample)
    {
        int timeCount = _timeCount ??= rowCount - CountEqualRows();
        return MinShare * (rowCount - timeCount) >= rowCount && sample.DistinctCount <= 2 * rowCount / timeCount && CountEqualRows(sample) == 0;
    }

    /// <summary>Counts the rows whose time and tags are those of an earlier row.</summary>
    public int CountEqualRows(ColumnSample? furtherTag = null)
    {
        long[] hashes = new long[rowCount];
        foreach ((int index, ColumnSample sample) in samples.Index())
        {
            foreach ((int row, TableCell cell) in sample == furtherTag || RoleOf(sample) is ColumnRole.Time or ColumnRole.Tag ? sample.Cells : [])
            {
                hashes[row] ^= (long)System.IO.Hashing.XxHash3.HashToUInt64(cell.Text, index);
            }
        }

        return rowCount - hashes.Distinct().Count();
    }

    // The text with the fewest values goes first, since that of a payload would tell all rows apart too.
    private void TellEqualTimesApart(List<ColumnSample> candidates)
    {
        int timeCount = rowCount - CountEqualRows();
        int equalRows = rowCount - timeCount;
        foreach (ColumnSample sample in equalRows == 0 ? [] : candidates.OrderBy(one => CountEqualRows(one) > 0).ThenBy(one => one.DistinctCount).ToList())
        {
            // A source recurs, unless there are few times, as in a list of stations. A state must tell all rows apart, and these must be many.
            int remaining = CountEqualRows(sample);
            bool isSource = (sample.Repeats || sample.DistinctCount <= (rowCount + timeCount - 1) / timeCount)
                && (!ColumnNames.IsReading(sample.Key) || (remaining == 0 && 2 * equalRows >= rowCount));
            if (isSource && MinShare * (equalRows - remaining) >= rowCount && columns.Values.Count(column => column.IsField) > 1)
            {
                Assign(sample, ColumnRole.Tag);
                equalRows = remaining;
            }
        }
    }

    private bool IsOccasional(ColumnSample sample) => 2 * sample.Cells.Count < rowCount;

    // A device's post without readings must not turn its name into a field for all later posts.
    private bool CanBeField(ColumnSample sample) => rowCount > 1 || !ColumnNames.IsIdentifier(sample.Key);

    private ColumnRole RoleOf(ColumnSample sample) => columns[sample.Key].Role;

    private void Assign(ColumnSample sample, ColumnRole role) => columns[sample.Key] = new TableColumn(sample.Key, role);
}
