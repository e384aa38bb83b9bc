using System.Runtime.InteropServices;
using Tsdb.Ingest.Importing;
using Tsdb.Model.Time;

namespace Tsdb.Import.Tables.Converting;

/// <summary>Tells which meaning a local time has when the clocks are set back. The first pass only collects the rows. Not thread-safe.</summary>
/// <remarks>
/// The evidence, best first: the clock jumps back in an ordered series; its step is constant; the series has the time twice; the row arrived minutes after
/// one meaning.
/// </remarks>
/// <param name="request">Is charged for the memory.</param>
/// <param name="receivedNs">When the rows arrived.</param>
/// <param name="isInSecondHour">The hour of the times that nothing else decides; null to leave them open.</param>
internal sealed class RepeatedHours(ImportRequest request, long receivedNs, bool? isInSecondHour)
{
    private const double Jitter = 0.05;
    private const int MaxDisorderShare = 100; // an ordered series may have one late row in so many
    private const int EntryBytes = 128;
    private const long MinuteNs = 60 * Timestamps.NsPerSecond;

    private readonly Dictionary<ulong, Series> _series = [];
    private readonly List<Run> _runs = [];
    private readonly List<long?> _choices = []; // by the number of the row among those with two meanings

    public bool IsResolved { get; private set; }

    /// <summary>Notes a row with one meaning.</summary>
    public void Add(ulong tags, long timeNs)
    {
        if (IsResolved)
        {
            return;
        }

        Series series = SeriesOf(tags);
        series.Open?.After.Add(timeNs);
        series.Open = series.Open?.After.Count < 2 ? series.Open : null;
        series.Add(timeNs, isRepeatedHour: false);
    }

    /// <summary>Returns the time of a row with two meanings; null if nothing decides it, or in the first pass.</summary>
    public long? Choose(int number, ulong tags, long firstNs, long secondNs)
    {
        if (IsResolved)
        {
            return _choices[number];
        }

        Series series = SeriesOf(tags);
        if (series.Open is not { After: [] } run || Math.Abs(firstNs - run.FirstsNs[0]) > run.ShiftNs)
        {
            _runs.Add(series.Open = run = new Run(series, secondNs - firstNs, series.Last));
        }

        request.ReserveMemory?.Invoke(EntryBytes);
        run.Numbers.Add(number);
        run.FirstsNs.Add(firstNs);
        series.Add(firstNs, isRepeatedHour: true);
        _choices.Add(null);
        return null;
    }

    /// <summary>Ends the first pass. Returns true if a row had two meanings.</summary>
    public bool Resolve()
    {
        Dictionary<int, bool> twins = FindTwins();
        foreach (Run run in _runs)
        {
            int direction = run.Series.Direction;
            int? jump = FindJump(run, direction);
            bool? isAllSecond = FindByStep(run);
            foreach ((int index, long firstNs) in run.FirstsNs.Index())
            {
                bool? byOrder = jump is null ? isAllSecond : (index >= jump) == (direction > 0);
                bool? byTwin = twins.TryGetValue(run.Numbers[index], out bool isLater) ? isLater : null;
                bool? isSecond = byOrder ?? byTwin ?? FindByReceipt(firstNs, firstNs + run.ShiftNs);
                _choices[run.Numbers[index]] = (isSecond ?? isInSecondHour) is { } known ? firstNs + (known ? run.ShiftNs : 0) : null;
            }
        }

        _series.Clear();
        IsResolved = true;
        return _runs.Count > 0;
    }

    // Hourly rows jump to the same time.
    private static int? FindJump(Run run, int direction)
    {
        List<long> timesNs = run.FirstsNs;
        bool isHourly = timesNs is [var one, var other] && one == other && run.Before.Concat(run.After).Any(near => IsStep(Math.Abs(near - one), run.ShiftNs));
        int[] jumps = [.. Enumerable.Range(1, timesNs.Count - 1).Where(i => isHourly || direction * (timesNs[i] - timesNs[i - 1]) < 0)];
        return direction != 0 && jumps is [var only] ? only : null;
    }

