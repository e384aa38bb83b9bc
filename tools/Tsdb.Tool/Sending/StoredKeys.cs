using System.Text.Json.Nodes;
using Tsdb.Ingest.Importing.Tables.Mapping;
using Tsdb.Tool.Http;

namespace Tsdb.Tool.Sending;

/// <summary>The tags and fields that a measurement has, so that a further file continues its series.</summary>
internal sealed class StoredKeys(HashSet<string> tags, HashSet<string> fields)
{
    private ILookup<string, string>? FieldTypes { get; init; }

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
        if (hasFailed)
        {
            return null;
        }

        return new StoredKeys(KeysOf(results.ElementAtOrDefault(0)), KeysOf(results.ElementAtOrDefault(1)))
        {
            FieldTypes = RowsOf(results.ElementAtOrDefault(1)).ToLookup(row => (string)row![0]!, row => (string)row![1]!),
        };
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

    /// <summary>Whether the server has a field of this name, but not with the type of a role.</summary>
    public bool HasOtherType(string name, ColumnRole role) =>
        FieldTypes?.Contains(name) == true && !FieldTypes[name].Contains(role.ToString(), StringComparer.OrdinalIgnoreCase);

    private static HashSet<string> KeysOf(JsonNode? result) => [.. RowsOf(result).Select(row => (string)row![0]!)];

    private static JsonArray RowsOf(JsonNode? result) => result?["series"]?[0]?["values"]?.AsArray() ?? [];
}
