using System.Text.Json.Serialization;

namespace Tsdb.Embedded.Tests;

public sealed class GetOnlyTagTests
{
    [Test]
    public async Task Read_AbsentTags_AreEmptyOrNullByNullability()
    {
        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenTemporaryAsync();
        database.WriteRecord(new Reading(site: "north", room: "hall", level: 1));
        database.WriteRecord(new Reading(site: "", room: null, level: 7.5));

        Reading read = await database.QueryRecordsAsync<Reading>("SELECT * FROM reading WHERE level > 1").SingleAsync();

        Assert.That((read.Site, read.Room, read.Level), Is.EqualTo(("", (string?)null, 7.5)));
    }

    // Release 0.4.0 called the first constructor. The second leaves the properties to their backing fields.
    private sealed class Reading(string site, string? room, double level)
    {
        [JsonConstructor]
        public Reading()
            : this(null!, "", 0)
        {
        }

        [TsdbTag]
        public string Site { get; } = site;

        [TsdbTag]
        public string? Room { get; } = room;

        public double Level { get; } = level;
    }
}
