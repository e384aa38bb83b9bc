namespace Tsdb.AspNetCore.Endpoints.Influx3.Tables;

/// <summary>Sends a table as a response, in bounded memory. It holds back the first rows, so that an early error or warning precedes them.</summary>
internal interface ITableWriter
{
    /// <summary>Adds rows, and waits for a slow client.</summary>
    ValueTask WriteAsync(TableRows rows, CancellationToken cancellationToken);

    /// <summary>Sends the remaining rows, and the end of a complete result.</summary>
    ValueTask EndAsync(CancellationToken cancellationToken);
}
