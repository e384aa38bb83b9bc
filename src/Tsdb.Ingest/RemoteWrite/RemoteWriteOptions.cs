using Tsdb.Ingest.Writing;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>Remote-write limits. No stored data depends on them, so all may change between runs.</summary>
internal sealed record RemoteWriteOptions
{
    /// <summary>The maximum number of labels per series, including the metric name. 2 to 1024. Default 128.</summary>
    public int MaxLabels { get; init; } = 128;

    /// <summary>The maximum label name length in bytes. At least 1. Default 1 KiB.</summary>
    public int MaxLabelNameBytes { get; init; } = 1 << 10;

    /// <summary>The maximum length of a label value or metric name in bytes. At least 1. Default 16 KiB.</summary>
    public int MaxLabelValueBytes { get; init; } = 16 << 10;

    /// <summary>The number of samples buffered per append. 1 to 1 Mi. Default 65,536. A malformed message with fewer samples writes nothing.</summary>
    public int SamplesPerAppend { get; init; } = 64 << 10;

    /// <summary>The maximum number of symbols in a 2.0 message. At least 1. Default 1 Mi, which takes 8 MiB to index.</summary>
    public int MaxSymbols { get; init; } = 1 << 20;

    /// <summary>The maximum number of rejected series described in a report; the rest are only counted. At least 0. Default 100.</summary>
    public int MaxReportedErrors { get; init; } = 100;

    /// <summary>The memory limit of the series cache in bytes. At least 1 MiB. Default 512 MiB.</summary>
    /// <remarks>A series uses about 50 bytes per protocol version, and half of the limit is available. Further series are looked up in the engine.</remarks>
    public long SeriesCacheBytes { get; init; } = 512L << 20;

    /// <summary>The settings of HA deduplication; null if it is off.</summary>
    internal HaOptions? Ha { get; init; }

    internal SeriesLimits Limits => new(MaxLabels, MaxLabelNameBytes, MaxLabelValueBytes, SamplesPerAppend, MaxReportedErrors);

    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxLabels, 2, nameof(MaxLabels));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(MaxLabels, 1024, nameof(MaxLabels));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(MaxLabelNameBytes, nameof(MaxLabelNameBytes));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(MaxLabelValueBytes, nameof(MaxLabelValueBytes));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(SamplesPerAppend, nameof(SamplesPerAppend));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(SamplesPerAppend, 1 << 20, nameof(SamplesPerAppend));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(MaxSymbols, nameof(MaxSymbols));
        ArgumentOutOfRangeException.ThrowIfNegative(MaxReportedErrors, nameof(MaxReportedErrors));
        ArgumentOutOfRangeException.ThrowIfLessThan(SeriesCacheBytes, 1 << 20, nameof(SeriesCacheBytes));
    }
}
