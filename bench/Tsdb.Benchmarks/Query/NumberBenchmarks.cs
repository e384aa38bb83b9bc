using BenchmarkDotNet.Attributes;
using Tsdb.Query.Results;

namespace Tsdb.Benchmarks.Query;

/// <summary>Formatting of query result values; times are per number.</summary>
[MemoryDiagnoser]
public class NumberBenchmarks
{
    private const int Count = 4096;
    private readonly double[] _integers = new double[Count];
    private readonly double[] _shortDecimals = new double[Count];
    private readonly double[] _quotients = new double[Count];
    private readonly byte[] _text = new byte[PrometheusNumber.MaxLength];

    /// <summary>Generates the numbers.</summary>
    [GlobalSetup]
    public void Setup()
    {
        var random = new Random(1);
        for (int i = 0; i < Count; i++)
        {
            _integers[i] = random.Next(0, 100_000);
            _shortDecimals[i] = random.Next(1, 1_000_000) / 100.0;
            _quotients[i] = random.Next(1, 1_000_000) / 300.0 / 7;
        }
    }

    /// <summary>Formats integers.</summary>
    [Benchmark(OperationsPerInvoke = Count)]
    public int Integers() => Print(_integers);

    /// <summary>Formats numbers with 2 decimal places.</summary>
    [Benchmark(OperationsPerInvoke = Count)]
    public int ShortDecimals() => Print(_shortDecimals);

    /// <summary>Formats full-precision doubles, such as rates.</summary>
    [Benchmark(OperationsPerInvoke = Count)]
    public int Quotients() => Print(_quotients);

    private int Print(double[] values)
    {
        int bytes = 0;
        foreach (double value in values)
        {
            PrometheusNumber.TryFormat(value, _text, out int written);
            bytes += written;
        }

        return bytes;
    }
}
