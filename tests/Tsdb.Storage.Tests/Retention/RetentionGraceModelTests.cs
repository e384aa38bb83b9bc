using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO also has a MatchType

namespace Tsdb.Storage.Tests.Retention;

/// <summary>Random changes of every retention setting, among writes, deletions, compactions, restarts and crashes.</summary>
public sealed class RetentionGraceModelTests
{
    private const long HourNs = 3600 * Timestamps.NsPerSecond;
    private const int Forever = 1_000_000;

    private static readonly LabelSet[] Series = [.. from db in "ab" from env in "xy" select LabelSet.OfMetric("m", ("db", $"{db}"), ("env", $"{env}"))];
    private static readonly (string Name, string Value)[] Selectors = [("db", "a"), ("db", "b"), ("env", "x"), ("env", "y")];

    private static IEnumerable<int> Seeds => Enumerable.Range(0, TestSize.Of(quick: 10, full: 1000));

    [TestCaseSource(nameof(Seeds))]
    public async Task AnySequence_KeepsWhatASettingOfTheLastDayKeeps(int seed)
    {
        await using var run = new Run(new Random(seed));
        await run.StartAsync();
        await run.WriteAsync();
        for (int step = 0; step < 40; step++)
        {
            await run.StepAsync();
            run.Check();
        }
    }

    /// <summary>Periods in hours.</summary>
    private sealed record Settings(int Default, ((string Name, string Value) Label, int Hours)[] Rules, int Tenant, int Policy, bool IsEnforced)
    {
        public int[] LimitsOf(LabelSet series) =>
        [
            Rules.Where(rule => series[rule.Label.Name] == rule.Label.Value).Select(rule => rule.Hours).FirstOrDefault(Default),
            Tenant,
            IsEnforced && series["db"] == "a" ? Policy : Forever,
        ];
    }

    private sealed class Run(Random random) : IAsyncDisposable
    {
        private readonly JumpingClock _time = new();
        private readonly HashSet<(LabelSet Series, long Hour)> _written = []; // and not deleted
        private readonly HashSet<(LabelSet Series, long Hour)> _owed = []; // and never past its grace period
        private readonly List<(Settings Settings, long Until)> _former = [];
        private InMemoryFileSystem _disk = new();
        private Settings _settings = new(Forever, [], Forever, Forever, IsEnforced: true);
        private EngineHarness? _harness;

        private StorageEngine Engine => _harness!.Engine;

        private long Now => Timestamps.FromDateTimeOffset(_time.GetUtcNow()) / HourNs;

        public Task StepAsync() => random.Next(16) switch
        {
            0 or 1 => WriteAsync(),
            2 => DeleteAsync(),
            3 or 4 or 5 => Engine.CompactAsync(CancellationToken.None),
            6 or 7 => WaitAsync(),
            8 => RestartAsync(),
            9 => ChangeAsync(_settings with { Default = AnyPeriod() }),
            10 => ChangeAsync(_settings with { Rules = [.. random.GetItems(Selectors, random.Next(4)).Select(label => (label, AnyPeriod()))] }),
            11 => ChangeAsync(_settings with { Tenant = AnyPeriod() }),
            12 => ChangeAsync(_settings with { Policy = AnyPeriod(), IsEnforced = random.Next(4) > 0 }),
            13 => random.Next(3) == 0 ? ApplyAsync() : ChangeAsync(_settings with { Rules = [.. Enumerable.Reverse(_settings.Rules)] }),
            _ => ChangeAsync(_former.Count == 0 ? _settings : _former[random.Next(_former.Count)].Settings),
        };

        public void Check()
        {
            Settings[] recent = [_settings, .. _former.Where(former => former.Until > Now - 24).Select(former => former.Settings)];
            Dictionary<LabelSet, int[][]> limits = Series.ToDictionary(series => series, series => Array.ConvertAll(recent, one => one.LimitsOf(series)));
            _owed.RemoveWhere(sample => limits[sample.Series].All(one => sample.Hour < Now - one.Min()));
            HashSet<(LabelSet, long)> visible = Read(Engine.Series);
            Assert.That(_owed.Where(IsVisible).Except(visible), Is.Empty, "not restored");
            Assert.That(visible.Except(_written.Where(IsVisible)), Is.Empty, "not hidden, or not deleted");

            _ = Engine.Compaction.Grace.Read();
            Assert.That(_owed.Except(Read(Engine.Stored.Series.Retained)), Is.Empty, "lost");

            // Neither restarts nor other changes delay the removal.
            foreach (LabelSet series in Series)
            {
                int hours = Enumerable.Range(0, 3).Min(scope => limits[series].Max(one => one[scope]));
                long keptNs = Engine.Compaction.Grace.History.Policy.After(0).OldestKeptNsOf(series.Canonical);
                Assert.That(keptNs, Is.AtLeast(hours == Forever ? long.MinValue : (Now - hours) * HourNs), "kept for too long");
            }
        }

