using Tsdb.Import.Csv;
using Tsdb.Import.Lines;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Import.Series;

/// <summary>Reads each table of a file by its own header, and rejects the rows of one that cannot be read. Not thread-safe.</summary>
/// <param name="headers">Has the current header.</param>
/// <param name="columns">The description of the columns.</param>
/// <param name="first">The detected layout; null for annotated CSV.</param>
/// <param name="request">The request.</param>
/// <param name="rowsOf">Creates the writer for described columns.</param>
internal sealed class CsvTables(CsvHeaders headers, CsvColumns columns, CsvLayout? first, ImportRequest request, Func<CsvLayout, ICsvRows> rowsOf)
{
    private string[] _names = headers.Names;
    private ICsvRows _rows = first is null ? new RejectedRows("the table has no header") : rowsOf(first);

    /// <summary>Returns the writer for the rows under the current header.</summary>
    public ICsvRows Current()
    {
        if (_names != headers.Names)
        {
            _names = headers.Names;
            try
            {
                _rows = Array.FindAll(_names, name => name.Length > 0) is ["error", "reference"] ? new RejectedRows("the query that wrote the file failed")
                    : request.IsAnnotated ? new AnnotatedRows(headers, request)
                    : rowsOf(Described());
            }
            catch (MalformedMessageException invalid)
            {
                _rows = new RejectedRows(invalid.Message.TrimEnd('.'));
            }
        }

        return _rows;
    }

    private CsvLayout Described()
    {
        if (columns.AreNamed && columns.MissingFrom(_names) is [var missing, ..])
        {
            throw new MalformedMessageException($"the header of this table has no column \"{missing}\"");
        }

        CsvColumn[] resolved = columns.Resolve(_names);
        if (!columns.AreNamed && resolved.Any(column => _names.ElementAtOrDefault(column.Index) != headers.FirstNames.ElementAtOrDefault(column.Index)))
        {
            throw new MalformedMessageException("this table has other columns than the first one; describe the columns by name");
        }

        var table = new CsvLayout(headers.Delimiter, resolved, request.Csv.TimeFormat)
            .WithTimeNames(_names, hasWholeTimes: first?.TimeFormat.Pattern is null);
        return table with
        {
            Width = Math.Max(table.MinWidth, Array.FindLastIndex(_names, name => name.Length > 0) + 1),
            HasTrailingDelimiters = _names[^1].Length == 0 || first?.HasTrailingDelimiters == true,
            Defaults = headers.Annotations("#default").LastOrDefault() ?? [],
            DecimalSeparator = first?.DecimalSeparator ?? request.Csv.DecimalSeparator,
            DateOrder = first?.DateOrder ?? request.Csv.DateOrder,
        };
    }

    private sealed record RejectedRows(string Fault) : ICsvRows
    {
        public bool Fits(CsvFields row) => true;

        public bool IsData(CsvFields row) => false;

        public ImportStatus Write(CsvFields row, long line) => ImportStatus.Rejected;
    }
}
