using Tsdb.Embedded;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Writing;

namespace Tsdb.Tool.Sending;

/// <summary>Writes messages directly to a data directory that is not in use.</summary>
/// <param name="database">The database; owned by the target.</param>
/// <param name="stats">Receives counts and rejections.</param>
internal sealed class DirectoryMessageTarget(TimeSeriesDatabase database, SendStats stats) : IMessageTarget
{
    private static readonly RemoteWriteRequest Request = new(RemoteWriteVersion.V1, Durability.Interval);

    /// <inheritdoc/>
    public async Task WriteAsync(ReadOnlyMemory<byte> message, CancellationToken cancellationToken)
    {
        RemoteWriteReport report = await database.WriteRemoteWriteAsync(message, Request, cancellationToken);
        if (!report.IsComplete)
        {
            stats.AddPartial([report.Message]);
        }
    }

    /// <inheritdoc/>
    public async Task CompleteAsync(CancellationToken cancellationToken) => await database.SyncAsync(cancellationToken);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => database.DisposeAsync();
}
