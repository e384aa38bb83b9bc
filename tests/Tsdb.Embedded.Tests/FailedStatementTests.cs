using Tsdb.InfluxQL;
using Tsdb.Query.Errors;

namespace Tsdb.Embedded.Tests;

public sealed class FailedStatementTests
{
    [Test]
    public async Task QueryInfluxQL_StatementFails_ThrowsAfterThoseBeforeIt()
    {
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenTemporaryAsync();
        db.WriteLineProtocol("tank level=40 1\ntank level=999 2\ntank level=41 3"u8);

        await Assert.ThatAsync(
            () => db.QueryInfluxQLAsync("DELETE FROM tank WHERE time = 1; DELETE FROM tank WHERE level > 100; DELETE FROM tank"),
            Throws.TypeOf<QueryExecutionException>());

        using InfluxResult result = await db.QueryInfluxQLAsync("SELECT level FROM tank");
        Assert.That(result.Statements[0].Series.Single().RowCount, Is.EqualTo(2));
    }
}
