using Google.Protobuf;
using Tsdb.Cluster.Protocol;

namespace Tsdb.Cluster.Following;

/// <summary>What <see cref="SeriesPages"/> adds to a page next: floats, an opaque value, a summary, or nothing but a count of examined samples.</summary>
internal readonly record struct PageItem(long TimeNs, double Value, ByteString? Opaque = null)
{
    /// <summary>For the first opaque value of a series: the one before it, which may be empty.</summary>
    public ByteString? Preceding { get; init; }

    /// <summary>The integer beneath an opaque value that is a string; mostly empty.</summary>
    public ReadOnlyMemory<byte> ShadowedInteger { get; init; }

    /// <summary>Several floats, in place of the single one.</summary>
    public FloatRun? Floats { get; init; }

    /// <summary>Stands for several floats.</summary>
    public SampleSummary? Summary { get; init; }

    /// <summary>If positive, the item only reports work: a page ends after a bounded amount, however little it holds.</summary>
    public int ExaminedCount { get; init; }
}

/// <summary>Consecutive floats of a series.</summary>
internal sealed record FloatRun(ReadOnlyMemory<long> TimesNs, ReadOnlyMemory<double> Values);
