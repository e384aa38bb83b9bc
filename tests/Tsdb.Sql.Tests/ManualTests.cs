using Tsdb.Testing.Files;

namespace Tsdb.Sql.Tests;

public sealed class ManualTests
{
    private const long MinuteNs = 60_000_000_000;
    private const long HourNs = 60 * MinuteNs;
    private const long DayNs = 1_774_742_400_000_000_000; // 2026-03-29, which has 23 hours in Berlin

    private static readonly string Page = Path.Combine(RepositoryPaths.Root, "docs", "using", "sql.md");

    [Test]
    public async Task Recipes_AsPrinted_GiveWhatTheyDescribe()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync($"""
            trades,symbol=ACME price=5 {DayNs}
            trades,symbol=ACME price=9 {DayNs + 1}
            trades,symbol=ACME price=3 {DayNs + 2}
            trades,symbol=ACME price=4 {DayNs + MinuteNs}
            quotes,symbol=ACME bid=8 {DayNs + 1}
            quotes,symbol=BOLT bid=1 {DayNs + 2}
            quotes,symbol=ACME bid=2 {DayNs + 3}
            energy,meter=main kwh=100 {DayNs - HourNs}
            energy,meter=main kwh=110 {DayNs + (9 * HourNs)}
            energy,meter=main kwh=123 {DayNs + (22 * HourNs)}
            energy,meter=main kwh=147 {DayNs + (46 * HourNs)}
            climate,room=hall heating=true,temp=10 {DayNs}
            climate,room=hall temp=20 {DayNs + (2 * HourNs)}
            climate,room=hall heating=false {DayNs + (3 * HourNs)}
            climate,room=hall heating=true {DayNs + (5 * HourNs)}
            """);
        IEnumerable<string> recipes = (await File.ReadAllTextAsync(Page)).Split("```sql").Skip(1).Select(block => block.Split("```")[0]);

        Assert.That(recipes.Select(recipe => test.Query(recipe).ToString()), Is.EqualTo(new[]
        {
            $"{DayNs} 5 9 3 3, {DayNs + MinuteNs} 4 4 4 4",
            $"{DayNs} 5 null, {DayNs + 1} 9 8, {DayNs + 2} 3 8, {DayNs + MinuteNs} 4 2",
            $"{DayNs - HourNs} 23, {DayNs + (22 * HourNs)} 24",
            "hall 3",
            $"{DayNs} 10, {DayNs + HourNs} 15, {DayNs + (2 * HourNs)} 20",
        }));
    }

    [Test]
    public void Functions_InTheManual_AreThoseOfTheEngine()
    {
        string page = File.ReadAllText(Page).ReplaceLineEndings("\n");
        int start = page.IndexOf("-->", StringComparison.Ordinal);
        int end = page.IndexOf("\n## ", start, StringComparison.Ordinal);
        IEnumerable<string> lines = SqlEngine.Functions.Select(kind => $"- {kind.Kind}: `{string.Join("`, `", kind.Names.Order(StringComparer.Ordinal))}`\n");
        string generated = $"{page[..start]}-->\n\n{string.Concat(lines)}{page[end..]}";
        if (Environment.GetEnvironmentVariable("TSDB_RECORD") is "1")
        {
            File.WriteAllText(Page, page = generated);
        }

        Assert.That(page, Is.EqualTo(generated), "Run this test with TSDB_RECORD=1.");
    }
}
