using Tsdb.Import;
using Tsdb.Import.Tables;
using Tsdb.Import.Tables.Mapping;

namespace Tsdb.Tool.Sending;

/// <summary>The measurements that the tables of one command go to. Not thread-safe.</summary>
internal sealed class TargetTables(ILineTarget target)
{
    private readonly Dictionary<string, (IStoredTable Table, List<RowSelection> Replaced)> _tables = [];
    private readonly Dictionary<string, bool> _hasRules = []; // by database

    public TableMode Mode { get; set; } = new();

    /// <summary>The rows that a dry run would reject.</summary>
    public long RejectedRows { get; set; }

    /// <summary>Returns true if some table of a database has a rule that compares rows. It asks once for each database.</summary>
    public async Task<bool> HasRulesAsync(string? database, CancellationToken cancellationToken)
    {
        if (!_hasRules.TryGetValue(database ?? "", out bool hasRules))
        {
            var any = TableRequest.Read(key => key == ImportParameters.Database ? database : null, measurement: "any", receivedNs: 0);
            RowCheck? check = await target.OpenTable(any, _ => { }).CheckAsync(ReadOnlyMemory<byte>.Empty, any, cancellationToken);
            _hasRules[database ?? ""] = hasRules = check?.DatabaseHasRules == true;
        }

        return hasRules;
    }

    /// <summary>Prepares the import of a file, once its measurement has the rows of the earlier ones.</summary>
    public async Task<TablePlan> PrepareAsync(TableRequest request, ITableInput input, Action<string> note, CancellationToken cancellationToken)
    {
        await target.FlushAsync();
        if (!_tables.TryGetValue(request.Measurement, out (IStoredTable Table, List<RowSelection> Replaced) known))
        {
            _tables[request.Measurement] = known = (target.OpenTable(request, note), []);
        }

        var import = new TableImport(input, known.Table, Mode, Scratch.Create);
        TablePlan plan = await import.PrepareAsync(request with { Replaced = [.. known.Replaced] }, cancellationToken);
        if (Mode.Replaces && plan is { Rows: not null, Place: { } place })
        {
            known.Replaced.Add(place);
        }

        return plan;
    }
}
