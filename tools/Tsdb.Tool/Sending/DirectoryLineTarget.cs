using System.Buffers;
using System.IO.Pipelines;
using Tsdb.Embedded;
using Tsdb.Embedded.Forwarding;
using Tsdb.Import;
using Tsdb.Import.Tables;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Ingest;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;

namespace Tsdb.Tool.Sending;

/// <summary>Writes lines directly to a data directory that is not in use.</summary>
/// <param name="database">The database; owned by the target.</param>
/// <param name="stats">Receives counts and rejections.</param>
/// <param name="time">The clock: lines without a timestamp get the time at which the import began.</param>
internal sealed class DirectoryLineTarget(TimeSeriesDatabase database, SendStats stats, TimeProvider time) : ILineTarget
{
    private readonly long _receivedNs = Timestamps.FromDateTimeOffset(time.GetUtcNow());

    /// <inheritdoc/>
    public async ValueTask SendAsync(TextChunk chunk, CancellationToken cancellationToken)
    {
        using (chunk)
        {
            PipeReader text = PipeReader.Create(new ReadOnlySequence<byte>(chunk.Text));
            WriteReport report = chunk.Origin?.Format is { } format
                ? await database.ImportAsync(text, RequestFor(format, chunk.Origin), cancellationToken)
                : await WriteLinesAsync(text, chunk.Origin, cancellationToken);

            stats.AddSent(chunk);
            if (!report.IsComplete)
            {
                stats.AddPartial(report.Errors.Select(error =>
                    chunk.Origin?.Describe(error.Line, OptionText.Of(error.Reason), error.Text) ?? $"{error.Reason}: {error.Text}"));
            }
        }
    }

    /// <inheritdoc/>
    public IStoredTable OpenTable(TableRequest request, Action<string> note) =>
        new ImportedTable(database.Open, request.Import.Database, request.Import.RetentionPolicy, request.Measurement)
        {
            IsForwardedLater = File.Exists(Path.Combine(database.Open.Options.DataDirectory, ForwardFile.Name)),
        };

    /// <inheritdoc/>
    public async Task CompleteAsync() => await database.SyncAsync();

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => database.DisposeAsync();

    private async Task<WriteReport> WriteLinesAsync(PipeReader text, ChunkOrigin? origin, CancellationToken cancellationToken)
    {
        var databases = new DatabaseResolver(database.Tenant.Schema, database.Databases);
        ResolvedDatabase named = databases.Resolve(origin?.Database, DatabaseRoute.Tables);
        var request = new LineProtocolRequest
        {
            ReceivedNs = _receivedNs,
            Precision = origin?.Unit ?? LineProtocolPrecision.Nanoseconds,
            Database = named,
            TakesDatabasesFromComments = !named.IsShared,
            RetentionPolicy = origin?.Policy,
            TakesPoliciesFromComments = true,
            Rules = origin?.Rules ?? default,
            Durability = Durability.Interval,
        };
        WriteReport report = await database.WriteLineProtocolAsync(text, request, cancellationToken);
        foreach (string name in named.Name.Length > 0 && report.WrittenLines > 0 ? [named.Name] : report.Databases)
        {
            await databases.RegisterAsync(name);
        }

        return report;
    }

    private ImportRequest RequestFor(ImportFormat format, ChunkOrigin origin) => ImportParameters.Read(format, origin.Parameters.GetValueOrDefault) with
    {
        TimestampMs = Timestamps.ToMilliseconds(_receivedNs),
        Durability = Durability.Interval,
    };
}
