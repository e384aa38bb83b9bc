using System.Net;
using System.Net.Http.Headers;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Tsdb.Import.Tables;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Tool.Http;

namespace Tsdb.Tool.Sending;

/// <summary>A measurement on a server. Not thread-safe.</summary>
/// <remarks>A token that may only write gets no mapping. It is then kept for the further files of the command.</remarks>
/// <param name="client">The connection.</param>
/// <param name="address">Where the lines go.</param>
/// <param name="request">Names the measurement, its database and its policy.</param>
/// <param name="note">Receives notices for the user.</param>
internal sealed class RemoteTable(HttpClient client, WriteAddress address, TableRequest request, Action<string> note) : IStoredTable
{
    private const string MappingPath = "api/v1/import/table/mapping";

    private UnstoredTable? _unstored;
    private bool _hasScope; // the token may list columns, but not read the mapping. The tool does not know the tags that its rows get
    private bool _isImport; // not tsdb mapping, whose only purpose is to save

    /// <inheritdoc/>
    public bool MayRead { get; private set; } = true;

    /// <summary>Returns the stored mapping; null if there is none.</summary>
    /// <exception cref="HttpRequestException">The server does not return it.</exception>
    public async Task<string?> ReadMappingAsync(CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await SendAsync(HttpMethod.Get, MappingPath, body: null, expected: null, cancellationToken);
        await ServerError.ThrowIfFailedAsync(response, cancellationToken);
        return await MappingOfAsync(response, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<StoredColumns> ReadColumnsAsync(CancellationToken cancellationToken)
    {
        _isImport = true;
        using HttpResponseMessage response = await SendAsync(HttpMethod.Get, MappingPath, body: null, expected: null, cancellationToken);
        if ((int)response.StatusCode is (>= 300 and < 400) or >= 500)
        {
            await ServerError.ThrowIfFailedAsync(response, cancellationToken); // a sign-in or an outage says nothing about the table
        }

        _unstored ??= response is { StatusCode: HttpStatusCode.OK, Headers.ETag: not null } ? null : new UnstoredTable();
        string? mapping = _unstored is null ? await MappingOfAsync(response, cancellationToken) : _unstored.MappingJson;
        try
        {
            string name = LineSyntax.Quote(request.Measurement);
            string[][] tags = await ListAsync($"SHOW TAG KEYS FROM {name}", cancellationToken).ToArrayAsync(cancellationToken);
            string[][] fields = await ListAsync($"SHOW FIELD KEYS FROM {name}", cancellationToken).ToArrayAsync(cancellationToken);
            _hasScope = response.StatusCode == HttpStatusCode.Forbidden;
            return new StoredColumns(tags.Select(row => row[0]).ToHashSet(), fields.ToLookup(row => row[0], row => TypeOf(row[1])), mapping);
        }
        catch (UnreadableTableException)
        {
            MayRead = false;
            note($"The stored columns cannot be read. To add further files to {request.Measurement}, use the same --columns.");
            return new StoredColumns(StoredColumns.None.Tags, StoredColumns.None.Fields, mapping);
        }
    }

    /// <inheritdoc/>
    public async Task<bool> TrySaveMappingAsync(string? expectedJson, string? json, CancellationToken cancellationToken)
    {
        if (_unstored is not null)
        {
            return await _unstored.TrySaveMappingAsync(expectedJson, json, cancellationToken);
        }

        HttpMethod method = json is null ? HttpMethod.Delete : HttpMethod.Put;
        using HttpResponseMessage response = await SendAsync(method, MappingPath, json, SavedMapping.TagOf(expectedJson), cancellationToken);
        if (response.StatusCode == HttpStatusCode.PreconditionFailed)
        {
            return false;
        }

        if (response.StatusCode == HttpStatusCode.Forbidden && _isImport) // the permission ingest follows a mapping, but does not change it
        {
            _unstored = new UnstoredTable();
            return await _unstored.TrySaveMappingAsync(expectedJson, json, cancellationToken);
        }

        await ServerError.ThrowUnlessAcknowledgedAsync(response, cancellationToken);
        return true;
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<StoredRow> SelectAsync(string query, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (_hasScope)
        {
            throw new UnreadableTableException("the token has a scope.");
        }

        await foreach (JsonElement series in QueryAsync(query, cancellationToken))
        {
            Label[] tags = series.TryGetProperty("tags", out JsonElement all)
                ? [.. all.EnumerateObject().Select(tag => new Label(tag.Name, $"{tag.Value}"))]
                : [];
            foreach (JsonElement row in RowsOf(series))
            {
                yield return new StoredRow(tags, row[0].GetInt64());
            }
        }
    }

    /// <inheritdoc/>
    public async Task<RowCheck?> CheckAsync(ReadOnlyMemory<byte> lines, TableRequest request, CancellationToken cancellationToken)
    {
        using var content = new ReadOnlyMemoryContent(lines);
        using HttpResponseMessage response = await ServerConnection.RetryAsync(
            () => client.PostAsync(address.ForCheck(request), content, cancellationToken), waitsIfBusy: true, cancellationToken);
        if ((int)response.StatusCode is >= 400 and < 500)
        {
            return null; // as from a proxy that passes only writes, or only small ones. If the write is refused too, that says why
        }

        await ServerError.ThrowIfFailedAsync(response, cancellationToken);
        return response.Content.Headers.ContentType?.MediaType == "application/json"
            ? await response.Content.ReadFromJsonAsync<RowCheck>(cancellationToken)
            : null;
    }

    /// <inheritdoc/>
    public async Task DeleteAsync(RowSelection rows, CancellationToken cancellationToken)
    {
        if (_unstored is not null)
        {
            await _unstored.DeleteAsync(rows, cancellationToken);
        }

        string body = JsonSerializer.Serialize(rows, MappingJson.Default.RowSelection);
        using HttpResponseMessage response = await SendAsync(HttpMethod.Post, "api/v1/import/table/delete", body, expected: null, cancellationToken);
        await ServerError.ThrowUnlessAcknowledgedAsync(response, cancellationToken);
    }

    private static async Task<string?> MappingOfAsync(HttpResponseMessage response, CancellationToken cancellationToken) =>
        response.Headers.ETag?.Tag == SavedMapping.TagOf(null) ? null : await response.Content.ReadAsStringAsync(cancellationToken);

    private static FieldType TypeOf(string keyword) => keyword switch
    {
        "integer" => FieldType.Signed64,
        "unsigned" => FieldType.Unsigned64,
        "string" => FieldType.Text,
        "boolean" => FieldType.Bool,
        _ => FieldType.Float64,
    };

    private static IEnumerable<JsonElement> RowsOf(JsonElement series) => series.TryGetProperty("values", out JsonElement rows) ? rows.EnumerateArray() : [];

    private IAsyncEnumerable<string[]> ListAsync(string statement, CancellationToken cancellationToken) =>
        QueryAsync(statement, cancellationToken).SelectMany(RowsOf).Select(row => row.EnumerateArray().Select(cell => $"{cell}").ToArray());

    // Returns the series of a chunked response. A database that does not exist yet has none.
    private async IAsyncEnumerable<JsonElement> QueryAsync(string statement, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await ServerConnection.RetryAsync(PostAsync, waitsIfBusy: true, cancellationToken);
        if (!response.IsSuccessStatusCode || response.Content.Headers.ContentType?.MediaType != "application/json")
        {
            throw new UnreadableTableException($"the server has answered with {(int)response.StatusCode}");
        }

        await using Stream chunks = await response.Content.ReadAsStreamAsync(cancellationToken);
        await foreach (JsonElement chunk in JsonSerializer.DeserializeAsyncEnumerable<JsonElement>(chunks, topLevelValues: true, null, cancellationToken))
        {
            JsonElement result = chunk.TryGetProperty("results", out JsonElement results) && results.GetArrayLength() > 0 ? results[0] : chunk;
            if (result.TryGetProperty("error", out JsonElement error) && !UnreadableTableException.MeansEmpty(QueryErrors.CodeOf($"{error}")))
            {
                throw new UnreadableTableException($"{error}");
            }

            foreach (JsonElement series in result.TryGetProperty("series", out JsonElement all) ? all.EnumerateArray() : Enumerable.Empty<JsonElement>())
            {
                yield return series;
            }
        }

        async Task<HttpResponseMessage> PostAsync()
        {
            using var message = new HttpRequestMessage(HttpMethod.Post, address.Beside("query", request.Import, ("epoch", "ns"), ("chunked", "true")));
            message.Content = new FormUrlEncodedContent([new("q", statement)]);
            return await client.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        }
    }

    private Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, string? body, string? expected, CancellationToken cancellationToken)
    {
        return ServerConnection.RetryAsync(SendOnceAsync, waitsIfBusy: true, cancellationToken);

        async Task<HttpResponseMessage> SendOnceAsync()
        {
            using var message = new HttpRequestMessage(method, address.Beside(path, request.Import, (TableRequest.MeasurementParameter, request.Measurement)));
            message.Content = body is null ? null : new StringContent(body, new MediaTypeHeaderValue("application/json"));
            message.Headers.IfMatch.TryParseAdd(expected);
            return await client.SendAsync(message, cancellationToken);
        }
    }
}