        public async Task StartAsync()
        {
            var options = new StorageOptions
            {
                WalSegmentBytes = 1 << 20,
                Retention = PeriodOf(_settings.Default),
                RetentionRules = [.. _settings.Rules.Select(rule => new RetentionRule([MatcherOf(rule.Label)], PeriodOf(rule.Hours)))],
                EnforceRetentionPolicies = _settings.IsEnforced,
            };
            _harness = await EngineHarness.OpenAsync(_disk, shards: 1, options, _time, seed: random.Next());
            Engine.Tenant(TenantId.Default).Retention = PeriodOf(_settings.Tenant);
        }

        public Task WriteAsync()
        {
            (LabelSet Series, long Hour)[] samples = [.. random.GetItems(Series, 100).Select(series => (series, Now - random.Next(600))).Where(IsVisible)];
            _written.UnionWith(samples);
            _owed.UnionWith(samples);
            return _harness!.WriteAsync([.. samples.Select(sample => (sample.Series, sample.Hour * HourNs, 1.0))]);
        }

        public ValueTask DisposeAsync() => _harness?.DisposeAsync() ?? ValueTask.CompletedTask;

        private static TimeSpan? PeriodOf(int hours) => hours == Forever ? null : TimeSpan.FromHours(hours);

        private static LabelMatcher MatcherOf((string Name, string Value) label) => new(MatchType.Equal, label.Name, label.Value);

        private static HashSet<(LabelSet, long)> Read(ISeriesSource source)
        {
            HashSet<(LabelSet, long)> found = [];
            using ISeriesCursor cursor = source.Select(new SeriesSelection([], TimeRange.All), CancellationToken.None);
            while (cursor.MoveNext())
            {
                var labels = LabelSet.FromCanonical(cursor.Labels);
                found.UnionWith(cursor.Columns.ReadSamples().Select(sample => (labels, sample.TimestampNs / HourNs)));
            }

            return found;
        }

        private int AnyPeriod() => random.Next(4) == 0 ? Forever : random.Next(1, 700);

        private bool IsVisible((LabelSet Series, long Hour) sample) => sample.Hour >= Now - _settings.LimitsOf(sample.Series).Min();

        private Task DeleteAsync()
        {
            ((string Name, string Value) label, long from) = (Selectors[random.Next(Selectors.Length)], Now - random.Next(600));
            _written.RemoveWhere(sample => sample.Series[label.Name] == label.Value && sample.Hour >= from && sample.Hour <= from + 50);
            _owed.IntersectWith(_written);
            return Engine.DeleteAsync([[MatcherOf(label)]], new TimeRange(from * HourNs, (from + 50) * HourNs), CancellationToken.None);
        }

        private Task WaitAsync()
        {
            _time.Skip(random.Next(1, 16));
            return Engine.ReclaimAsync(CancellationToken.None);
        }

        private Task ApplyAsync()
        {
            _former.Clear();
            return Engine.Compaction.EndGraceAsync(CancellationToken.None);
        }

        private async Task RestartAsync()
        {
            await Engine.ReclaimAsync(CancellationToken.None); // as the background round does, which saves the periods
            InMemoryFileSystem next = random.Next(2) == 0 ? _disk.Crash(CrashSurvivors.Everything) : _disk;
            await DisposeAsync();
            _disk = next;
            _time.Skip(random.Next(8));
            await StartAsync();
        }

        private async Task ChangeAsync(Settings next)
        {
            _former.Add((_settings, Now));
            _settings = _settings with { Tenant = next.Tenant, Policy = next.Policy };
            TenantStore tenant = Engine.Tenant(TenantId.Default);
            tenant.Retention = PeriodOf(next.Tenant);
            PolicyEntry policy = PolicyEntry.Autogen with { DurationNs = next.Policy == Forever ? 0 : next.Policy * HourNs };
            await tenant.Schema.ChangeAsync([new SchemaChange("a", policy)], CancellationToken.None);
            if (_settings != next)
            {
                _former.Add((_settings, Now));
                _settings = next;
                await DisposeAsync();
                await StartAsync();
            }
        }
    }
}
