using Tsdb.Import.Tables;
using Tsdb.Import.Tables.Mapping;

namespace Tsdb.Tool.Sending;

/// <summary>The measurements that the tables of one command go to. Not thread-safe.</summary>
internal sealed class TargetTables(ILineTarget target)
{
    private readonly Dictionary<string, EarlierFiles> _tables = [];

    public TableMode Mode { get; set; } = new();

    /// <summary>The rows that a dry run would reject.</summary>
    public long RejectedRows { get; set; }

    /// <summary>Prepares the import of a file, once its measurement has the rows of the earlier ones.</summary>
    /// <exception cref="IOException">It would overwrite those.</exception>
    public async Task<TablePlan> PrepareAsync(string name, TableRequest request, ITableInput input, Action<string> note, CancellationToken cancellationToken)
    {
        await target.FlushAsync();
        if (!_tables.TryGetValue(request.Measurement, out EarlierFiles? earlier))
        {
            _tables[request.Measurement] = earlier = new EarlierFiles(target.OpenTable(request, note), Mode);
        }

        var import = new TableImport(input, earlier.Table, Mode, Scratch.Create) { Verify = plan => earlier.VerifyAsync(name, plan, cancellationToken) };
        TablePlan plan = await import.PrepareAsync(request with { Replaced = earlier.Replaced }, cancellationToken);
        earlier.Add(name, plan);
        return plan;
    }
}
