using Tsdb.Tool.Http;

namespace Tsdb.Tool.Migrating;

/// <summary>Sends InfluxQL to InfluxDB or to this server. Safe for concurrent use.</summary>
/// <remarks>Responses are in MessagePack, since JSON does not tell 1.0 from 1, and chunked, since <c>max-row-limit</c> truncates others.</remarks>
internal sealed class QueryClient(HttpClient client, MigrationLog log)
{
    private const string MessagePack = "application/x-msgpack";
    private const int MaxQuotedChars = 300;

    public static string Quote(string name) => $"\"{string.Concat(name.Select(c => c is '"' or '\\' ? $"\\{c}" : c == '\n' ? "\\n" : $"{c}"))}\"";

    /// <summary>Returns the rows of a small result, each with the name of its series.</summary>
    public async Task<List<(object? Name, object?[] Values)>> QueryAsync(string statement, CancellationToken cancellationToken)
    {
        var rows = new List<(object?, object?[])>();
        await StreamAsync(statement, Add, cancellationToken);
        return rows;

        ValueTask Add(SeriesHeader series, object?[] values)
        {
            rows.Add((series.Name, values));
            return ValueTask.CompletedTask;
        }
    }

    /// <summary>Like <see cref="QueryAsync"/>, but returns null for a statement that InfluxDB 2 lacks.</summary>
    public async Task<List<(object? Name, object?[] Values)>?> QueryIfImplementedAsync(string statement, CancellationToken cancellationToken)
    {
        try
        {
            return await QueryAsync(statement, cancellationToken);
        }
        catch (HttpRequestException failure) when (failure.Message.EndsWith($"not implemented: {statement}", StringComparison.Ordinal))
        {
            return null;
        }
    }

    /// <summary>Calls <paramref name="onRow"/> as the rows arrive. Times are in nanoseconds.</summary>
    /// <exception cref="HttpRequestException">The statement failed, or its response is incomplete.</exception>
    public async Task StreamAsync(string statement, Func<SeriesHeader, object?[], ValueTask> onRow, CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await ServerConnection.RetryAsync(
            () => PostAsync(statement, cancellationToken), waitsIfBusy: true, cancellationToken);
        await using Stream body = await response.Content.ReadAsStreamAsync(cancellationToken);
        string? error;
        try
        {
            var reader = new MessagePackReader(ReadAsync);
            error = response.Content.Headers.ContentType?.MediaType == MessagePack ? await new ResultReader(reader, onRow, log.Warn).ReadAsync()
                : response.IsSuccessStatusCode ? "the response is not MessagePack, as that of InfluxDB 1.4 to 2.x is"
                : ServerError.IsPage(response) ? (await ServerError.ReadAsync(response, cancellationToken)).Reason
                : await ReadStartAsync();
        }
        catch (Exception failure) when (failure is IOException or InvalidDataException or FormatException or TimeoutException)
        {
            error = failure.Message;
        }

        if (error is not null || !response.IsSuccessStatusCode)
        {
            string shown = statement.Length > MaxQuotedChars ? $"{statement[..(MaxQuotedChars / 2)]}…{statement[^(MaxQuotedChars / 2)..]}" : statement;
            string status = response.IsSuccessStatusCode ? "" : $" with status {(int)response.StatusCode}";
            throw new HttpRequestException($"{shown} failed at {client.BaseAddress}{status}: {error}", inner: null, response.StatusCode);
        }

        // The client's own timeout ends with the headers.
        ValueTask<int> ReadAsync(Memory<byte> buffer) => new(body.ReadAsync(buffer, cancellationToken).AsTask().WaitAsync(client.Timeout, cancellationToken));

        async Task<string> ReadStartAsync()
        {
            byte[] start = new byte[MaxQuotedChars];
            return System.Text.Encoding.UTF8.GetString(start, 0, await ReadAsync(start)).Trim();
        }
    }

    private async Task<HttpResponseMessage> PostAsync(string statement, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "query?epoch=ns&chunked=true&chunk_size=2000");
        request.Content = new FormUrlEncodedContent([KeyValuePair.Create("q", statement)]);
        request.Headers.Accept.ParseAdd(MessagePack);
        return await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
    }
}
