using System.CommandLine;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Spectre.Console;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Tool.Display;
using Tsdb.Tool.Http;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb mapping</c>: shows and edits what a table remembers of its imports.</summary>
internal static class MappingVerb
{
    private static readonly JsonSerializerOptions Readable = new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static Command Create()
    {
        var file = new Argument<FileInfo>("file") { Description = "The mapping, as show prints it" }.AcceptExistingOnly();
        Command set = Verb("set", "Replace the mapping. Stored rows do not change.", async (table, present, parsed, stop) =>
            await SaveAsync(table, present, Validate(await File.ReadAllTextAsync(parsed.GetValue(file)!.FullName, stop)), stop));
        set.Arguments.Add(file);
        return new Command("mapping", "Show or edit how imported columns become those of a table.")
        {
            Verb("show", "Print the mapping as JSON.", (_, present, _, stop) =>
                Console.Out.WriteLineAsync(JsonNode.Parse(present ?? SavedMapping.Empty.ToJson())!.ToJsonString(Readable), stop)),
            set,
            Verb("forget", "Remove the mapping. Stored tags and fields keep their roles.", (table, present, _, stop) => SaveAsync(table, present, null, stop)),
        };
    }

    private static Command Verb(string name, string description, Func<RemoteTable, string?, ParseResult, CancellationToken, Task> run)
    {
        var measurement = new Argument<string>("measurement") { Description = "The name of the table" };
        var database = new Option<string?>("--db") { Description = "Its database [default: none]" };
        Option<Uri?> server = ServerOption.CreateForAdmin();
        var command = new Command(name, description) { measurement, database, server };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            using HttpClient client = ServerConnection.Open(parsed.GetValue(server)!, ServerConnection.DefaultTimeout);
            var import = new ImportRequest { Format = ImportFormat.Csv, Database = parsed.GetValue(database) };
            var request = new TableRequest(import, parsed.GetValue(measurement)!, [], SavedMapping.Empty.Options);
            var table = new RemoteTable(client, new WriteAddress(parsed.GetValue(server)!), request, LoadProgress.Console.WriteLine);
            await run(table, await table.ReadMappingAsync(cancellationToken), parsed, cancellationToken);
        });
        return command.ForTenant();
    }

    private static string Validate(string json)
    {
        try
        {
            var mapping = SavedMapping.Parse(json);
            return Array.Find(mapping.Columns, column => column.ToColumn()?.Role == ColumnRole.Ignore) is { } ignored
                ? throw new FormatException($"A mapping cannot ignore a column. Remove that role, and import with --columns {ignored.Key}:ignore.")
                : mapping.ToJson();
        }
        catch (MalformedMessageException invalid)
        {
            throw new FormatException(invalid.Message, invalid);
        }
    }

    private static async Task SaveAsync(RemoteTable table, string? present, string? json, CancellationToken cancellationToken)
    {
        if (!await table.TrySaveMappingAsync(present, json, cancellationToken))
        {
            throw new IOException("An import has changed the mapping meanwhile. Show it again, and repeat the change.");
        }
    }
}
