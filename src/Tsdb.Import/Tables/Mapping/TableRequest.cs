using Tsdb.Import.Lines;
using Tsdb.Import.Tables.Sources;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Schema;

namespace Tsdb.Import.Tables.Mapping;

/// <summary>What the user has stated about a table.</summary>
/// <param name="Import">The parameters that all imports have.</param>
/// <param name="Measurement">The measurement of the rows.</param>
/// <param name="Columns">The columns whose roles are not inferred.</param>
/// <param name="Stated">The parameters that describe the input.</param>
internal sealed record TableRequest(ImportRequest Import, string Measurement, TableColumn[] Columns, IReadOnlyDictionary<string, string> Stated)
{
    public const string MeasurementParameter = "measurement";
    public const string ColumnsParameter = "columns";
    public const string RepeatedHourParameter = "repeated_hour";

    private static readonly string[] Parameters =
    [
        ColumnsParameter, RepeatedHourParameter, SourceOptions.SheetParameter, SourceOptions.RowsParameter, ImportParameters.Delimiter,
        ImportParameters.Duplicates, .. SavedMapping.OptionNames,
    ];

    /// <summary>The time of rows if the table has none.</summary>
    public long ReceivedNs { get; private init; }

    /// <summary>Decides the rule for equal keys where neither the request nor the table has one.</summary>
    public RowSource RowSource { get; init; } = RowSource.Files;

    public RuleChoice Rules => new(RowSource, Import.Duplicates);

    /// <summary>The tags that the server adds to each row.</summary>
    public RequestLabels ExtraTags => Import.ExtraLabels.Count > 0 ? new RequestLabels(Import.ExtraLabels) : RequestLabels.None;

    /// <summary>Whether the request says that a row replaces an earlier one with the same tags and time.</summary>
    public bool Overwrites => Import.Duplicates == TsdbDuplicates.Overwrite;

    /// <summary>Whether local times that nothing else decides are in the second of two equal hours; null to reject them.</summary>
    public bool? IsInSecondHour => Stated.GetValueOrDefault(RepeatedHourParameter) is { } hour ? hour == "second" : null;

    /// <summary>True to read only the first rows.</summary>
    public bool IsPreview { get; init; }

    /// <summary>False if only the user or the table makes a column a tag.</summary>
    public bool InfersTags { get; init; } = true;

    /// <summary>What <see cref="ImportRequest.ReserveMemory"/> charges during an import.</summary>
    public PassMemory Memory { get; init; } = new(reserve: null);

    public StoredColumns Stored { get; init; } = StoredColumns.None;

    /// <summary>What the earlier files of the same command have replaced. Their new rows are there, and must stay.</summary>
    public IReadOnlyList<RowSelection> Replaced { get; init; } = [];

    /// <summary>At least this many rows are remembered to find equal tags and times. All are, if that does not suffice.</summary>
    public int ComparedRows { get; init; } = 75_000;

    /// <summary>Time zones to offer before UTC.</summary>
    public string[] LikelyZones { get; init; } = [];

    public SourceOptions Source => new(Import)
    {
        Sheet = Stated.GetValueOrDefault(SourceOptions.SheetParameter),
        RowPaths = Stated.GetValueOrDefault(SourceOptions.RowsParameter)?.Split(',') ?? [],
        IsColumn = path => Array.Exists(Columns, column => ColumnNames.Normalize(column.Key) == ColumnNames.Normalize(path) && IsWhole(column.RoleName))
            || Array.Exists(Stored.Mapping.Columns, column => column.Source == path && IsWhole(column.Role)),
        IsPreview = IsPreview,
    };

    /// <exception cref="MalformedMessageException">A value is invalid.</exception>
    public static TableRequest Read(Func<string, string?> valueOf, string measurement, long receivedNs)
    {
        if (!LineSyntax.IsMeasurement(measurement))
        {
            throw new MalformedMessageException($"The parameter {MeasurementParameter} is \"{measurement}\", but must be a name for the rows, such as room.");
        }

        if (valueOf(RepeatedHourParameter) is not (null or "" or "first" or "second") and var hour)
        {
            throw new MalformedMessageException($"The parameter {RepeatedHourParameter} is \"{hour}\", but must be first or second.");
        }

        ImportRequest import = ImportParameters.Read(ImportFormat.Csv, valueOf) with { TimestampMs = Model.Time.Timestamps.ToMilliseconds(receivedNs) };
        Dictionary<string, string> stated = Parameters.Select(name => (name, value: valueOf(name) ?? (name == ColumnsParameter ? import.Columns : null) ?? ""))
            .Where(parameter => parameter.value.Length > 0).ToDictionary();
        return new TableRequest(import, measurement, TableColumn.ParseAll(stated.GetValueOrDefault(ColumnsParameter)), stated) { ReceivedNs = receivedNs };
    }

    /// <summary>Returns true if an answer is added to the stated value of a parameter.</summary>
    public static bool IsList(string parameter) => parameter is ColumnsParameter or SourceOptions.RowsParameter;

    /// <summary>Returns the request with the answer to a question.</summary>
    public TableRequest With(string parameter, string value)
    {
        bool isAdded = IsList(parameter) && Stated.ContainsKey(parameter);
        var stated = new Dictionary<string, string>(Stated) { [parameter] = isAdded ? $"{Stated[parameter]},{value}" : value };
        ImportRequest import = ImportParameters.Read(ImportFormat.Csv, stated.GetValueOrDefault);
        return this with
        {
            Import = Import with { Csv = import.Csv, Encoding = import.Encoding, Precision = import.Precision },
            Columns = parameter == ColumnsParameter ? [.. Columns, .. TableColumn.ParseAll(value)] : Columns,
            Stated = stated,
        };
    }

    // Another role is meant for the elements of parallel arrays.
    private static bool IsWhole(string? role) => role is "string" or "ignore";
}
