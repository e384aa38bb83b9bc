using System.Text.Json.Nodes;
using Tsdb.Ingest.Importing.Tables.Mapping;
using Tsdb.Tool.Http;

namespace Tsdb.Tool.Sending;

/// <summary>The tags and fields that a measurement has, so that a further file continues its series.</summary>
internal sealed class StoredKeys(HashSet<string> tags, HashSet<string> fields)
{
    /// <summary>Returns null if the server refuses the query, as for a token that may only write.</summary>
    public static async Task<StoredKeys?> ReadAsync(HttpClient client, WriteAddress address, TableRequest table, CancellationToken cancellationToken)
    {
        string name = table.Measurement.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal);
        Uri query = address.ForQuery(table.Import.Database, $"SHOW TAG KEYS FROM \"{name}\"; SHOW FIELD KEYS FROM \"{name}\"");
        using HttpResponseMessage response = await ServerConnection.RetryAsync(
            () => client.GetAsync(query, cancellationToken), waitsIfBusy: true, cancellationToken);
        if (!response.IsSuccessStatusCode || response.Content.Headers.ContentType?.MediaType != "application/json")
        {
            return null;
        }

        JsonArray results = JsonNode.Parse(await response.Content.ReadAsStringAsync(cancellationToken))?["results"]?.AsArray() ?? [];
        bool hasFailed = results.Select(result => (string?)result?["error"]).FirstOrDefault(error => error is not null) is { } first
            && !first.StartsWith("database not found", StringComparison.Ordinal);
        return hasFailed ? null : new StoredKeys(KeysOf(results.ElementAtOrDefault(0)), KeysOf(results.ElementAtOrDefault(1)));
    }

    /// <summary>Adds the columns of a file, whose rows may still be on their way when the next file is read.</summary>
    public void Add(ColumnMapping columns)
    {
        TableColumn[] used = [.. columns.Samples.Where(sample => sample.Cells.Count > 0).Select(sample => columns[sample.Key])];
        tags.UnionWith(used.Where(column => column.Role == ColumnRole.Tag).Select(column => column.StoredName));
        fields.UnionWith(used.Where(column => column.IsField).Select(column => column.StoredName));
    }

    /// <inheritdoc cref="TableRequest.StoredRole"/>
    public ColumnRole? RoleOf(string name, ColumnRole inferred)
    {
        if (fields.Contains(name))
        {
            return inferred == ColumnRole.Tag ? ColumnRole.Field : inferred;
        }

        return tags.Contains(name) ? ColumnRole.Tag : null;
    }

    private static HashSet<string> KeysOf(JsonNode? result) => [.. (result?["series"]?[0]?["values"]?.AsArray() ?? []).Select(row => (string)row![0]!)];
}
