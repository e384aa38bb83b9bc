using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Storage.Tests.Replication;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO also has a MatchType

namespace Tsdb.Storage.Tests.Changes;

/// <summary>Makes random changes to a database with two tenants and a replica.</summary>
internal sealed class ResultCacheHistory(Random random, ResultCacheHistory.Clock clock, EngineHarness primary, Follower replica)
{
    public const long MinuteMs = 60_000;
    public const long DayMs = 1_440 * MinuteMs;
    public static readonly TenantId[] Tenants = [TenantId.Default, new(7)];

    private const long ScrapeMs = 5 * MinuteMs;
    private const int Hosts = 8;
    private static readonly string[] Metrics = ["c_total", "g", "h"];

    private long _scrapedMs = clock.GetUtcNow().ToUnixTimeMilliseconds() - (4 * DayMs);

    public long NowMs => clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Writes the samples of every series up to the present.</summary>
    public async Task ScrapeAsync()
    {
        long[] timesMs = [.. Enumerable.Range(1, (int)Math.Max(0, (NowMs - _scrapedMs) / ScrapeMs)).Select(i => _scrapedMs + (i * ScrapeMs))];
        _scrapedMs += timesMs.Length * ScrapeMs;
        foreach (TenantId tenant in Tenants)
        {
            await WriteAsync(tenant, from metric in Metrics from host in Enumerable.Range(0, Hosts) select (metric, host, timesMs));
        }
    }

    /// <summary>Makes one change and returns its name.</summary>
    public async Task<string> ChangeAsync()
    {
        TenantId tenant = Tenants[random.Next(Tenants.Length)];
        long pastMs = _scrapedMs - (random.Next(random.Next(2) == 0 ? 700 : 30) * ScrapeMs);
        (string name, Func<Task> change) = random.Next(40) switch
        {
            < 14 => ("scrape", () => AdvanceAsync(random.Next(1, 25))),
            < 16 => ("long scrape", () => AdvanceAsync(random.Next(60, 600))),
            < 20 => ("overwrite", () => WriteOneAsync(tenant, pastMs)),
            < 26 => ("late write", () => WriteOneAsync(tenant, pastMs + random.Next((int)ScrapeMs))),
            < 28 => ("early write", () => WriteOneAsync(tenant, NowMs + random.Next((int)(60 * MinuteMs)))),
            < 32 => ("deletion", () => DeleteAsync(tenant, pastMs)),
            < 34 => ("flush", () => primary.Engine.FlushAsync(CancellationToken.None)),
            < 36 => ("compaction", () => (random.Next(3) == 0 ? replica.Bed : primary).Engine.CompactAsync(CancellationToken.None)),
            36 => ("clock set back", () => Do(() => clock.Move(-random.Next(90)))),
            < 39 => ("tenant retention", () => Do(() => primary.Engine.Tenant(tenant).Retention = random.Next(2) == 0 ? null : TimeSpan.FromHours(30))),
            _ => ("tenant deletion", (Func<Task>)(() => primary.Engine.DeleteTenantAsync(Tenants[1], CancellationToken.None))),
        };
        await change();
        return name;
    }

    /// <summary>Applies the primary's WAL to the replica.</summary>
    public async Task ReplicateAsync()
    {
        await primary.Engine.SyncAsync(CancellationToken.None);
        try
        {
            await replica.CatchUpAsync();
        }
        catch (WalGoneException)
        {
            replica.Connect(primary); // the replica has evicted idle series
        }
    }

    private static Task Do(Action action)
    {
        action();
        return Task.CompletedTask;
    }

    private Task AdvanceAsync(int minutes)
    {
        clock.Move(minutes);
        return ScrapeAsync();
    }

    // Some of the hosts are new.
    private Task WriteOneAsync(TenantId tenant, long timeMs) => WriteAsync(tenant, [(Metrics[random.Next(Metrics.Length)], random.Next(Hosts + 2), [timeMs])]);

    private Task DeleteAsync(TenantId tenant, long fromMs) => primary.Engine.Tenant(tenant).DeleteAsync(
        [[new LabelMatcher(MatchType.Equal, "host", $"{random.Next(Hosts)}")]],
        new TimeRange(Timestamps.FromMilliseconds(fromMs), Timestamps.FromMilliseconds(fromMs + random.Next((int)(90 * MinuteMs)))),
        CancellationToken.None);

    private async Task WriteAsync(TenantId tenant, IEnumerable<(string Metric, int Host, long[] TimesMs)> series)
    {
        IAppender appender = primary.Engine.Tenant(tenant).Appender;
        var batch = new WriteBatch(appender.ShardCount);
        foreach ((string metric, int host, long[] timesMs) in series.Where(one => one.Metric != "h" || one.Host < 4))
        {
            SeriesHandle handle = appender.Resolve(LabelSet.OfMetric(metric, ("host", $"{host}"), ("zone", $"{host % 3}")).Canonical);
            foreach (long timeMs in timesMs)
            {
                long count = (timeMs / 1000 % 100_000 * (host + 1)) + random.Next(1000);
                if (metric == "h")
                {
                    batch.AddHistogram(handle, Timestamps.FromMilliseconds(timeMs), AnyHistogram.Of((int)count));
                }
                else
                {
                    double value = metric == "g" ? random.Next(1_000_000) / 4.0 : count;
                    value = random.Next(200) == 0 ? BitConverter.UInt64BitsToDouble(StalenessMarker.Bits) : value;
                    batch.Add(handle, Timestamps.FromMilliseconds(timeMs), value);
                }
            }
        }

        appender.Append(batch);
        await appender.WaitAsync(batch, Durability.Always, CancellationToken.None);
    }

    /// <summary>A settable time of day. Elapsed time stays real, because a throttled compaction pauses in proportion to it.</summary>
    internal sealed class Clock : TimeProvider
    {
        private long _seconds = 1_700_000_100;

        public void Move(int minutes) => Interlocked.Add(ref _seconds, minutes * 60L);

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeSeconds(Volatile.Read(ref _seconds));
    }
}
