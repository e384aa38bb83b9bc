using Tsdb.Import.Tables;
using Tsdb.Import.Tables.Mapping;

namespace Tsdb.Tool.Sending;

/// <summary>The measurements that the tables of one command go to. Not thread-safe.</summary>
internal sealed class TargetTables(ILineTarget target)
{
    private readonly Dictionary<string, (IStoredTable Table, List<RowSelection> Replaced)> _tables = [];

    public TableMode Mode { get; set; } = new();

    /// <summary>The rows that a dry run would reject.</summary>
    public long RejectedRows { get; set; }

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
