using Tsdb.Model.Placement;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Line protocol limits and callbacks. No stored data depends on them, so all may change between runs.</summary>
public sealed record LineProtocolOptions
{
    /// <summary>An opaque value holds 1 MiB, including its type.</summary>
    internal const int MaxStorableStringBytes = 1023 << 10;

    /// <summary>The maximum line length in bytes, including line feeds within strings. At least 1 KiB. Default 1 MiB.</summary>
    public int MaxLineBytes { get; init; } = 1 << 20;

    /// <summary>The maximum number of labels per series, including the metric name. 2 to 1024. Default 128.</summary>
    public int MaxLabels { get; init; } = 128;

    /// <summary>The maximum unescaped label name length in bytes. At least 1. Default 1 KiB.</summary>
    public int MaxLabelNameBytes { get; init; } = 1 << 10;

    /// <summary>The maximum unescaped length of a label value or metric name in bytes. At least 1. Default 16 KiB.</summary>
    public int MaxLabelValueBytes { get; init; } = 16 << 10;

    /// <summary>The maximum unescaped length of a string field in bytes. 1 to 1,023 KiB, the default.</summary>
    public int MaxStringBytes { get; init; } = MaxStorableStringBytes;

    /// <summary>
    /// Whether strings are stored, and integers of magnitude 2^53 or more are stored exactly. If not, strings are skipped and such integers rounded. Default
    /// true. A <see cref="LineProtocolWriter"/> created directly on an appender stores numbers only.
    /// </summary>
    public bool StoreStrings { get; init; } = true;

    /// <summary>The number of samples buffered per append. 1 to 1 Mi. Default 131,072: 2.5 MiB, with one lock and one WAL record per shard.</summary>
    /// <remarks>
    /// A request that is appended in parts interleaves with other connections, so its series receive out-of-order samples. That doubles memory use and makes
    /// queries sort more.
    /// </remarks>
    internal int SamplesPerAppend { get; init; } = 128 << 10;

    /// <summary>The maximum number of rejected lines described in a report; the rest are only counted. At least 0. Default 100.</summary>
    public int MaxReportedErrors { get; init; } = 100;

    /// <summary>The memory limit of the series cache in bytes. At least 1 MiB. Default: 1/8 of the process's memory, from 32 to 512 MiB.</summary>
    /// <remarks>
    /// A series uses about 170 bytes if it has its own line, or 30 bytes as a field of a wide line. At the limit, idle series are evicted first.
    /// </remarks>
    public long SeriesCacheBytes { get; init; } = Math.Min(512L << 20, MemoryBudget.Guest.SeriesCacheBytes);

    /// <summary>Called on the writing thread the first time each string field is skipped (<see cref="StoreStrings"/>), for at most 1,000 fields.</summary>
    internal Action<StringField>? StringFieldSkipped { get; init; }

    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxLineBytes, 1 << 10, nameof(MaxLineBytes));
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxLabels, 2, nameof(MaxLabels));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(MaxLabels, 1024, nameof(MaxLabels));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(MaxLabelNameBytes, nameof(MaxLabelNameBytes));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(MaxLabelValueBytes, nameof(MaxLabelValueBytes));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(MaxStringBytes, nameof(MaxStringBytes));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(MaxStringBytes, MaxStorableStringBytes, nameof(MaxStringBytes));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(SamplesPerAppend, nameof(SamplesPerAppend));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(SamplesPerAppend, 1 << 20, nameof(SamplesPerAppend));
        ArgumentOutOfRangeException.ThrowIfNegative(MaxReportedErrors, nameof(MaxReportedErrors));
        ArgumentOutOfRangeException.ThrowIfLessThan(SeriesCacheBytes, 1 << 20, nameof(SeriesCacheBytes));
    }
}
