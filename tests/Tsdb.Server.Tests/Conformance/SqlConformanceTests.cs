using System.Text.Json;
using System.Text.Json.Nodes;
using Apache.Arrow;
using Apache.Arrow.Types;
using Tsdb.Server.Tests.Endpoints.Influx3;
using Tsdb.Testing.Files;
using Tsdb.Testing.Influx;

namespace Tsdb.Server.Tests.Conformance;

/// <summary>The recorded cases of SQL, as a client gets them.</summary>
public sealed class SqlConformanceTests
{
    [TestCaseSource(typeof(BatchSizes), nameof(BatchSizes.Of), new object[] { 3 })]
    public async Task RecordedCases_FromMemtablesBlocksAndTier_Match(int batchRows)
    {
        using var directory = new TemporaryDirectory();
        (string, string)[] settings = [("DataDirectory", directory["data"]), ("Query:BatchRows", $"{batchRows}")];
        await using (RunningServer local = await RunningServer.StartAsync(settings))
        {
            // Sparse blocks are not tiered, so another database fills the last 3 days, which have all tables but energy.
            IEnumerable<string> filler = Enumerable.Range(0, 20_000).Select(i => $"filler v=1,s=\"s\" {1_774_656_000 + (13 * i)}");
            await local.WriteAsync("/write?db=filler&precision=s", string.Join('\n', filler));
            await RecordedSqlCases.LoadAsync(local.Client);
            Assert.That(await RecordedSqlCases.RunAsync(local.Client), Is.Empty, "from memtables");
            Assert.That((await local.PostFormAsync("/api/v1/admin/tsdb/compact")).Status, Is.EqualTo(204));
            Assert.That(await RecordedSqlCases.RunAsync(local.Client), Is.Empty, "from blocks");
        }

        string tier = Directory.CreateDirectory(directory["tier"]).FullName;
        await using RunningServer server = await RunningServer.StartAsync([.. settings, ("Storage:TierUrl", tier), ("Storage:TierAfter", "1h")]);
        await server.PostFormAsync("/api/v1/admin/tier/sync");
        JsonElement status = (await server.GetAsync("/api/v1/status/tier")).Data;

        Assert.That(status.GetProperty("tieredBlocks").GetInt32(), Is.Positive, $"{status}");
        Assert.That(Directory.GetFiles(directory["data"], "chunks.dat", SearchOption.AllDirectories), Has.Length.AtMost(1), "the sparse year of energy");
        Assert.That(await RecordedSqlCases.RunAsync(server.Client), Is.Empty, "from the tier");
    }

    [Test]
    public async Task RecordedCases_AsArrow_HaveTheRecordedTypes()
    {
        await using RunningServer server = await RunningServer.StartAsync();
        await RecordedSqlCases.LoadAsync(server.Client);
        foreach (JsonNode recorded in RecordedSqlCases.All.Where(recorded => recorded["types"] is not null && recorded["optional"] is null))
        {
            using HttpResponseMessage response = await RecordedSqlCases.SendAsync(server.Client, recorded, "arrow");
            Assert.That(response.IsSuccessStatusCode, $"{recorded["q"]}");
            (Schema schema, List<RecordBatch> batches) = FlightCall.Read(await response.Content.ReadAsByteArrayAsync());
            string[] types = RecordedSqlCases.ExpectedTypes($"{recorded["id"]}", recorded["types"]!.AsArray().GetValues<string>());

            Assert.That(schema.FieldsList.Select(NameOfType), Is.EqualTo(types), $"{recorded["q"]}");
            Assert.That(batches.Sum(batch => batch.Length), Is.EqualTo(recorded["rows"]!.AsArray().Count), $"{recorded["q"]}");
        }
    }

    private static string NameOfType(Field field) => field.DataType switch
    {
        TimestampType time => $"timestamp {time.Timezone}".TrimEnd(),
        StringType => "string",
        Date32Type => "date",
        var other => other.Name,
    };
}
