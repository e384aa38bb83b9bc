using Tsdb.Ingest.Importing.Lines;
using Tsdb.Ingest.Importing.Tables.Mapping;
using Tsdb.Ingest.Importing.Tables.Sources;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Ingest.Importing.Tables;

/// <summary>How the rows of a table become points, as inferred from its first rows (docs/decisions/0106). Not thread-safe.</summary>
/// <param name="Request">What the user has stated.</param>
/// <param name="Sample">The first rows.</param>
/// <param name="Columns">The roles of the columns.</param>
/// <param name="Notation">How times and numbers are written.</param>
internal sealed record TableMapping(TableRequest Request, List<TableRow> Sample, ColumnMapping Columns, TableNotation Notation)
{
    private const int MaxSampleCells = 100_000;
    private const int CellOverheadBytes = 100;

    /// <inheritdoc cref="TableSource.TitleRows"/>
    public int TitleRows { get; private init; }

    /// <summary>Reads the first rows, and leaves the others in the enumerator.</summary>
    /// <exception cref="MalformedMessageException">No row is readable, or the stated columns do not fit.</exception>
    public static async Task<TableMapping> InferAsync(TableSource source, IAsyncEnumerator<TableRow> rows, TableRequest request)
    {
        var sample = new List<TableRow>();
        for (long bytes = 0, cells = 0; bytes < ImportText.MaxSampleBytes && cells < MaxSampleCells && await rows.MoveNextAsync().ConfigureAwait(false);)
        {
            TableRow row = rows.Current;
            int rowBytes = row.Cells.Sum(cell => cell.Text.Length + 1) + (row.Error?.Reason.Length ?? 0)
                + (source.IsJson ? row.Names.Sum(name => name.Length + "\"\": ".Length) : 0);
            request.Import.ReserveMemory?.Invoke(rowBytes + (CellOverheadBytes * (row.Cells.Length + 1)));
            bytes += rowBytes;
            cells += row.Cells.Length + 1;
            sample.Add(row);
        }

        List<TableRow> readable = sample.FindAll(row => row.Cells.Length > 0);
        if (readable.Count == 0)
        {
            throw new MalformedMessageException(
                sample is [{ Error: { } error }, ..] ? $"No row can be read. Line {error.Line}: {error.Reason}." : "The table has no values.");
        }

        var columns = new ColumnMapping(readable, request, source.IsJson);
        var notation = new TableNotation(columns, request.Import, source.PrefersPoint);
        readable.ForEach(notation.Add);
        return new TableMapping(request, sample, columns, notation) { TitleRows = source.TitleRows };
    }

    /// <summary>Returns the sample, and then the rows that <see cref="InferAsync"/> has left.</summary>
    public async IAsyncEnumerable<TableRow> AllRowsAsync(IAsyncEnumerator<TableRow> rest)
    {
        foreach (TableRow row in Sample)
        {
            yield return row;
        }

        while (await rest.MoveNextAsync().ConfigureAwait(false))
        {
            yield return rest.Current;
        }
    }

    /// <summary>Returns the parameters that state this mapping.</summary>
    public Dictionary<string, string> ToParameters()
    {
        CsvOptions options = Notation.Options;
        (string Name, string? Value)[] all =
        [
            (TableRequest.ColumnsParameter, Columns.ToString()),
            (ImportParameters.TimeFormat, options.TimeFormat),
            (ImportParameters.DateOrder, options.DateOrder switch { CsvDateOrder.DayFirst => "dmy", CsvDateOrder.MonthFirst => "mdy", _ => null }),
            (ImportParameters.TimeZone, options.TimeZone?.Id),
            (ImportParameters.DecimalSeparator, options.DecimalSeparator switch { '.' => "point", ',' => "comma", _ => null }),
        ];
        return all.Where(parameter => parameter.Value is not null).ToDictionary(parameter => parameter.Name, parameter => parameter.Value!);
    }
}
