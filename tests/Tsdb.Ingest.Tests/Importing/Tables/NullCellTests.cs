using System.Text;
using Tsdb.Import.Messages;
using Tsdb.Import.Tables;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Model.Schema;

namespace Tsdb.Ingest.Tests.Importing.Tables;

/// <summary>A column without a value gets its role from its first value.</summary>
public sealed class NullCellTests
{
    private const string Time = "2025-06-15T16:00:00Z";
    private const string TimeNs = "1750003200000000000";

    private static readonly string[][] FirstAndLater =
    [
        ["""{"gps_time":null,"v":0}""", $$"""{"gps_time":"{{Time}}","v":1}""", $"m v=1 {TimeNs}"],
        ["""{"taken_at":"","v":0}""", $$"""{"taken_at":"{{Time}}","v":1}""", $"m v=1 {TimeNs}"],
        ["""{"time":null,"v":0}""", $$"""{"time":"{{Time}}","v":1}""", $"m v=1 {TimeNs}"],
        ["""{"time":null,"gps_time":null,"v":0}""", $$"""{"time":null,"gps_time":"{{Time}}","v":1}""", $"m v=1 {TimeNs}"],
        ["""{"data":null,"v":0}""", $$"""{"data":{"taken_at":"{{Time}}"},"v":1}""", $"m v=1 {TimeNs}"],
        ["""{"date":"2025-06-15","time":null,"v":0}""", """{"date":"2025-06-15","time":"16:00:00Z","v":1}""", $"m v=1 {TimeNs}"],
    ];

    [TestCaseSource(nameof(FirstAndLater))]
    [TestCase($$"""{"time":"{{Time}}","room":null,"v":0}""", $$"""{"time":"{{Time}}","room":"hall","v":1}""", $"m,room=hall v=1 {TimeNs}")]
    [TestCase("time,v\n,0", $"time,v\n{Time},1", $"m v=1 {TimeNs}")]
    [TestCase($"time,room,v\n{Time},,0", $"time,room,v\n{Time},hall,1", $"m,room=hall v=1 {TimeNs}")]
    public async Task Import_AfterOneWithANull_GivesTheRoleOfTheFirstValue(string first, string later, string expected)
    {
        var table = new ConvertedTable.EmptyTable();

        Assert.That(await ImportAsync(table, first), Has.One.Contain(" v=0 "));
        Assert.That(await ImportAsync(table, later), Is.EqualTo([expected]));
    }

    [TestCaseSource(nameof(FirstAndLater))]
    public async Task Message_AfterOneWithANull_GivesTheRoleOfTheFirstValue(string first, string later, string expected)
    {
        var (pattern, table, lines) = (new TopicPattern("m"), new ConvertedTable.EmptyTable(), new MessageLines());
        var converter = new MessageConverter(pattern, new MessageLimits(100, 100), (_, _) => Task.FromResult<IStoredTable>(table));
        foreach (string payload in (string[])[first, later])
        {
            lines.Begin(ConvertedTable.ReceivedNs);
            await converter.ConvertAsync(pattern.Match("m")!, Encoding.UTF8.GetBytes(payload), false, lines, default);
        }

        Assert.That(Encoding.UTF8.GetString(lines.Text.WrittenSpan), Does.EndWith(expected + "\n"));
    }

    [Test]
    public async Task Import_WithANullTime_IntoATableWithoutMapping_LeavesItTheTimeOfItsRows([Values("gps_time", "last_fix_time")] string name)
    {
        var table = new ConvertedTable.EmptyTable
        {
            Columns = new StoredColumns(new HashSet<string>(), new[] { FieldType.Float64 }.ToLookup(_ => "v"), MappingJson: null),
        };

        await ImportAsync(table, $$"""{"{{name}}":null,"v":0}""");

        Assert.That(await ImportAsync(table, $$"""{"{{name}}":"{{Time}}","v":1}"""), Is.EqualTo([$"m v=1 {TimeNs}"]));
    }

    [Test]
    public async Task Import_OfANewColumn_IntoATableWithoutTime_IsTheSameAfterANull([Values] bool isNullFirst)
    {
        var table = new ConvertedTable.EmptyTable();
        await ImportAsync(table, """{"v":0}""");
        await ImportAsync(table, isNullFirst ? """{"serviced_at":null,"v":0}""" : """{"v":0}""");

        string[] lines = await ImportAsync(table, $$"""{"serviced_at":"{{Time}}","v":1}""");

        Assert.That(lines, Is.EqualTo([$"m serviced_at=\"{Time}\",v=1 {ConvertedTable.ReceivedNs}"]));
    }

    [Test]
    public async Task Import_WithAColumnThatBeginsAsNullAfterTheFirstRows_GivesTheRoleOfItsFirstValue()
    {
        string early = string.Concat(Enumerable.Range(0, 40_000).Select(i => $$"""{"ts":{{1_700_000_000 + i}},"v":0}""" + "\n"));
        const string Late = """
            {"ts":1750000000,"room":null,"v":0}
            {"ts":1750003200,"room":"hall","v":1}
            """;

        string[] lines = await ImportAsync(new ConvertedTable.EmptyTable(), early + Late);

        Assert.That(lines[^1], Is.EqualTo($"m,room=hall v=1 {TimeNs}"));
    }

    private static async Task<string[]> ImportAsync(IStoredTable table, string text) =>
        (await ConvertedTable.OfAsync(Encoding.UTF8.GetBytes(text + "\n"), TableRequest.Read(_ => null, "m", ConvertedTable.ReceivedNs), table)).Lines;
}
