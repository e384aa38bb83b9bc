using Tsdb.Import.Tables;
using Tsdb.Import.Tables.Mapping;

namespace Tsdb.Tool.Sending;

/// <summary>Where lines go.</summary>
internal interface ILineTarget : IAsyncDisposable
{
    /// <summary>Takes ownership of a chunk. Completes when the next one can be accepted.</summary>
    ValueTask SendAsync(TextChunk chunk, CancellationToken cancellationToken);

    /// <summary>Completes when what was sent so far can be read. More may follow.</summary>
    Task FlushAsync() => Task.CompletedTask;

    /// <summary>Returns the measurement that the rows of a table go to.</summary>
    IStoredTable OpenTable(TableRequest request, Action<string> note) => new UnstoredTable();

    /// <summary>Completes when everything sent has arrived.</summary>
    Task CompleteAsync();
}
