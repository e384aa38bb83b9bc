using System.Numerics;
using System.Runtime.InteropServices;
using Tsdb.Model.Time;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Rates;

/// <summary>The timestamp-dependent terms of <c>rate</c> for each step's window (<see cref="RateWindow"/>), stored as one column per term.</summary>
/// <remarks>The columns start at the first of the <see cref="WindowBounds.Steps"/>.</remarks>
/// <param name="divisor">The divisor of the results.</param>
internal sealed class RateGeometry(double divisor)
{
    private const double Margin = 1.001; // exceeds any rounding error

    private int[] _first = [];
    private int[] _last = [];
    private double[] _sampled = []; // this array and the next four are padded by LengthFor, so that whole vectors can be read
    private double[] _toStart = [];
    private double[] _toEnd = [];
    private double[] _factors = []; // extrapolation factor, unless the counter would be extrapolated below zero
    private double[] _clearances = []; // ratio of first value to change above which that cannot happen
    private ulong[] _presence = [];
    private WindowBounds? _bounds;
    private int _version;
    private int _omitted;

    /// <summary>Index of each window's first sample. A window of fewer than two samples has no rate, and both its indexes are 0.</summary>
    public ReadOnlySpan<int> First => _first;

    /// <summary>Index of each window's last sample.</summary>
    public ReadOnlySpan<int> Last => _last;

    /// <summary>The steps whose windows have a rate, as words of a <see cref="PresenceBitmap"/>.</summary>
    public ReadOnlySpan<ulong> Presence => _presence;

    /// <summary>Converts nanoseconds to seconds, correctly rounded like Prometheus' division of milliseconds.</summary>
    public static double Seconds(long spanNs) => spanNs / (double)Timestamps.NsPerSecond;

    /// <summary>Computes the geometry of a series' windows, unless that of the previous series can be reused.</summary>
    public void Update(RangeSeries series)
    {
        WindowBounds bounds = series.Bounds;
        if (_bounds == bounds && _version == bounds.Version && _omitted == series.Samples.Omitted)
        {
            return;
        }

        _bounds = bounds;
        _version = bounds.Version;
        _omitted = series.Samples.Omitted;
        ReadOnlySpan<long> timestampsNs = series.Samples.TimestampsNs;
        StepRange steps = bounds.Steps;
        ReadOnlySpan<int> first = steps.Of(bounds.First);
        ReadOnlySpan<int> end = steps.Of(bounds.End);
        Clear(bounds.First.Length, steps.Count);
        var presence = new PresenceBitmap(_presence, bounds.First.Length);
        (int, long, long, long) shape = default;
        (RateWindow window, double factor, double clearance) = (default, 0, 0);
        for (int step = 0; step < first.Length; step++)
        {
            int from = first[step];
            int to = end[step] - 1;
            if (to > from)
            {
                // If the step is a multiple of a steady scrape interval, all windows have the same shape, and its divisions are done once.
                (long startNs, long endNs) = (bounds.StartsNs[steps.First + step], bounds.EndsNs[steps.First + step]);
                (int, long, long, long) next = (to - from, timestampsNs[from] - startNs, timestampsNs[to] - startNs, endNs - startNs);
                if (next != shape)
                {
                    shape = next;
                    window = RateWindow.Of(from, to + _omitted, timestampsNs[from], timestampsNs[to], startNs, endNs);
                    (factor, clearance) = (window.Factor(0, 0, isCounter: false, divisor), window.ToStart / window.Sampled * Margin);
                }

                (_first[step], _last[step]) = (from, to);
                (_sampled[step], _toStart[step], _toEnd[step]) = (window.Sampled, window.ToStart, window.ToEnd);
                (_factors[step], _clearances[step]) = (factor, clearance);
                presence.Set(steps.First + step);
            }
        }
    }

    /// <summary>A bit-identical SIMD version of <see cref="RateWindow.Extrapolate"/>.</summary>
    /// <param name="changes">
    /// The change from each window's first sample to its last; overwritten with the results. The length is a multiple of the vector width.
    /// </param>
    /// <param name="firstValues">The value of each window's first sample, in a span of the same length.</param>
    /// <param name="isCounter">True to prevent extrapolation below zero.</param>
    public void Extrapolate(Span<double> changes, ReadOnlySpan<double> firstValues, bool isCounter)
    {
        Span<Vector<double>> lanes = MemoryMarshal.Cast<double, Vector<double>>(changes);
        ReadOnlySpan<Vector<double>> firstLanes = MemoryMarshal.Cast<double, Vector<double>>(firstValues)[..lanes.Length];
        ReadOnlySpan<Vector<double>> factors = MemoryMarshal.Cast<double, Vector<double>>(_factors)[..lanes.Length];
        ReadOnlySpan<Vector<double>> clearances = MemoryMarshal.Cast<double, Vector<double>>(_clearances)[..lanes.Length];
        for (int i = 0; i < lanes.Length; i++)
        {
            bool isClear = !isCounter || !Vector.LessThanOrEqualAny(firstLanes[i], lanes[i] * clearances[i]);
            lanes[i] *= isClear ? factors[i] : FactorsNearZero(i * Vector<double>.Count, lanes[i], firstLanes[i]);
        }
    }

    private Vector<double> FactorsNearZero(int step, Vector<double> change, Vector<double> firstValue)
    {
        var sampled = new Vector<double>(_sampled, step);
        var toStart = new Vector<double>(_toStart, step);
        Vector<double> toZero = sampled * (firstValue / change);
        Vector<long> endsAtZero = Vector.GreaterThan(change, Vector<double>.Zero) & Vector.GreaterThanOrEqual(firstValue, Vector<double>.Zero)
            & Vector.LessThan(toZero, toStart);
        return (sampled + Vector.ConditionalSelect(endsAtZero, toZero, toStart) + new Vector<double>(_toEnd, step)) / sampled / divisor;
    }

    private void Clear(int steps, int used)
    {
        if (_first.Length != steps)
        {
            _first = new int[steps];
            _last = new int[steps];
            int length = LengthFor(steps);
            _sampled = new double[length];
            _toStart = new double[length];
            _toEnd = new double[length];
            _factors = new double[length];
            _clearances = new double[length];
            _presence = new ulong[PresenceBitmap.WordCount(steps)];
            return;
        }

        _first.AsSpan(0, used).Clear();
        _last.AsSpan(0, used).Clear();
        _presence.AsSpan().Clear();
    }

    /// <summary>The column length padded to a multiple of the vector width.</summary>
    public static int LengthFor(int steps) => (steps + Vector<double>.Count - 1) / Vector<double>.Count * Vector<double>.Count;
}
