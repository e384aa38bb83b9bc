using Tsdb.Query.Results;
using Tsdb.Testing.Files;

namespace Tsdb.Embedded.Tests;

/// <summary>The short forms on the class itself. <c>ContractTests</c>, in the end-to-end tests, covers <see cref="ITsdb"/>.</summary>
public sealed class ShortFormTests
{
    [Test]
    public async Task ShortForms_BesideTheOlderOverloads_ReadAndPrint()
    {
        using var directory = new TemporaryDirectory();
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync(directory["data"]);
        var time = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
        db.Write("temperature", time, 21.5, ("room", "kitchen"));
        db.Write("temperature", 19, ("room", "hall"));
        const string Kitchen = "temperature{room=\"kitchen\"} 21.5 @ 2026-01-01T00:00:00Z";

        Series selected = await db.SelectAsync("temperature{room=\"kitchen\"}").SingleAsync();
        Assert.That((selected.ToString(), selected.Samples[0].Timestamp), Is.EqualTo((Kitchen, time)));
        Assert.That((await db.QueryAsync("temperature{room=\"hall\"}")).Series.Single().Value, Is.EqualTo(19));

        using QueryResult atDefault = await db.QueryAsync("temperature", default); // still the overload with a time
        QueryResult result = await db.QueryAsync("temperature", time);
        Assert.That((result.ToString(), atDefault.ToString()), Is.EqualTo((Kitchen, "(no series)")));
        TsdbResult copy = result.Copy();
        result.Dispose();
        Assert.That((copy.ToString(), result.ToString()), Is.EqualTo((Kitchen, "temperature{room=\"kitchen\"} (disposed)")));
    }
}
