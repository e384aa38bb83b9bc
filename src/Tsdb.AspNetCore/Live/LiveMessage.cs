using System.Globalization;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Queries;
using Tsdb.AspNetCore.Responses;
using Tsdb.AspNetCore.Transport;
using Tsdb.Model.Errors;
using Tsdb.Query.Results;

namespace Tsdb.AspNetCore.Live;

/// <summary>The <c>/api/v1/query</c> response for one step, with the step as <c>id</c>. Serialized once for all watchers. Immutable.</summary>
internal sealed class LiveMessage
{
    private LiveMessage(long? id, ReadOnlySpan<byte> envelope)
    {
        string head = id is null ? "data: {" : string.Create(CultureInfo.InvariantCulture, $"id: {id}\ndata: {{\"id\":{id},");
        byte[] bytes = [.. System.Text.Encoding.ASCII.GetBytes(head), .. envelope[1..], .. "\n\n"u8];
        Id = id;
        Event = bytes;
        Json = Event[head.IndexOf('{', StringComparison.Ordinal)..^2];
    }

    /// <summary>The step, in milliseconds since the Unix epoch; null for the error that ends a stream.</summary>
    public long? Id { get; }

    /// <summary>The message as a server-sent event.</summary>
    public ReadOnlyMemory<byte> Event { get; }

    /// <summary>The message itself, on one line.</summary>
    public ReadOnlyMemory<byte> Json { get; }

    /// <summary>Writes a result, with a warning if there is a <paramref name="staleReason"/>.</summary>
    /// <exception cref="LimitExceededException">The message exceeds <paramref name="maxBytes"/>.</exception>
    public static Task<LiveMessage> OfAsync(long id, QueryResult result, RunningQuery query, long maxBytes, string? staleReason) =>
        RecordAsync(id, maxBytes, context =>
        {
            StaleData.Mark(context, staleReason);
            return QueryResultWriter.WriteAsync(context, result, includeStats: false, query);
        });

    /// <summary>Writes an error.</summary>
    public static Task<LiveMessage> OfAsync(long? id, Failure failure) =>
        RecordAsync(id, long.MaxValue, context => ErrorForm.Prometheus.WriteAsync(context, failure));

    // Reuses the regular response writers, so that the two formats cannot diverge.
    private static async Task<LiveMessage> RecordAsync(long? id, long maxBytes, RequestDelegate write)
    {
        using var body = new LimitedBody(maxBytes);
        await write(new DefaultHttpContext { Response = { Body = body } });
        return new LiveMessage(id, body.GetBuffer().AsSpan(0, (int)body.Length));
    }

    private sealed class LimitedBody(long maxBytes) : MemoryStream
    {
        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) => Length + buffer.Length <= maxBytes
            ? base.WriteAsync(buffer, cancellationToken)
            : throw new LimitExceededException($"The result has at least {Length + buffer.Length} bytes", maxBytes, StreamSettings.MaxMessageBytes.Key);
    }
}
