using System.Globalization;
using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Cluster.Upgrade;
using Tsdb.Model.Labels;
using Tsdb.Model.Writing;
using Tsdb.Storage;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Upgrade;

public sealed class RuleSeriesTests
{
    // Only reading is compared with the file, because Brotli's output may change with the runtime.
    [Test]
    public async Task GoldenFile_IsRead()
    {
        var services = new StorageServices(new InMemoryFileSystem(), TimeProvider.System, new Random(1), NullLoggerFactory.Instance);
        await using StorageEngine storage = await StorageEngine.OpenAsync("/data", new StorageOptions(), services, CancellationToken.None);
        TenantStore reserved = storage.Tenant(TenantEntry.ReservedId);
        var batch = new WriteBatch(reserved.Appender.ShardCount);
        foreach (string line in await File.ReadAllLinesAsync(Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Server.Tests", "Upgrade/rule-series-1.txt")))
        {
            string[] fields = line.Split(' ');
            batch.Add(reserved.Appender.Resolve(LabelSet.OfMetric(fields[0], ("tenant", "default")).Canonical), Number(fields[1]), Number(fields[2]));
        }

        reserved.Appender.Append(batch);
        var series = new RuleSeries(reserved);

        StoredGroup[]? groups = series.Read("default", series.ReadHeaders(CancellationToken.None)["default"], CancellationToken.None);

        Assert.That(groups, Is.EqualTo(new StoredGroup[] { new("default", "team", "g", "name: g\nrules:\n  - record: r\n    expr: up\n") }));

        static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
    }
}
