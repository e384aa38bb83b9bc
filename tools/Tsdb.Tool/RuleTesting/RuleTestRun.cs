using Tsdb.Model.Errors;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Query;
using Tsdb.Query.Results;
using Tsdb.Rules;
using Tsdb.Rules.Evaluation;
using Tsdb.Rules.Files;
using Tsdb.Tool.SeriesNotation;

namespace Tsdb.Tool.RuleTesting;

/// <summary>Runs one test with the server's rule evaluation, over series in memory. Single use.</summary>
internal sealed class RuleTestRun : IRuleHost
{
    private readonly RuleTestFile _file;
    private readonly RuleTest _test;
    private readonly MemoryStore _store = new();
    private readonly QueryEngine _engine;
    private readonly Dictionary<SeriesRef, Queue<MemorySample>> _future = []; // input samples that no evaluation has reached
    private readonly List<string> _failures = [];

    public RuleTestRun(RuleTestFile file, RuleTest test)
    {
        (_file, _test) = (file, test);
        _engine = new QueryEngine(_store, new QueryEngineOptions { DefaultSubqueryStep = file.EvaluationInterval, Parallelism = 1 }, TimeProvider.System);
    }

    public IAppender Appender => _store;

    public bool MayResolveRestored => true;

    public bool IsAssigned(RuleGroup group) => true;

    public Task<T> RunAsync<T>(string query, long timestampMs, bool isBackground, Func<QuerySlot, T> work, CancellationToken cancellationToken) =>
        Task.FromResult(work(new QuerySlot(_engine.Instant, QueryParameters.Default, cancellationToken)));

    /// <summary>Returns the failures; none if the test passes.</summary>
    /// <param name="groups">The groups in the order of evaluation.</param>
    /// <param name="cancellationToken">Cancels the test.</param>
    public async Task<IReadOnlyList<string>> RunAsync(IEnumerable<RuleGroup> groups, CancellationToken cancellationToken)
    {
        long lastMs = _test.AlertCases.Select(one => one.Time).Concat(_test.QueryCases.Select(one => one.Time)).DefaultIfEmpty().Max(Milliseconds);
        if (_test.StartMs + lastMs > RuleTest.MaxTimeMs)
        {
            return [_test.Source.Describe("eval_time is after the year 2262")];
        }

        _failures.AddRange(_test.AlertCases.Where(one => one.AlertName.Length == 0).Select(one => one.Source.Describe("alertname is required")));
        Array.ForEach(_test.Inputs, input => Parse(input, lastMs));
        var environment = new RuleEnvironment(this) { ExternalUrl = _test.ExternalUrl };
        if (_failures.Count == 0
            && await EvaluateAsync([.. groups.Select(group => new GroupEvaluator(group, environment, _test.ExternalLabels))], lastMs, cancellationToken))
        {
            _failures.AddRange(_test.QueryCases.Select(one => Check(one, cancellationToken)).OfType<string>());
        }

        return _failures;
    }

    private static long Milliseconds(TimeSpan time) => time.Ticks / TimeSpan.TicksPerMillisecond;

    private static byte[] Encode(HistogramLiteral literal) =>
        HistogramCodec.Encode(literal.ToStored()) is var encoded && NativeHistogram.IsSchema(literal.Schema) && HistogramCodec.TryRead(encoded, out _) ? encoded
            : throw new FormatException($"{literal} is not a valid histogram");

    private void Parse(RuleTest.Input input, long lastMs)
    {
        try
        {
            (LabelSet labels, IReadOnlyList<SeriesItem> items) = SeriesLine.Parse($"{input.Series} {input.Values}");
            (var samples, long intervalMs) = (new Queue<MemorySample>(), Milliseconds(_test.Interval));
            for (int i = 0; i < items.Count && i * intervalMs <= lastMs; i++)
            {
                if (!items[i].IsGap)
                {
                    byte[]? histogram = items[i].Histogram is { } literal ? Encode(literal) : null;
                    samples.Enqueue(new MemorySample((_test.StartMs + (i * intervalMs)) * Timestamps.NsPerMillisecond, items[i].Value ?? 0, histogram));
                }
            }

            // Of two entries for one series the later counts.
            _future[_store.Resolve((labels.IsEmpty ? throw new FormatException("the series has no labels") : labels).Canonical).Series] = samples;
        }
        catch (Exception error) when (error is FormatException or ArgumentException)
        {
            _failures.Add(input.Source.Describe(error.Message));
        }
    }

    // Returns false if a rule fails.
    private async Task<bool> EvaluateAsync(GroupEvaluator[] groups, long lastMs, CancellationToken cancellationToken)
    {
        long intervalMs = Milliseconds(_file.EvaluationInterval);
        ILookup<long, RuleTest.AlertCase> alertCases = _test.AlertCases.ToLookup(one => Milliseconds(one.Time) / intervalMs);
        for (long step = 0; step <= lastMs / intervalMs; step++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            long timeMs = _test.StartMs + (step * intervalMs);
            Load(timeMs * Timestamps.NsPerMillisecond);
            int failures = 0;
            foreach (GroupEvaluator group in groups)
            {
                failures += (await group.EvaluateAsync(timeMs, cancellationToken)).Failures;
            }

            IEnumerable<(Rule Rule, RuleState State)> rules = groups.SelectMany(group => group.Rules);
            if (failures > 0)
            {
                string time = PrometheusDuration.Format(TimeSpan.FromMilliseconds(step * intervalMs));
                _failures.AddRange(rules.Where(one => one.State.Status.Error is not null)
                    .Select(one => _test.Source.Describe($"rule {one.Rule.Name} failed at {time}: {one.State.Status.Error}")));
                return false;
            }

            _failures.AddRange(alertCases[step].Select(expected => Expectations.Check(expected, rules.Where(one => one.Rule.Name == expected.AlertName)
                .SelectMany(one => one.State.Status.Alerts).Where(alert => alert.State == AlertState.Firing))).OfType<string>());
        }

        return true;
    }

    // As in promtool, neither rules nor queries see samples after the last evaluation.
    private void Load(long untilNs)
    {
        foreach ((SeriesRef series, Queue<MemorySample> samples) in _future)
        {
            while (samples.TryPeek(out MemorySample next) && next.TimestampNs <= untilNs)
            {
                _store.Add(series, samples.Dequeue());
            }
        }
    }

    private string? Check(RuleTest.QueryCase expected, CancellationToken cancellationToken)
    {
        try
        {
            using QueryResult result = _engine.Instant(expected.Expression, _test.StartMs + Milliseconds(expected.Time), null, cancellationToken);
            return Expectations.Check(expected, result, _file.IsFuzzy);
        }
        catch (Exception error) when (error is TsdbException or FormatException)
        {
            return expected.Source.Describe(error.Message);
        }
    }
}
