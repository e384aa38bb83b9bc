using Tsdb.Ingest.Importing.Tables.Sources;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.Writing;

namespace Tsdb.Ingest.Importing.Tables;

/// <summary>Writes the rows of a table to a database, a batch at a time.</summary>
internal static class TableWriter
{
    /// <summary>Returns the report of the rows that the converter has accepted.</summary>
    public static async Task<WriteReport> WriteAsync(
        IAsyncEnumerable<TableRow> rows, RowConverter converter, DivertedLines points, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (TableRow row in rows.ConfigureAwait(false))
            {
                if (converter.Convert(row) is { IsEmpty: false } line)
                {
                    points.Add(line, row.Line);
                }

                if (points.IsFull)
                {
                    await points.FlushAsync(cancellationToken).ConfigureAwait(false);
                }
            }

            await points.FlushAsync(cancellationToken).ConfigureAwait(false);
            return points.Plus(new WriteReport());
        }
        catch (Exception error) when (points.ValuesWritten > 0)
        {
            throw InterruptedWrite.Describe(error, points.ValuesWritten, batch: null);
        }
    }
}
