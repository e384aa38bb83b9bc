using System.Text;
using Tsdb.Import.Tables;
using Tsdb.Import.Tables.Converting;
using Tsdb.Import.Tables.Inputs;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Import.Tables.Sources;

namespace Tsdb.Ingest.Tests.Importing.Tables;

/// <summary>A table as line protocol of the new measurement m, received in January 2027. With open questions, it has no lines.</summary>
internal sealed record ConvertedTable(TablePlan Plan, string[] Lines)
{
    public const long ReceivedNs = 1_800_000_000_000_000_000;

    public const string Berlin = "Europe/Berlin";

    public TableQuestion[] Questions => Plan.Questions;

    public IReadOnlyList<WriteError> Errors => Plan.Rows?.Outcome.Errors ?? [];

    public IEnumerable<string> Notes => Plan.Notes(new TableMode());

    public static Task<ConvertedTable> OfAsync(string table, params (string Name, string Value)[] parameters) =>
        OfAsync(Encoding.UTF8.GetBytes(table), parameters);

    public static Task<ConvertedTable> OfAsync(byte[] file, params (string Name, string Value)[] parameters) =>
        OfAsync(file, TableRequest.Read(parameters.ToDictionary().GetValueOrDefault, "m", ReceivedNs));

    public static async Task<ConvertedTable> OfAsync(byte[] file, TableRequest request, IStoredTable? table = null)
    {
        using var input = new TableBytes(new MemoryStream(file), () => new MemoryStream());
        using TablePlan plan = await new TableImport(input, table ?? new EmptyTable(), new TableMode(), () => new MemoryStream())
            .PrepareAsync(request, default);
        IAsyncEnumerable<LineBatch> batches = plan.Rows?.ReadLinesAsync(CancellationToken.None) ?? AsyncEnumerable.Empty<LineBatch>();
        string text = string.Concat(await batches.Select(batch => Encoding.UTF8.GetString(batch.Text.Span)).ToArrayAsync());
        return new ConvertedTable(plan, text.Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }

    /// <summary>A table without rows that remembers its mapping.</summary>
    internal sealed class EmptyTable : IStoredTable
    {
        public StoredColumns Columns { get; set; } = StoredColumns.None;

        public Task<StoredColumns> ReadColumnsAsync(CancellationToken cancellationToken) => Task.FromResult(Columns);

        public Task<bool> TrySaveMappingAsync(string? expectedJson, string? json, CancellationToken cancellationToken)
        {
            Columns = new StoredColumns(Columns.Tags, Columns.Fields, json);
            return Task.FromResult(true);
        }

        public IAsyncEnumerable<StoredRow> SelectAsync(string query, CancellationToken cancellationToken) => AsyncEnumerable.Empty<StoredRow>();

        public Task DeleteAsync(RowSelection rows, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
