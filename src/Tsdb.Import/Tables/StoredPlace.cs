using Tsdb.Import.Lines;
using Tsdb.Import.Tables.Converting;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;

namespace Tsdb.Import.Tables;

/// <summary>What a table holds where an import would write.</summary>
/// <param name="Rows">The rows that replacing would delete.</param>
/// <param name="Range">Their times.</param>
/// <param name="IsExact">False if that is a lower bound, because the table has far more rows there than the import.</param>
internal sealed record StoredOverlap(long Rows, TimeRange Range, bool IsExact);

/// <summary>Reads the stored rows that an import stands in for, in bounded memory.</summary>
internal sealed class StoredPlace(IStoredTable table, CheckedTable rows)
{
    private const int TagBytes = 100;
    private const long MinScannedRows = 1_000_000;
    private const int ScannedRowsPerRow = 4;

    private readonly TableRequest _request = rows.Mapping.Request;
    private readonly ImportedSeries _series = new(rows);

    /// <exception cref="UnreadableTableException">The stored rows cannot be read.</exception>
    public async Task<StoredOverlap> CountAsync(RowSelection[] selections, CancellationToken cancellationToken)
    {
        (long count, TimeRange range, long allowed) = (0, TimeRange.None, MinScannedRows + (ScannedRowsPerRow * rows.Outcome.Extent.Rows));
        (IReadOnlyList<Label>? Tags, bool IsOther) last = default;
        foreach ((int index, RowSelection selection) in selections.Index())
        {
            await foreach (StoredRow row in Select(selection, limit: "", cancellationToken).ConfigureAwait(false))
            {
                if (--allowed < 0)
                {
                    return new StoredOverlap(count, range, IsExact: false);
                }

                last = row.Tags == last.Tags ? last : (row.Tags, _series.IsOther(row.Tags));
                if (!last.IsOther)
                {
                    count += index > 0 && selections.Take(index).Any(other => other.Contains(row.Tags, row.TimeNs)) ? 0 : 1;
                    range = range.Hull(new TimeRange(row.TimeNs, row.TimeNs));
                }
            }
        }

        return new StoredOverlap(count, range, IsExact: true);
    }

    /// <summary>Returns what to delete, so that exactly the rows of a selection that are counted go.</summary>
    /// <exception cref="UnreadableTableException">The stored rows cannot be read.</exception>
    public async Task<IEnumerable<RowSelection>> NarrowAsync(RowSelection selection, CancellationToken cancellationToken)
    {
        List<IReadOnlyList<Label>> stored = [];
        using PassMemory.Pass pass = _request.Memory.Begin();
        IAsyncEnumerable<StoredRow> firstRows = _series.MayHaveOthers ? Select(selection, " LIMIT 1", cancellationToken) : AsyncEnumerable.Empty<StoredRow>();
        await foreach (StoredRow row in firstRows.ConfigureAwait(false))
        {
            _request.Memory.Reserve((long)TagBytes * (row.Tags.Count + 1));
            stored.Add(row.Tags);
        }

        return _series.WithoutOthers(selection, stored);
    }

    private IAsyncEnumerable<StoredRow> Select(RowSelection selection, string limit, CancellationToken cancellationToken) =>
        selection.Range.IsEmpty || _request.Stored.TypedFields is []
            ? AsyncEnumerable.Empty<StoredRow>()
            : table.SelectAsync($"{_request.Stored.QueryOf(_request.Measurement, selection)} GROUP BY *{limit}", cancellationToken);
}
