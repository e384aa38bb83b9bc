using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Testing.Files;

namespace Tsdb.Embedded.Tests;

/// <summary>Gives each test an empty database on an in-memory disk.</summary>
public abstract class OpenDatabaseFixture
{
    /// <summary>A time between two milliseconds, as <see cref="DateTimeOffset.UtcNow"/> returns them.</summary>
    protected static DateTimeOffset Now { get; } = DateTimeOffset.FromUnixTimeSeconds(1_700_000_000).AddTicks(7_654);

    protected static LabelSet Kitchen { get; } = LabelSet.OfMetric("temperature", ("room", "kitchen"));

    protected static IntegerHistogram Latencies { get; } = new()
    {
        Schema = 0,
        Count = 5,
        Sum = double.NaN,
        PositiveSpans = new[] { new HistogramSpan(1, 2) },
        PositiveCounts = new ulong[] { 2, 3 },
    };

    protected TimeSeriesDatabase Db { get; private set; } = null!;

    [SetUp]
    public async Task OpenAsync() =>
        Db = await TimeSeriesDatabase.OpenAsync("/data", new TimeSeriesDatabaseOptions { FileSystem = new InMemoryFileSystem() });

    [TearDown]
    public async Task CloseAsync() => await Db.DisposeAsync();
}
