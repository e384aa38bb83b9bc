using System.CommandLine;
using System.Text.Json;
using Tsdb.Import;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Ingest.Importing;
using Tsdb.Tool.Http;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb duplicates</c>: shows and sets a table's rule for rows with equal keys.</summary>
internal static class DuplicatesVerb
{
    private const string Path = "api/v1/tables/duplicates";

    public static Command Create()
    {
        var measurement = new Argument<string>("measurement") { Description = "The name of the table" };
        var rule = new Argument<string?>("rule") { Description = "The new rule; default for that of each interface", Arity = ArgumentArity.ZeroOrOne };
        rule.AcceptOnlyFromAmong("overwrite", "reject", "keep", "default");
        var database = new Option<string?>("--db") { Description = "Its database [default: tsdb]" };
        Option<Uri?> server = ServerOption.CreateForAdmin();
        var command = new Command("duplicates", "Show or set what a table does with a row that has the tags and time of another.")
        {
            measurement, rule, database, server,
        };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            using HttpClient client = ServerConnection.Open(parsed.GetValue(server)!, ServerConnection.DefaultTimeout);
            var address = new WriteAddress(parsed.GetValue(server)!);
            var place = new ImportRequest { Format = ImportFormat.Csv, Database = parsed.GetValue(database) };
            (string, string) table = (TableRequest.MeasurementParameter, parsed.GetValue(measurement)!);
            if (parsed.GetValue(rule) is { } wanted)
            {
                using HttpResponseMessage set = await client.PutAsync(address.Beside(Path, place, table, ("rule", wanted)), content: null, cancellationToken);
                await ServerError.ThrowUnlessAcknowledgedAsync(set, cancellationToken);
                await Console.Out.WriteLineAsync($"The rule of {table.Item2} in {place.Database ?? "tsdb"} is {wanted}.".AsMemory(), cancellationToken);
                return;
            }

            using HttpResponseMessage response = await client.GetAsync(address.Beside(Path, place, table), cancellationToken);
            await ServerError.ThrowIfFailedAsync(response, cancellationToken);
            JsonElement shown = await response.Content.ReadFromJsonAsync<JsonElement>(cancellationToken);
            await Console.Out.WriteLineAsync(string.Join('\n', Describe(shown)).AsMemory(), cancellationToken);
        });
        return command.ForTenant();
    }

    private static IEnumerable<string> Describe(JsonElement table)
    {
        (string rule, JsonElement conflicts) = ($"{table.GetProperty("rule")}", table.GetProperty("conflicts"));
        yield return rule == "default" ? $"Rule: that of each interface. For posts, it is {table.GetProperty("ruleOfPosts")}." : $"Rule: {rule}";
        if (conflicts.GetProperty("refused").GetInt64() is > 0 and long refused)
        {
            yield return $"{Counted.Of(refused, "post was", "posts were")} refused. The last: {conflicts.GetProperty("lastRefusal")}.";
        }

        if (conflicts.GetProperty("kept").GetInt64() is > 0 and long kept)
        {
            yield return $"{Counted.Of(kept, "post was", "posts were")} kept beside rows with the same tags and time.";
        }
    }
}
