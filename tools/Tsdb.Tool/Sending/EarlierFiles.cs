using Tsdb.Import;
using Tsdb.Import.Tables;
using Tsdb.Import.Tables.Converting;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Model.Time;

namespace Tsdb.Tool.Sending;

/// <summary>The files that one command has written to a measurement. They are no corrections of each other (docs/decisions/0153). Not thread-safe.</summary>
internal sealed class EarlierFiles(IStoredTable table, TableMode mode)
{
    private readonly List<(string Name, RowSelection Place, string[] Fields)> _files = [];

    public IStoredTable Table => table;

    /// <inheritdoc cref="TableRequest.Replaced"/>
    public RowSelection[] Replaced => mode.Replaces ? [.. _files.Select(file => file.Place)] : [];

    public void Add(string name, TablePlan plan)
    {
        if (plan is { Rows: { } rows, Place: { } place })
        {
            _files.Add((name, place, FieldsOf(rows)));
        }
    }

    /// <exception cref="IOException">The file would change their values.</exception>
    public async Task VerifyAsync(string name, TablePlan plan, CancellationToken cancellationToken)
    {
        if (plan is not { Rows: { Mapping.Request.Overwrites: false } rows, Place: { } place })
        {
            return;
        }

        string[] fields = FieldsOf(rows);
        var neighbors = _files.FindAll(file => file.Place.Range.Overlaps(place.Range) && file.Place.SharesSeries(place) && file.Fields.Intersect(fields).Any());

        // The parts of a job's output all overlap, and must not be compared pair by pair.
        if (neighbors is [] || await CompareAsync(rows, place, cancellationToken) is { ChangedValues: 0, IsExact: true })
        {
            return;
        }

        foreach ((string earlier, RowSelection taken, string[] written) in neighbors)
        {
            StoredOverlap? stored = await CompareAsync(rows, taken.Within(place.Range), cancellationToken);
            long changed = written.Sum(field => stored?.Fields.GetValueOrDefault(field)?.Rows ?? 0);
            if (changed > 0)
            {
                throw Refuse($"{name} would overwrite {Counted.Of(changed, "value", "values")} of {earlier}");
            }

            if (stored is not { IsExact: true } && AreParallel(taken.Range, place.Range))
            {
                throw Refuse($"{name} has the tags and times of {earlier}, and the stored rows cannot be compared");
            }
        }
    }

    private static string[] FieldsOf(CheckedTable rows) =>
        [.. rows.Mapping.Columns.Samples.Select(sample => rows.Mapping.Columns[sample.Key]).Where(column => column.IsField).Select(field => field.StoredName)];

    // Successive downloads share only their ends.
    private static bool AreParallel(TimeRange first, TimeRange second)
    {
        return 2 * LengthOf(first.Intersect(second)) > Int128.Min(LengthOf(first), LengthOf(second));

        static Int128 LengthOf(TimeRange range) => (Int128)range.MaxTimeNs - range.MinTimeNs + 1;
    }

    private static IOException Refuse(string conflict) => new(
        $"{conflict}, so neither it nor any later file was imported.\n"
        + "  If it is of another source, import it with a --measurement of its own. If it is a correction, import it in a command of its own.");

    // Returns null if the table cannot be read. It then does not even show the fields of the earlier files.
    private async Task<StoredOverlap?> CompareAsync(CheckedTable rows, RowSelection place, CancellationToken cancellationToken)
    {
        try
        {
            return rows.Mapping.Request.Stored.TypedFields is []
                ? null
                : await new StoredComparison(table, rows).CompareAsync(place, [place], cancellationToken);
        }
        catch (UnreadableTableException)
        {
            return null;
        }
    }
}
