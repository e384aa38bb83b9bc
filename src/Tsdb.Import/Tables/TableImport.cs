using System.IO.Hashing;
using Tsdb.Import.Lines;
using Tsdb.Import.Tables.Converting;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Import.Tables.Sources;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Time;

namespace Tsdb.Import.Tables;

/// <summary>The outline of a table's import, in the server and in the tool: infer, ask, check, compare and prepare (docs/decisions/0129). Single use.</summary>
/// <param name="input">The rows.</param>
/// <param name="table">Where they go.</param>
/// <param name="mode">What to do with the stored rows.</param>
/// <param name="createScratch">Creates a temporary file.</param>
internal sealed class TableImport(ITableInput input, IStoredTable table, TableMode mode, Func<Stream> createScratch)
{
    private const int MaxInvalidTimesShare = 100; // a saved notation that fails for more than one row in so many is not that of this file
    private const int MinEqualRowsShare = 10;
    private const int MaxRejectedShare = 10; // a footer may be rejected, but a damaged file must not replace a sound one
    private const long LiveNs = 600 * Timestamps.NsPerSecond;

    /// <summary>Does everything but write the rows. Nothing is changed unless the result <see cref="TablePlan.IsReady"/>.</summary>
    /// <exception cref="MalformedMessageException">The input is no table, or the request does not fit it.</exception>
    public async Task<TablePlan> PrepareAsync(TableRequest request, CancellationToken cancellationToken)
    {
        var memory = new PassMemory(request.Import.ReserveMemory);
        request = request with { Memory = memory, Import = request.Import with { ReserveMemory = memory.Reserve } };
        while (true)
        {
            StoredColumns stored = await table.ReadColumnsAsync(cancellationToken).ConfigureAwait(false);
            ImportRequest labeled = request.Import with { ExtraLabels = [.. request.Import.ExtraLabels.Union(stored.ScopeTags)] };
            TablePlan plan = await ReadAsync(request with { Stored = stored, Import = labeled }, cancellationToken).ConfigureAwait(false);
            try
            {
                if (await TryPrepareAsync(plan, cancellationToken).ConfigureAwait(false) is { } prepared)
                {
                    return prepared;
                }
            }
            catch
            {
                plan.Dispose();
                throw;
            }

            plan.Dispose(); // another import has named a new column first
        }
    }

    // The saved notation answers questions, and so never overrides what a file shows.
    private async Task<TablePlan> ReadAsync(TableRequest request, CancellationToken cancellationToken)
    {
        TablePlan own = await CheckAsync(request, cancellationToken).ConfigureAwait(false);
        TablePlan plan = own;
        for (TableRequest answered = request; FindSavedAnswer(plan, answered) is { } parameter;)
        {
            answered = answered.With(parameter, request.Stored.Mapping.Options[parameter]);
            plan = await CheckAsync(answered, cancellationToken).ConfigureAwait(false);
        }

        if (plan.Rows?.Outcome is { } outcome && (plan == own || MaxInvalidTimesShare * outcome.InvalidTimes <= outcome.Extent.Rows))
        {
            return plan;
        }

        plan.Dispose();
        bool hasHelped = plan is { Rows: null, Mapping: not null } && plan.Questions.Length < own.Questions.Length;
        (plan, request) = hasHelped ? (plan, plan.Mapping!.Request) : (own, request);
        var trials = new TableSuggestions(input, cancellationToken);
        TableSuggestion[] suggestions = await trials.FindAsync(request, plan.Questions[0]).ConfigureAwait(false);
        return plan with { Suggestions = suggestions, Questions = Array.ConvertAll(plan.Questions, trials.WithoutWrongChoices) };
    }

    // A unit also decides a time that is no date. The saved zone has been applied already, if it is that of these times.
    private static string? FindSavedAnswer(TablePlan plan, TableRequest request) => plan.Questions.Select(question => question.Parameter)
        .Concat(Array.Exists(plan.Questions, question => question.Parameter == ImportParameters.TimeFormat) ? [ImportParameters.Precision] : [])
        .Except([ImportParameters.TimeZone, .. request.Stated.Keys]).FirstOrDefault(request.Stored.Mapping.Options.ContainsKey);

    private async Task<TablePlan> CheckAsync(TableRequest request, CancellationToken cancellationToken)
    {
        try
        {
            using PassMemory.Pass pass = request.Memory.Begin();
            TableMapping mapping = await TableMapping.InferAsync(input, request, cancellationToken).ConfigureAwait(false);
            if (mapping.Questions is [_, ..])
            {
                return new TablePlan(mapping, mapping.Questions);
            }

            CheckedTable rows = await CheckedTable.CheckAsync(mapping, createScratch, cancellationToken).ConfigureAwait(false);
            if (mapping.Columns.HasInferredTime && rows.Outcome is var outcome && outcome.InvalidTimes > outcome.Extent.Rows)
            {
                rows.Dispose(); // the few times that fit may do so by chance
                string count = $"{outcome.InvalidTimes} of {Counted.Rows(outcome.Extent.Rows + outcome.RejectedRows)}";
                string doubt = $"{count} have no valid time in {string.Join(" and ", mapping.Columns.TimeKeys)}, so that may not be the time.";
                return new TablePlan(mapping, [mapping.Columns.AskForTime($"{doubt} {outcome.FirstTimeFault}.")]);
            }

            return await WithLaterTagsAsync(new TablePlan(mapping, []) { Rows = rows }, cancellationToken).ConfigureAwait(false);
        }
        catch (TableQuestionException asked)
        {
            return new TablePlan(Mapping: null, [asked.Question]);
        }
    }

