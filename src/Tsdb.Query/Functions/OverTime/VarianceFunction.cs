using System.Numerics;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.OverTime;

/// <summary>
/// <c>stdvar_over_time</c> and <c>stddev_over_time</c>. Equal-length windows with little overlap, typical of evenly spaced samples, run through Welford's
/// method 8 at a time.
/// </summary>
/// <remarks>Each window is a chain of dependent divisions. Interleaving 8 chains hides their latency and gives bit-identical results.</remarks>
internal sealed class VarianceFunction : RangeFunction
{
    private const int WindowsAtOnce = 8;
    private readonly bool _isDeviation;
    private readonly SlidingFunction<StdvarOverTimeKernel, VarianceSummary> _sliding = new();
    private readonly IntegerVariances _ofIntegers = new();

    public VarianceFunction(bool isDeviation) => _isDeviation = isDeviation;

    /// <inheritdoc/>
    public override void Evaluate(RangeSeries series, WindowGrid windows, in ScalarArguments parameters, SeriesColumn output)
    {
        if (!series.HasOverlaps)
        {
            EvaluateWindows(series, output);
        }
        else if (!_ofIntegers.TryEvaluate(series, output))
        {
            _sliding.Evaluate(series, windows, parameters, output);
        }

        if (_isDeviation)
        {
            Span<Vector<double>> lanes = MemoryMarshal.Cast<double, Vector<double>>(output.Values);
            foreach (ref Vector<double> lane in lanes)
            {
                lane = Vector.SquareRoot(lane);
            }

            foreach (ref double value in output.Values[(lanes.Length * Vector<double>.Count)..])
            {
                value = Math.Sqrt(value);
            }
        }
    }

    private static void EvaluateWindows(RangeSeries series, SeriesColumn output)
    {
        ReadOnlySpan<double> values = series.Samples.Values;
        ReadOnlySpan<int> first = series.Bounds.First;
        ReadOnlySpan<int> end = series.Bounds.End;
        PresenceBitmap presence = output.Presence;
        for (int step = series.Bounds.Steps.First; step < series.Bounds.Steps.End;)
        {
            int count = end[step] - first[step];
            int taken = Vector256.IsHardwareAccelerated && HaveLength(count, first[step..], end[step..]) ? WindowsAtOnce : 1;
            series.Visit(count * taken);
            if (count > 0)
            {
                if (taken == WindowsAtOnce)
                {
                    EvaluateTogether(values, first.Slice(step, WindowsAtOnce), count, output.Values.Slice(step, WindowsAtOnce));
                }
                else
                {
                    output.Values[step] = VarianceOf(values.Slice(first[step], count));
                }

                for (int i = step; i < step + taken; i++)
                {
                    presence.Set(i);
                }
            }

            step += taken;
        }
    }

    private static bool HaveLength(int count, ReadOnlySpan<int> first, ReadOnlySpan<int> end)
    {
        if (first.Length < WindowsAtOnce)
        {
            return false;
        }

        for (int i = 1; i < WindowsAtOnce; i++)
        {
            if (end[i] - first[i] != count)
            {
                return false;
            }
        }

        return true;
    }

    private static double VarianceOf(ReadOnlySpan<double> window)
    {
        StdvarOverTimeKernel.TryEvaluate(new SampleWindow { TimestampsNs = default, Values = window }, out double variance);
        return variance;
    }

    private static void EvaluateTogether(ReadOnlySpan<double> values, ReadOnlySpan<int> first, int count, Span<double> results)
    {
        ReadOnlySpan<double> a = values.Slice(first[0], count);
        ReadOnlySpan<double> b = values.Slice(first[1], count);
        ReadOnlySpan<double> c = values.Slice(first[2], count);
        ReadOnlySpan<double> d = values.Slice(first[3], count);
        ReadOnlySpan<double> e = values.Slice(first[4], count);
        ReadOnlySpan<double> f = values.Slice(first[5], count);
        ReadOnlySpan<double> g = values.Slice(first[6], count);
        ReadOnlySpan<double> h = values.Slice(first[7], count);
        var low = default(FourVariances);
        var high = default(FourVariances);
        for (int i = 0; i < count; i++)
        {
            Vector256<double> number = Vector256.Create((double)(i + 1));
            low.Add(Vector256.Create(a[i], b[i], c[i], d[i]), number);
            high.Add(Vector256.Create(e[i], f[i], g[i], h[i]), number);
        }

        low.Variance(count).CopyTo(results);
        high.Variance(count).CopyTo(results[4..]);
    }
}
