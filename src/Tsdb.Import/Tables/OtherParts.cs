using Tsdb.Import.Tables.Converting;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Import.Tables.Sources;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Import.Tables;

/// <summary>Tells a correction from a second sheet or JSON member, by whose values the table holds (docs/decisions/0153). Single use.</summary>
/// <param name="table">The stored rows.</param>
/// <param name="check">Reads a part of the same file.</param>
/// <param name="cancellationToken">Stops reading.</param>
internal sealed class OtherParts(IStoredTable table, Func<TableRequest, CancellationToken, Task<TablePlan>> check, CancellationToken cancellationToken)
{
    private const int MaxParts = 100;
    private const int MaxSampledValues = 20_000;

    // Hashes of stored values, by their place: those that the import would change, and those that it repeats.
    private readonly Dictionary<ulong, ulong> _changed = [];
    private readonly Dictionary<ulong, ulong> _repeated = [];
    private int _parts;

    /// <summary>Returns a plan that asks for another table if the rows would overwrite those of another part; otherwise null.</summary>
    public async Task<TablePlan?> FindConflictAsync(TablePlan plan)
    {
        if (plan is not { Rows: { } rows, Place: { } place, Stored.ChangedValues: > 0 } || PartOf(rows.Mapping.Request) is not { } own)
        {
            return null;
        }

        TableRequest request = rows.Mapping.Request;
        await new StoredComparison(table, rows) { OnCompared = Sample }.CompareAsync(place, [place], cancellationToken).ConfigureAwait(false);
        if (await FindOwnerAsync(AsStored(request)).ConfigureAwait(false) is not { } owner)
        {
            return null;
        }

        string name = $"{request.Measurement}_{ColumnNames.Normalize(own)}";
        string message = $"{Counted.Of(plan.Stored.ChangedValues, "value", "values")} of {owner} would be overwritten, so \"{own}\" needs a table of its own.";
        KeyValuePair<string, string>[] answers =
            [new(TableRequest.MeasurementParameter, name), .. rows.Mapping.ToSaved().Options]; // the new table has no mapping yet
        return new TablePlan(rows.Mapping, [new(TableRequest.MeasurementParameter, message, [name])])
        {
            Suggestions = [new(answers, rows.Outcome.Extent.Rows, rows.Outcome.RejectedRows, rows.Outcome.Extent.Range)],
        };
    }

    private static bool ChoosesPart(string parameter) => parameter is SourceOptions.SheetParameter or SourceOptions.RowsParameter;

    private static string? PartOf(TableRequest request) => request.Stated.FirstOrDefault(option => ChoosesPart(option.Key)).Value;

    // What is stated describes this part. The table's mapping says how another was read.
    private static TableRequest AsStored(TableRequest request)
    {
        var stated = request.Stated.Where(option => !ChoosesPart(option.Key) && option.Key != TableRequest.ColumnsParameter).ToDictionary();
        return request.Stored.Mapping.Options.Aggregate(request with { Stated = stated, Columns = [] }, (known, saved) => known.With(saved.Key, saved.Value));
    }

    private void Sample(ulong place, ulong stored, bool isChanged)
    {
        if ((isChanged ? _changed : _repeated) is { Count: < MaxSampledValues } sample)
        {
            sample[place] = stored;
        }
    }

    private async Task<string?> FindOwnerAsync(TableRequest request)
    {
        try
        {
            using TablePlan plan = await check(request, cancellationToken).ConfigureAwait(false);
            if (plan.Rows is { } rows && await IsOwnerAsync(rows).ConfigureAwait(false))
            {
                return PartOf(request) is { } part ? $"\"{part}\"" : "another part of the file";
            }

            foreach (TableRequest part in plan.Questions.Where(question => ChoosesPart(question.Parameter))
                .SelectMany(question => question.Choices.Select(choice => request.With(question.Parameter, choice))).TakeWhile(_ => _parts++ < MaxParts))
            {
                if (await FindOwnerAsync(part).ConfigureAwait(false) is { } owner)
                {
                    return owner;
                }
            }
        }
        catch (MalformedMessageException)
        {
            // This part is no table, so its rows are not the stored ones.
        }

        return null;
    }

    // Two rooms may share a temperature by chance. So the part must have half of the changed values, and fit the stored rows better than the import.
    private async Task<bool> IsOwnerAsync(CheckedTable rows)
    {
        (long explained, long contradicted) = (0, 0);
        await rows.VisitAsync(Count, cancellationToken).CountAsync(cancellationToken).ConfigureAwait(false);
        return 2 * explained >= _changed.Count && explained > contradicted;

        void Count(ulong series, long timeNs, string field, ReadOnlySpan<byte> value)
        {
            ulong place = StoredComparison.KeyOf(series, timeNs, field);
            explained += _changed.TryGetValue(place, out ulong changed) && changed == ValueHash.Of(value) ? 1 : 0;
            contradicted += _repeated.TryGetValue(place, out ulong repeated) && repeated != ValueHash.Of(value) ? 1 : 0;
        }
    }
}