    // In a table that is sorted by its source, only later rows show which text tells equal times apart.
    private async Task<TablePlan> WithLaterTagsAsync(TablePlan plan, CancellationToken cancellationToken)
    {
        foreach (string key in plan.Mapping!.IsAllSampled ? [] : plan.Mapping.Columns.ConstantTexts.ToArray())
        {
            RowConverter before = plan.Rows!.Outcome;
            if (MinEqualRowsShare * before.Keys.DifferentRows < before.Extent.Rows)
            {
                break;
            }

            using PassMemory.Pass pass = plan.Mapping!.Request.Memory.Begin();
            TableRequest tagged = plan.Mapping!.Request.With(TableRequest.ColumnsParameter, $"{key}:tag");
            TableMapping mapping = await TableMapping.InferAsync(input, tagged, cancellationToken).ConfigureAwait(false);
            CheckedTable rows = await CheckedTable.CheckAsync(mapping, createScratch, cancellationToken).ConfigureAwait(false);
            bool isTag = rows.Outcome.Extent.Rows == before.Extent.Rows
                && MinEqualRowsShare * (before.Keys.DifferentRows - rows.Outcome.Keys.DifferentRows) >= before.Extent.Rows;
            (isTag ? plan.Rows : rows).Dispose();
            plan = isTag ? new TablePlan(mapping, []) { Rows = rows } : plan;
        }

        return plan;
    }

    // Returns null if the import must start over.
    private async Task<TablePlan?> TryPrepareAsync(TablePlan plan, CancellationToken cancellationToken)
    {
        if (plan.Rows is not { Outcome.Extent.Rows: > 0 } rows)
        {
            return plan with { IsReady = plan.Rows is not null && !mode.IsDryRun };
        }

        SavedImport? import = Describe(rows);
        var replaced = new ReplacedRows(rows, import);
        plan = await CountStoredAsync(plan with { Place = replaced.Own }, replaced, cancellationToken).ConfigureAwait(false);
        if (mode.Replaces && plan.Stored?.Rows > rows.Outcome.Extent.Rows && MaxRejectedShare * rows.Outcome.RejectedRows > rows.Outcome.Extent.Rows)
        {
            throw new MalformedMessageException(
                $"Replacing would delete {plan.Stored.Rows} rows for {rows.Outcome.Extent.Rows}, since {rows.Outcome.RejectedRows} are invalid, so nothing " +
                $"was changed. Line {rows.Outcome.Errors[0].Line}: {rows.Outcome.Errors[0].Reason}.");
        }

        // A caller that asked for an empty place gets the count of the rows there, and chooses the rule next.
        bool mayGoOn = mode.Allows(replaced.Own is null ? 0 : plan.Stored?.Rows);
        plan = plan with { Check = await CheckKeysAsync(plan, cancellationToken).ConfigureAwait(false) };
        if (mayGoOn && plan.Check?.Ask(plan.Stored) is { } question)
        {
            // The other values may be those of an import that has meanwhile given a new column's name to another source.
            StoredColumns now = await table.ReadColumnsAsync(cancellationToken).ConfigureAwait(false);
            if (now.Mapping.With(rows.Mapping.ToSaved(), before: rows.Mapping.Request.Stored.Mapping) is null)
            {
                return null;
            }

            plan.Dispose();
            return plan with { Rows = null, Questions = [question] };
        }

        if (mode.IsDryRun || !mayGoOn)
        {
            return plan;
        }

        cancellationToken.ThrowIfCancellationRequested();

        // The earlier imports are forgotten only after their rows are gone, so this can be repeated after a crash at any point.
        // Its own place comes last, since that names the tags whose former fields may then be empty.
        foreach (RowSelection selection in mode.Replaces ? Enumerable.Reverse(replaced.Selections) : [])
        {
            await DeleteAsync(selection, rows, cancellationToken).ConfigureAwait(false);
        }

        StoredColumns left = mode.Replaces ? await table.ReadColumnsAsync(cancellationToken).ConfigureAwait(false) : rows.Mapping.Request.Stored;
        plan = plan with { IsReady = true, Remarks = [.. plan.Remarks, .. DescribeHiddenTags(rows.Mapping.Columns, left)] };
        return await TrySaveAsync(rows.Mapping, import, cancellationToken).ConfigureAwait(false) ? plan : null;
    }

    private static IEnumerable<string> DescribeHiddenTags(ColumnMapping columns, StoredColumns stored) =>
        from sample in columns.Samples
        let column = columns[sample.Key]
        where column.Role == ColumnRole.Tag && stored.Fields.Contains(column.StoredName)
        select $"Other rows have {column.StoredName} as a field, which hides the tag in queries until those are replaced too.";

