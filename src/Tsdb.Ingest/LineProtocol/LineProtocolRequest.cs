using Tsdb.Ingest.Writing;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Schema;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>The parameters of a line protocol write request.</summary>
public sealed record LineProtocolRequest
{
    /// <summary>The receive time in nanoseconds since the Unix epoch. Used, truncated to <see cref="Precision"/>, for lines without a timestamp.</summary>
    public required long ReceivedNs { get; init; }

    /// <summary>The unit of the timestamps. Default nanoseconds.</summary>
    public LineProtocolPrecision Precision { get; init; }

    /// <summary>
    /// Whether to detect the unit from the first timestamp (<see cref="LineProtocolPrecisions.Detect"/>) instead of using <see cref="Precision"/>. Default
    /// false.
    /// </summary>
    public bool DetectsPrecision { get; init; }

    /// <summary>The value of the <c>db</c> label to add to each series; null or empty for none, the default.</summary>
    public string? DatabaseLabel { get; init; }

    /// <summary>
    /// Whether a <c># CONTEXT-DATABASE:name</c> comment, as in InfluxDB 1 exports, sets the database of the following lines. Ignored if
    /// <see cref="DatabaseLabel"/> is set. Default false.
    /// </summary>
    internal bool TakesDatabasesFromComments { get; init; }

    /// <summary>
    /// The retention policy; null or empty for the database's default policy. A policy other than the base policy becomes the label <c>__rp__</c>.
    /// </summary>
    public string? RetentionPolicy { get; init; }

    /// <summary>
    /// Whether a <c># CONTEXT-RETENTION-POLICY:name</c> comment sets the policy of the following lines. Such comments and the statement
    /// <c>CREATE DATABASE … WITH NAME</c> then declare their policy. Ignored if <see cref="RetentionPolicy"/> is set. Default false.
    /// </summary>
    internal bool TakesPoliciesFromComments { get; init; }

    /// <summary>The rule for a line with the tags and time of another row; null, the default, for that of its table, or else to overwrite.</summary>
    public TsdbDuplicates? Duplicates
    {
        get => Rules.Stated;
        init => Rules = Rules with { Stated = RuleChoice.Checked(value, nameof(value)) };
    }

    /// <summary>Whether <see cref="Duplicates"/> is <see cref="TsdbDuplicates.Keep"/>. Default false.</summary>
    public bool KeepsDuplicates
    {
        get => Duplicates == TsdbDuplicates.Keep;
        init => Duplicates = value ? TsdbDuplicates.Keep : KeepsDuplicates ? null : Duplicates;
    }

    /// <summary><see cref="Duplicates"/>, and the interface that the lines come from.</summary>
    internal RuleChoice Rules { get; init; }

    /// <summary>Counts the identical rows of a body that is written in parts; null if this is the whole.</summary>
    internal EqualRows? EqualRows { get; init; }

    /// <summary>A random number that every attempt to send this body has, so that its events are stored once; null if it is not repeated.</summary>
    internal ulong? BatchId { get; init; }

    /// <summary>The durability to wait for. Default <see cref="Model.Writing.Durability.Always"/>.</summary>
    public Durability Durability { get; init; }

    /// <summary>The maximum decompressed body size in bytes; at least 1. Default 1 GiB, since bodies are streamed.</summary>
    public long MaxBodyBytes { get; init; } = 1L << 30;

    /// <summary>The setting that changes <see cref="MaxBodyBytes"/>, for the error that names it.</summary>
    internal string MaxBodySetting { get; init; } = nameof(MaxBodyBytes);

    /// <summary>The database of the lines. By default, that of <see cref="DatabaseLabel"/>.</summary>
    internal ResolvedDatabase Database
    {
        get => field ?? ResolvedDatabase.OfLabel(DatabaseLabel);
        init;
    }

    /// <summary>Called with the bytes that long lines and the hashes of kept rows take; throws to reject the request. Null: no budget.</summary>
    internal Action<long>? ReserveMemory { get; init; }

    /// <summary>Tags to add to each line, overriding those of the same name.</summary>
    internal RequestLabels ExtraTags { get; init; } = RequestLabels.None;

    /// <summary>True for the results of a query, which are not relabeled.</summary>
    internal bool IsDerived { get; init; }
}
