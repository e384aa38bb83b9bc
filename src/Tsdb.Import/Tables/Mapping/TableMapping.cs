using System.Runtime.CompilerServices;
using Tsdb.Import.Lines;
using Tsdb.Import.Tables.Sources;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Import.Tables.Mapping;

/// <summary>How the rows of a table become points (docs/decisions/0106). Not thread-safe.</summary>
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

    /// <summary>Whether the rows are CSV or a sheet, which may end with notes.</summary>
    public bool MayHaveFooter { get; private init; }

    /// <summary>The ambiguities that remain.</summary>
    public TableQuestion[] Questions { get; private init; } = [];

    /// <summary>True if the sample has all rows that are to be read.</summary>
    public bool IsAllSampled => Input is null;

    /// <summary>The notation that the table remembers for this time column.</summary>
    public IReadOnlyDictionary<string, string> SavedOptions =>
        (Request.Stored.Mapping.Time.SequenceEqual(Columns.TimeKeys) ? Request.Stored.Mapping : SavedMapping.Empty).Options;

    private ITableInput? Input { get; init; }

    // A zone in a header holds only for its own file. So does a decimal point where no comma could have been one.
    private IEnumerable<KeyValuePair<string, string>> ShownOptions => ToParameters().Where(option => option.Key != ImportParameters.TimeZone
        && !(Notation.PrefersPoint && option is { Key: ImportParameters.DecimalSeparator, Value: "point" }));

    /// <summary>Infers the roles from the first rows, and the notation from as many as it takes.</summary>
    /// <exception cref="MalformedMessageException">No row is readable, or the stated columns do not fit.</exception>
    /// <exception cref="TableQuestionException">The input has several tables.</exception>
    public static async Task<TableMapping> InferAsync(ITableInput input, TableRequest request, CancellationToken cancellationToken)
    {
        TableSource source = await input.OpenAsync(request, cancellationToken).ConfigureAwait(false);
        await using ConfiguredAsyncDisposable closesSource = source.ConfigureAwait(false);
        IAsyncEnumerator<TableRow> rows = source.Rows.GetAsyncEnumerator(cancellationToken);
        await using ConfiguredAsyncDisposable closesRows = rows.ConfigureAwait(false);
        List<TableRow> sample = await ReadSampleAsync(rows, source.IsJson, request.Import).ConfigureAwait(false);
        List<TableRow> readable = sample.FindAll(row => row.Cells.Length > 0);
        if (readable.Count == 0)
        {
            throw new MalformedMessageException(
                sample is [{ Error: { } error }, ..] ? $"No row can be read. Line {error.Line}: {error.Reason}." : "The table has no values.");
        }

        var columns = new ColumnMapping(readable, request, source.IsJson, input.DeclaredRoleOf);
        var notation = new TableNotation(columns, request, source.PrefersPoint, source.ZoneTitle);
        readable.ForEach(notation.Add);
        bool hasMore = !request.IsPreview && await rows.MoveNextAsync().ConfigureAwait(false);
        for (bool hasRow = hasMore; hasRow && notation.NeedsMoreRows; hasRow = await rows.MoveNextAsync().ConfigureAwait(false))
        {
            notation.Add(rows.Current);
        }

        TableQuestion[] questions = [.. notation.Questions()];
        bool hasNoTime = columns.TimeKeys.Count == 0;
        if (Array.Exists(questions, question => question.Choices.Count == 0)
            && TimesAcross.FindInNames(readable[0], includesYears: hasNoTime) is { } time)
        {
            throw TimesAcross.Refuse(time);
        }

        return new TableMapping(request, sample, columns, notation)
        {
            TitleRows = source.TitleRows,
            MayHaveFooter = source.Delimiter is not null && !hasNoTime,
            Questions = questions,
            Input = hasMore ? input : null,
        };
    }

    /// <summary>Starts another pass over all rows.</summary>
    public async Task<TableSource> OpenAsync(CancellationToken cancellationToken) =>
        Input is null ? new TableSource(Sample.ToAsyncEnumerable()) : await Input.OpenAsync(Request, cancellationToken).ConfigureAwait(false);

    /// <summary>Returns the parameters that state this mapping.</summary>
    public Dictionary<string, string> ToParameters()
    {
        CsvOptions options = Notation.Options;
        (string Name, string? Value)[] all =
        [
            (TableRequest.ColumnsParameter, Columns.ToString()),
            (ImportParameters.TimeFormat, options.TimeFormat),
            (ImportParameters.DateOrder, options.DateOrder switch { CsvDateOrder.DayFirst => "dmy", CsvDateOrder.MonthFirst => "mdy", _ => null }),
            (ImportParameters.TimeZone, options.Zone?.Id),
            (ImportParameters.DecimalSeparator, options.DecimalSeparator switch { '.' => "point", ',' => "comma", _ => null }),
        ];
        return all.Where(parameter => parameter.Value is not null).ToDictionary(parameter => parameter.Name, parameter => parameter.Value!);
    }

    /// <summary>Returns what the table is to remember. Only a stated option replaces a saved one.</summary>
    public SavedMapping ToSaved() => SavedMapping.Empty with
    {
        Time = [.. Columns.TimeKeys],
        Options = Request.Stated.Concat(SavedOptions).Concat(ShownOptions).DistinctBy(option => option.Key)
            .Where(option => SavedMapping.OptionNames.Contains(option.Key)).ToDictionary(),
        Columns = [.. Columns.ToSaved()],
    };

    /// <summary>Returns what the user should know about the columns and the notation.</summary>
    public IEnumerable<string> Notes() => Columns.Notes().Concat(
        from shown in ShownOptions
        from saved in SavedOptions
        where saved.Key == shown.Key && saved.Value != shown.Value && !Request.Stated.ContainsKey(shown.Key)
        select $"These rows were read with {shown.Key}={shown.Value}, unlike earlier ones. Specify that to keep it for later imports.");

    private static async Task<List<TableRow>> ReadSampleAsync(IAsyncEnumerator<TableRow> rows, bool isJson, ImportRequest request)
    {
        var sample = new List<TableRow>();
        for (long bytes = 0, cells = 0; bytes < ImportText.MaxSampleBytes && cells < MaxSampleCells && await rows.MoveNextAsync().ConfigureAwait(false);)
        {
            TableRow row = rows.Current;
            int rowBytes = row.Cells.Sum(cell => cell.Text.Length + 1) + (row.Error?.Reason.Length ?? 0)
                + (isJson ? row.Names.Sum(name => name.Length + "\"\": ".Length) : 0);
            request.ReserveMemory?.Invoke(rowBytes + (CellOverheadBytes * (row.Cells.Length + 1)));
            bytes += rowBytes;
            cells += row.Cells.Length + 1;
            sample.Add(row);
        }

        return sample;
    }
}
