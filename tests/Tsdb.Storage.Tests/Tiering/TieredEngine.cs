using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Storage.Tests.Schema;
using Tsdb.Storage.Tiering;
using Tsdb.Storage.Tiering.Store;
using Tsdb.Testing.Files;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Storage.Tests.Tiering;

/// <summary>An engine on its own disk, with or without a tier. Its clock stands on day 100, so the 8 windows before day 64 are due.</summary>
/// <param name="store">The tier; null for none.</param>
internal sealed class TieredEngine(MemoryObjectStore? store) : IAsyncDisposable
{
    public const long DayNs = 86_400 * Timestamps.NsPerSecond;

    private static int _seeds; // the clocks are equal, so only the seed makes ids differ

    public InMemoryFileSystem Disk { get; set; } = new();

    public FakeTimeProvider Time { get; } = new(DateTimeOffset.UnixEpoch.AddDays(100));

    /// <summary>The settings of the next start.</summary>
    public TierOptions? Tier { get; set; } = store is null ? null : new TierOptions(new TierAddress(store.Address), _ => store!);

    /// <inheritdoc cref="Tier"/>
    public StorageOptions Options { get; set; } = new();

    public EngineHarness Harness { get; private set; } = null!;

    public StorageEngine Engine => Harness.Engine;

    public TierWorker Tiering => Engine.Tiering!;

    public string HolderId => $"{Tiering.Holder.State.Holder}";

    public TierStatus Status => Tiering.ReadStatus();

    public static LabelSet Cpu(int host) => LabelSet.OfMetric("cpu", ("host", $"{host}"));

    public static LabelMatcher Host(int host) => new(MatchType.Equal, "host", $"{host}");

    public static TimeRange Days(int first, int end) => new(first * DayNs, (end * DayNs) - 1);

    /// <summary>Starts or restarts the engine.</summary>
    public async Task<TieredEngine> StartAsync()
    {
        await DisposeAsync();
        Harness = await EngineHarness.OpenAsync(Disk, options: Options with { Tier = Tier }, time: Time, seed: Interlocked.Increment(ref _seeds));
        return this;
    }

    /// <summary>Writes evenly spaced floats, which depend only on the seed and do not compress.</summary>
    public async Task WriteAsync(IEnumerable<LabelSet> series, TimeRange range, int count, int seed = 0)
    {
        var random = new Random(seed);
        long stepNs = (range.MaxTimeNs + 1 - range.MinTimeNs) / count;
        foreach (LabelSet labels in series)
        {
            await Harness.WriteAsync([.. Enumerable.Range(0, count).Select(i => (labels, range.MinTimeNs + (i * stepNs), random.NextDouble()))]);
        }
    }

    /// <summary>Writes floats, histograms and strings of some hosts.</summary>
    public async Task WriteAllKindsAsync(IEnumerable<int> hosts, TimeRange range, int count = 400, int seed = 0)
    {
        await WriteAsync(hosts.Select(Cpu), range, count, seed);
        long[] timesNs = [.. Enumerable.Range(0, 8).Select(i => range.MinTimeNs + (i * ((range.MaxTimeNs + 1 - range.MinTimeNs) / 8)))];
        foreach (int host in hosts)
        {
            await Harness.WriteHistogramsAsync([.. timesNs.Select((timeNs, i) => (Cpu(host), timeNs + (seed % 2), AnyHistogram.Of(seed + i)))]);
            await Engine.Tenant(TenantId.Default).WriteTextsAsync(
                [.. timesNs.Select((timeNs, i) => (TypedSamples.Status(("host", $"{host}")), timeNs, $"text {seed} {i}"))]);
        }
    }

    public Task DeleteAsync(int host, TimeRange range) => Engine.DeleteAsync([[Host(host)]], range, CancellationToken.None);

    /// <summary>Does what <c>tsdb tier sync</c> does.</summary>
    public async Task SyncAsync()
    {
        await Engine.CompactAsync(CancellationToken.None);
        await (Engine.Tiering?.SyncAsync(CancellationToken.None) ?? Task.CompletedTask);
    }

    /// <summary>Tiers a block for each number, with 100 samples of that host in that window.</summary>
    public async Task TierAsync(params int[] windows)
    {
        foreach (int window in windows)
        {
            await WriteAsync([Cpu(window)], Days(window * 8, (window + 1) * 8), count: 100);
            await SyncAsync();
        }
    }

    public Task<RecoveryReport> RecoverAsync(params string[] holders) => Tiering.RecoverAsync(new RecoveryRequest(holders), CancellationToken.None);

    /// <summary>Collects garbage now, and again when more than the grace period has passed in the store.</summary>
    public async Task PassGraceAsync()
    {
        await SyncAsync();
        store!.Advance(Tier!.Grace + TimeSpan.FromSeconds(1));
        await SyncAsync();
    }

    /// <summary>Every sample of every kind, as sorted text.</summary>
    public string[] ReadAll() =>
    [
        .. Harness.ReadAll().Select(series => $"{series.Key} {string.Join(' ', series.Value.Select(sample => (sample.TimestampNs, sample.Value)))}")
            .Concat(Harness.ReadHistograms().SelectMany(series => series.Value.Select(sample =>
                $"{series.Key} {sample.TimestampNs} {Convert.ToHexString(HistogramCodec.Encode(sample.Histogram))}")))
            .Concat(Engine.Tenant(TenantId.Default).ReadTexts().Select(sample => $"{sample}"))
            .Order(StringComparer.Ordinal),
    ];

    /// <summary>The paths of the files with a name in the directories of the blocks.</summary>
    public string[] FilesNamed(string name) => [.. Disk.List("/data/blocks").Select(block => $"/data/blocks/{block}/{name}").Where(Disk.FileExists)];

    public async ValueTask DisposeAsync()
    {
        await (Harness?.DisposeAsync().AsTask() ?? Task.CompletedTask);
        Harness = null!;
    }
}
