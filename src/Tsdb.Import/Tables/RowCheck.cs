using System.ComponentModel;
using Tsdb.Import.Tables.Converting;
using Tsdb.Import.Tables.Sources;
using Tsdb.Ingest;
using Tsdb.Model.Duplicates;

namespace Tsdb.Import.Tables;

[Description("What the rule for equal keys would do with some rows.")]
internal sealed record RowCheck(
    [property: Description("overwrite, reject or keep.")] string Rule,
    [property: Description("The rows that would be refused.")] long RefusedRows,
    [property: Description("The stored values that the rows have another value for.")] long DifferentValues,
    [property: Description("The first refused rows.")] IReadOnlyList<WriteError> Errors)
{
    [Description("True if any table of the database has the rule reject or keep.")]
    public bool DatabaseHasRules { get; init; }

    /// <summary>Compares the rows of a table with each other and, unless they are known to meet none, with the stored ones.</summary>
    /// <returns>Null if the table cannot tell. Its owner still compares each row when it is written.</returns>
    public static async Task<RowCheck?> OfAsync(IStoredTable table, CheckedTable rows, bool mayMeetStored, CancellationToken cancellationToken)
    {
        RowCheck? all = null;
        await foreach (LineBatch batch in (mayMeetStored ? rows.ReadLinesAsync(cancellationToken) : AsyncEnumerable.Empty<LineBatch>()).ConfigureAwait(false))
        {
            if (await CheckAsync(batch).ConfigureAwait(false) is not { } part)
            {
                return null;
            }

            all = all is null ? part : new RowCheck(
                all.Rule, all.RefusedRows + part.RefusedRows, all.DifferentValues + part.DifferentValues, all.Errors.Count > 0 ? all.Errors : part.Errors);
        }

        all ??= rows.Outcome.HasEqualKeys ? await CheckAsync(new LineBatch()).ConfigureAwait(false) : null;
        if (all is not { RefusedRows: 0 } || RuleChoice.ParseRule(all.Rule) != TsdbDuplicates.Reject || rows.Outcome.Keys.DifferentRows == 0)
        {
            return all;
        }

        // Rows that contradict each other may be in different batches.
        RowCheck? own = await CheckAsync(await rows.ReadDifferentAsync(cancellationToken).ConfigureAwait(false)).ConfigureAwait(false);
        return own is { RefusedRows: > 0 } ? own : all;

        async Task<RowCheck?> CheckAsync(LineBatch batch) =>
            await table.CheckAsync(batch.Text, rows.Mapping.Request, cancellationToken).ConfigureAwait(false) is { } check
                ? check with { Errors = [.. check.Errors.Select(error => error with { Line = batch.SourceLines.ElementAtOrDefault((int)error.Line - 1) })] }
                : null;
    }

    /// <summary>Returns the question that the refused rows raise; null if there are none.</summary>
    /// <param name="stored">The stored rows in the place of the table; null if they were not counted.</param>
    public TableQuestion? Ask(StoredOverlap? stored)
    {
        if (Errors is not [var first, ..])
        {
            return null;
        }

        string count = RefusedRows > 1 ? $"At least {Counted.Rows(RefusedRows)} would change others. " : "";
        string replacing = stored?.Rows > 1 ? $" To delete the {Counted.Rows(stored.Rows)} of an earlier import first, use replace=true." : "";
        string remedies = $"If they are of different sources, add a tag that tells them apart.{replacing} "
            + "Otherwise keep both rows, or overwrite the earlier; tsdb duplicates makes either the rule of the table.";
        return new TableQuestion(RuleChoice.Parameter, $"{count}Line {first.Line}, {first.Text}: {first.Reason}. {remedies}", ["keep", "overwrite"]);
    }
}