    private static bool? FindByStep(Run run)
    {
        return Decide(own => [.. run.Before, .. own]) ?? Decide(own => [.. own, .. run.After]);

        bool? Decide(Func<IEnumerable<long>, long[]> withNeighbors)
        {
            bool isSecond = IsRegular(withNeighbors(run.FirstsNs.Select(timeNs => timeNs + run.ShiftNs)));
            return isSecond == IsRegular(withNeighbors(run.FirstsNs)) ? null : isSecond;
        }

        static bool IsRegular(long[] timesNs) =>
            timesNs.Length > 2 && timesNs.Zip(timesNs.Skip(1)).All(pair => IsStep(pair.Second - pair.First, timesNs[1] - timesNs[0]));
    }

    private static bool IsStep(double gapNs, double stepNs) => Math.Abs(gapNs - stepNs) < Jitter * Math.Abs(stepNs);

    // Of two equal times, the first is the earlier, unless the series descends. Returns by the number of such a row whether it is the later one.
    private Dictionary<int, bool> FindTwins() => (
        from run in _runs
        where !run.Series.RepeatsTimes
        from row in run.Numbers.Zip(run.FirstsNs, (number, firstNs) => (Number: number, FirstNs: firstNs))
        where FindByReceipt(row.FirstNs, row.FirstNs + run.ShiftNs) != false
        group row.Number by (run.Series, row.FirstNs) into equal
        where equal.Count() == 2
        from twin in equal.Index()
        select (twin.Item, (twin.Index == 1) != (equal.Key.Series.Direction < 0))).ToDictionary();

    private bool? FindByReceipt(long firstNs, long secondNs)
    {
        long latestNs = receivedNs + (10 * MinuteNs); // the device's clock may be ahead
        if (secondNs > latestNs)
        {
            return firstNs <= latestNs ? false : null;
        }

        return secondNs >= receivedNs - (20 * MinuteNs) ? true : null;
    }

    private Series SeriesOf(ulong tags)
    {
        ref Series? series = ref CollectionsMarshal.GetValueRefOrAddDefault(_series, tags, out bool exists);
        if (!exists)
        {
            series = new Series();
            request.ReserveMemory?.Invoke(EntryBytes);
        }

        return series!;
    }

    /// <summary>Consecutive rows of a series in the repeated hour.</summary>
    private sealed record Run(Series Series, long ShiftNs, long[] Before)
    {
        public List<int> Numbers { get; } = [];

        public List<long> FirstsNs { get; } = [];

        public List<long> After { get; } = [];
    }

    private sealed class Series
    {
        private long? _lastNs;
        private long? _earlierNs;
        private long _rises;
        private long _falls;
        private long _repeats;

        public Run? Open { get; set; }

        /// <summary>The times of the last two rows.</summary>
        public long[] Last => [.. new[] { _earlierNs, _lastNs }.OfType<long>()];

        /// <summary>1 if the rows ascend, -1 if they descend, else 0. The jump itself is one step against the order.</summary>
        public int Direction => Math.Min(_rises, _falls) <= 1 + (Math.Max(_rises, _falls) / MaxDisorderShare) ? Math.Sign(_rises - _falls) : 0;

        /// <summary>Whether other hours have equal times too, which then show nothing.</summary>
        public bool RepeatsTimes => _repeats > (_rises + _falls) / MaxDisorderShare;

        public void Add(long timeNs, bool isRepeatedHour)
        {
            _repeats += timeNs == _lastNs && !isRepeatedHour ? 1 : 0;
            _rises += timeNs > _lastNs ? 1 : 0;
            _falls += timeNs < _lastNs ? 1 : 0;
            (_earlierNs, _lastNs) = (_lastNs, timeNs);
        }
    }
}