    private async Task DeleteAsync(RowSelection selection, CheckedTable rows, CancellationToken cancellationToken)
    {
        try
        {
            foreach (RowSelection part in await new StoredPlace(table, rows).NarrowAsync(selection, cancellationToken).ConfigureAwait(false))
            {
                await table.DeleteAsync(part, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (UnreadableTableException unreadable)
        {
            throw new MalformedMessageException($"The rows to replace cannot be found: {unreadable.Message.TrimEnd('.')}.");
        }
    }

    private async Task<TablePlan> CountStoredAsync(TablePlan plan, ReplacedRows replaced, CancellationToken cancellationToken)
    {
        CheckedTable rows = plan.Rows!;
        try
        {
            return replaced.Own is null ? plan : !table.MayRead ? NotCounted("that needs the read permission.") : plan with
            {
                Stored = await new StoredPlace(table, rows).CountAsync(replaced.Selections, cancellationToken).ConfigureAwait(false),
                Remarks = mode.Replaces ? [.. replaced.Remarks] : [],
            };
        }
        catch (UnreadableTableException unreadable)
        {
            return NotCounted(unreadable.Message);
        }

        // A device's token may usually only write, and the device has no use for the note.
        TablePlan NotCounted(string reason) => plan with { Remarks = rows.Outcome.Extent.Rows > 1 ? [$"The stored rows were not counted: {reason}"] : [] };
    }

    // Under overwrite, the check only counts changes, for a caller who may read.
    private async Task<RowCheck?> CheckKeysAsync(TablePlan plan, CancellationToken cancellationToken)
    {
        TableRequest request = plan.Mapping!.Request;
        bool mayMeetStored = plan.Place is not null && (plan.Stored is { } stored ? stored.Rows > 0 || !stored.IsExact : !request.Overwrites);
        RowCheck? all = await RowCheck.OfAsync(table, plan.Rows!, mayMeetStored, cancellationToken).ConfigureAwait(false);
        if (all is not { RefusedRows: > 0 } || !mayMeetStored || !(mode.Replaces || request.IsPreview))
        {
            return all;
        }

        // The rows that replacing deletes are no obstacle, and after a preview the user may still choose that.
        RowCheck? own = await RowCheck.OfAsync(table, plan.Rows!, mayMeetStored: false, cancellationToken).ConfigureAwait(false);
        return all with { RefusedRows = own?.RefusedRows ?? 0, Errors = own?.Errors ?? [] };
    }

    // The posts of a device are not remembered, since each would change the catalog. A wrong zone would put their rows at least half an hour off.
    private static bool IsPost(CheckedTable rows)
    {
        (TableMapping mapping, RowExtent extent) = (rows.Mapping, rows.Outcome.Extent);
        double spanNs = extent.Range.MaxTimeNs - (double)extent.Range.MinTimeNs;
        bool isLive = Math.Abs(mapping.Request.ReceivedNs - (double)extent.Range.MaxTimeNs) < LiveNs;
        int signsOfFile = (mapping.Columns.IsJson ? 0 : 1) + (spanNs >= Timestamps.NsPerMillisecond ? 1 : 0) + (mapping.Notation.Options.Zone is null ? 0 : 1);
        return spanNs < LiveNs && (isLive || signsOfFile < 2);
    }

    private SavedImport? Describe(CheckedTable rows)
    {
        (TableRequest request, RowExtent extent) = (rows.Mapping.Request, rows.Outcome.Extent);
        if (request.IsPreview || (IsPost(rows) && !mode.Replaces && !mode.IsDryRun))
        {
            return null;
        }

        var hash = new XxHash128();
        input.Bytes.Position = 0;
        hash.Append(input.Bytes);
        string part = $"{input.Context}\n{request.Source.Sheet}\n{string.Join(',', request.Source.RowPaths)}"
            + string.Concat(request.Import.ExtraLabels.Select(tag => $"\n{tag.Name}={tag.Value}").Order(StringComparer.Ordinal));
        hash.Append(System.Text.Encoding.UTF8.GetBytes(part));
        string file = $"{hash.GetCurrentHashAsUInt128():x32}";
        return new SavedImport(file, request.Import.RetentionPolicy ?? "", extent.ToSelection(request.Import.ExtraLabels), extent.FindGaps());
    }

    private async Task<bool> TrySaveAsync(TableMapping mapping, SavedImport? import, CancellationToken cancellationToken)
    {
        SavedMapping learned = mapping.ToSaved();
        for (StoredColumns now = mapping.Request.Stored; now.Mapping.With(learned, before: mapping.Request.Stored.Mapping) is { } merged;)
        {
            merged = merged with { Imports = [.. merged.Imports.Where(earlier => !mode.Replaces || import?.IsOfSameFile(earlier) != true)] };
            string json = (import is null ? merged : merged.With(import)).ToJson();
            if (json == now.MappingJson || await table.TrySaveMappingAsync(now.MappingJson, json, cancellationToken).ConfigureAwait(false))
            {
                return true;
            }

            now = await table.ReadColumnsAsync(cancellationToken).ConfigureAwait(false);
        }

        return false;
    }
}
