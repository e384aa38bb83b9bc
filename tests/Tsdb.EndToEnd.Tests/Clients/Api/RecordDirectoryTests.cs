using Tsdb.Embedded;
using Tsdb.Testing.Files;
using RecordLevel = Tsdb.EndToEnd.Tests.Clients.Api.RecordContractTests.RecordLevel;

namespace Tsdb.EndToEnd.Tests.Clients.Api;

/// <summary>Records in the library's default data directory, which does not separate databases.</summary>
public sealed class RecordDirectoryTests
{
    [Test]
    public async Task WriteRecord_DefaultDirectory_KeepsTheDefaultDatabaseAndRejectsOthers()
    {
        using var directory = new TemporaryDirectory();
        var level = new RecordLevel(DateTimeOffset.UnixEpoch, 1.5);
        await using (TimeSeriesDatabase first = await TimeSeriesDatabase.OpenAsync(directory["data"]))
        {
            first.WriteRecord(level);
            Assert.That(
                () => first.WriteRecord(level with { Value = 2 }, "plant"),
                Throws.TypeOf<TsdbRecordException>().With.Message.Contains("LabelsDatabasesWhenNew"));
        }

        await using TimeSeriesDatabase reopened = await TimeSeriesDatabase.OpenAsync(directory["data"]);
        Assert.That(await reopened.QueryRecordsAsync<RecordLevel>("SELECT * FROM record_level").ToListAsync(), Is.EqualTo([level]));
    }
}
