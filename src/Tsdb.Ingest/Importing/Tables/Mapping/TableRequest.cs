using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Schema;

namespace Tsdb.Ingest.Importing.Tables.Mapping;

/// <summary>What the user has stated about a table.</summary>
/// <param name="Import">The parameters that all imports have.</param>
/// <param name="Measurement">The measurement of the rows.</param>
/// <param name="Columns">The columns whose roles are not inferred.</param>
/// <param name="Overwrites">Whether a row replaces an earlier one with the same tags and time.</param>
internal sealed record TableRequest(ImportRequest Import, string Measurement, TableColumn[] Columns, bool Overwrites)
{
    public const string MeasurementParameter = "measurement";
    public const string ColumnsParameter = "columns";

    /// <summary>The time of rows if the table has none.</summary>
    public long ReceivedNs { get; private init; }

    /// <summary>Given a name and its inferred role, returns the role that the stored rows require; null if they require none.</summary>
    public Func<string, ColumnRole, ColumnRole?> StoredRole { get; init; } = (_, _) => null;

    /// <summary>Returns the role for the type that a file declares for the column with a key, should it become a field; null if it declares none.</summary>
    public Func<string, ColumnRole?> DeclaredRole { get; init; } = _ => null;

    /// <summary>At least this many rows are remembered to find equal tags and times.</summary>
    public int ComparedRows { get; init; } = 75_000;

    /// <exception cref="MalformedMessageException">A value is invalid.</exception>
    public static TableRequest Read(Func<string, string?> valueOf, string measurement, long receivedNs)
    {
        if (!LineSyntax.IsMeasurement(measurement))
        {
            throw new MalformedMessageException($"The parameter {MeasurementParameter} is \"{measurement}\", but must be a name for the rows, such as room.");
        }

        ImportRequest import = ImportParameters.Read(ImportFormat.Csv, valueOf) with
        {
            TimestampMs = Model.Time.Timestamps.ToMilliseconds(receivedNs),
            KeepsDuplicates = false, // the rows have distinct times when they reach the writer
        };
        TableColumn[] columns = TableColumn.ParseAll(valueOf(ColumnsParameter) ?? import.Columns);
        return new TableRequest(import, measurement, columns, valueOf(ImportParameters.Duplicates) == "overwrite") { ReceivedNs = receivedNs };
    }
}
