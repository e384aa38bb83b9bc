using Tsdb.Embedded;
using Tsdb.Testing.Files;
using static System.Text.Encoding;

namespace Tsdb.Sql.Tests;

/// <summary>A scan keeps its blocks and memtables open while its reader pauses.</summary>
public sealed class PausedReaderTests
{
    private const int Rows = 20_000;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Test]
    public async Task Scan_WhilePaused_HoldsUpNeitherMaintenanceNorDisposal([Values] bool isFlushed)
    {
        using var directory = new TemporaryDirectory();
        TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync(directory.Path);
        db.WriteLineProtocol(UTF8.GetBytes(string.Join('\n', Enumerable.Range(0, Rows).Select(i => $"m,host={i % 4} a=1,b=2 {1_700_000_000 + i}000000000"))));
        await (isFlushed ? db.CompactAsync() : Task.CompletedTask);
        await using IAsyncEnumerator<double> rows = db.QuerySqlAsync<double>("SELECT a + b FROM m").GetAsyncEnumerator();
        await rows.MoveNextAsync();

        for (int round = 0; round < 6; round++)
        {
            db.WriteLineProtocol(UTF8.GetBytes($"other a=1 {1_700_000_000 + round}000000000"));
            await db.CompactAsync().WaitAsync(Patience);
        }

        await db.DisposeAsync().AsTask().WaitAsync(Patience);
        double sum = rows.Current;
        while (await rows.MoveNextAsync())
        {
            sum += rows.Current;
        }

        Assert.That(sum, Is.EqualTo(3 * Rows));
        await using TimeSeriesDatabase reopened = await TimeSeriesDatabase.OpenAsync(directory.Path);
        Assert.That(await reopened.QuerySqlAsync<long>("SELECT count(*) FROM m").SingleAsync(), Is.EqualTo(Rows));
    }
}
