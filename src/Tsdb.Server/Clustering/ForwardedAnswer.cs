using Tsdb.Cluster.Forwarding;

namespace Tsdb.Server.Clustering;

/// <summary>Gives a client the answer of another server.</summary>
/// <param name="response">The client's.</param>
internal sealed class ForwardedAnswer(HttpResponse response) : IAnswerWriter
{
    // They speak of the connection that the answer came by.
    private static readonly HashSet<string> Own = new(StringComparer.OrdinalIgnoreCase) { "Transfer-Encoding", "Connection", "Keep-Alive", "Date", "Server" };

    /// <inheritdoc/>
    public void Begin(int status, IEnumerable<KeyValuePair<string, string>> headers)
    {
        response.StatusCode = status;
        foreach ((string name, string value) in headers.Where(header => !Own.Contains(header.Key)))
        {
            response.Headers.Append(name, value);
        }
    }

    /// <inheritdoc/>
    public async ValueTask WriteAsync(ReadOnlyMemory<byte> body, CancellationToken cancellationToken)
    {
        if (!body.IsEmpty)
        {
            await response.Body.WriteAsync(body, cancellationToken);
        }
    }
}
