using Tsdb.Model.Labels;
using Tsdb.Query.Functions.OverTime;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Results;
using Tsdb.Testing.Reading;

namespace Tsdb.Query.Tests.Functions.OverTime;

/// <summary>Batched window evaluation is bit-identical to evaluating each window separately.</summary>
public sealed class WindowFunctionTests
{
    [FsCheck.NUnit.Property(MaxTest = 300)]
    public bool Sum_AnyValues_IsBitIdenticalToKernel(int[] values, byte kind) => Agrees<SumOverTimeKernel>("sum_over_time", Values(values, kind));

    [FsCheck.NUnit.Property(MaxTest = 300)]
    public bool Avg_AnyValues_IsBitIdenticalToKernel(int[] values, byte kind) => Agrees<AvgOverTimeKernel>("avg_over_time", Values(values, kind));

    [FsCheck.NUnit.Property(MaxTest = 300)]
    public bool Stdvar_AnyValues_IsBitIdenticalToKernel(int[] values, byte kind) => Agrees<StdvarOverTimeKernel>("stdvar_over_time", Values(values, kind));

    [TestCase(-0.0)]
    [TestCase(double.NaN)]
    [TestCase(double.PositiveInfinity)]
    [TestCase(2147483649.0)]
    [TestCase(1e300)]
    public void Functions_SpecialValueAmongIntegers_AreBitIdenticalToKernels(double odd)
    {
        double[] values = [.. Enumerable.Range(0, 73).Select(i => i == 31 ? odd : i), -0.0, -0.0, -0.0, -0.0, -0.0, -0.0, -0.0];
        Assert.That(Agrees<SumOverTimeKernel>("sum_over_time", values), Is.True);
        Assert.That(Agrees<AvgOverTimeKernel>("avg_over_time", values), Is.True);
        Assert.That(Agrees<StdvarOverTimeKernel>("stdvar_over_time", values), Is.True);
    }

    // Integers, fractions, widely varying magnitudes, and occasional NaNs.
    private static double[] Values(int[] values, byte kind) =>
    [
        .. Enumerable.Range(0, 80).SelectMany(_ => values).Take(80).Select((value, i) => (kind % 4) switch
        {
            0 => value,
            1 => value / 7.0,
            2 => value * Math.Pow(10, i % 5 * 60),
            _ => i % 19 == 0 ? double.NaN : value,
        }),
    ];

    // Samples every 10 s, windows of 55 s every 20 s, so that windows overlap, and the first are shorter.
    private static bool Agrees<TKernel>(string function, double[] values)
        where TKernel : struct, IWindowKernel
    {
        if (values.Length == 0)
        {
            return true;
        }

        var source = new InMemorySeriesSource().Add(LabelSet.OfMetric("m"), 10_000, values);
        using QueryResult result = new QueryEngine(source, new QueryEngineOptions(), TimeProvider.System).Range($"{function}(m[55s])", 0, 780_000, 20_000);
        foreach (ResultPoint point in result.Series[0])
        {
            int end = Math.Min(values.Length, (point.Step * 2) + 1);
            int first = Math.Max(0, (point.Step * 2) - 5);
            var window = new SampleWindow
            {
                TimestampsNs = new long[end - first],
                Values = values.AsSpan(first, end - first),
                StepMs = 0,
                Parameter = 0,
                SecondParameter = 0,
            };
            TKernel.TryEvaluate(window, out double expected);
            if (BitConverter.DoubleToInt64Bits(expected) != BitConverter.DoubleToInt64Bits(point.Value))
            {
                return false;
            }
        }

        return result.Series[0].PointCount == 40;
    }
}
